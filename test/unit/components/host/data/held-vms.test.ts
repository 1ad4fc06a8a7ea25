import assert from "node:assert/strict";
import { holdersIn, lossesOnMachine } from "../../../../../components/host/data/heldVms.ts";
import type { RecordedService } from "../../../../../components/host/data/recorded.ts";
import { SerialRecord } from "../../../../../components/internal/state/records/vm.ts";

const serviceOn = (
  name: string,
  machines: string[],
  kind: "volume" | "etcd" = "volume",
): RecordedService => ({
  ids: [name],
  component: name,
  title: name,
  names: [],
  mounts: machines.map((machine) => ({ kind, name, machine, host: machine, path: machine })),
  memberSteps: Object.fromEntries(
    machines.filter((each) => each !== "disk").map((each) => [each, each]),
  ),
});

describe("the replacement of a VM in an update without a preview", () => {
  const volumes = [serviceOn("db", ["a"]), serviceOn("queue", ["a"]), serviceOn("cache", ["b"])];
  const cluster = (...machines: string[]) => serviceOn("etcd", machines, "etcd");

  for (const [what, services, existing, lost] of [
    ["no data", volumes.slice(2), [], ""],
    ["the volumes of two components", volumes, ["b"], "db@a,queue@a"],
    ["a copy, and another VM has a copy too", [cluster("a", "b", "c")], ["c"], ""],
    [
      "a copy, and a host or a disk has a copy too",
      [cluster("a", "host-b"), cluster("a", "disk")],
      [],
      "",
    ],
    ["the last copy", [cluster("a", "b", "c")], [], "etcd@a,etcd@b,etcd@c"],
    ["the only copy", [cluster("a")], ["b"], "etcd@a"],
    ["a spare copy and a volume", [cluster("a", "b"), serviceOn("db", ["a"])], ["b"], "db@a"],
  ] as const) {
    it(`loses [${lost}] if the VM has ${what}`, async () => {
      const exists = async (serial: string) => existing.some((each) => each === serial);
      const losses = await lossesOnMachine("a", services, exists);
      assert.equal(`${losses.map(({ store }) => `${store.name}@${store.machine}`)}`, lost);
    });
  }

  it("is known by the parent of a serial's step", () => {
    const types = "urn:pulumi:dev::shop::my:index:Site$hcloud:index/server:Server";
    const step = {
      urn: `${types}$command:local:Command::db-serial-serial`,
      type: "command:local:Command",
      outputs: { environment: SerialRecord.format({ id: "7", serial: "a", token: "t" }) },
    };
    assert.deepEqual(holdersIn([step]), [{ urn: `${types}::db-serial`, serial: "a" }]);
  });
});
