import assert from "node:assert/strict";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import {
  expectedMachines,
  type HostMachine,
  machineNames,
  parseMachines,
} from "../../../../lab/hosts/machines.ts";
import { judgeMachines } from "../../../../lab/operate/doctor/vms.ts";
import { machineOf, machineSteps } from "../../../../lab/operate/repair/machines.ts";
import { machineFaults } from "../../../../lab/verify/findings/machine.ts";

const OWNER = "dockernet/x";
const machine = (state: HostMachine["state"], what = ""): HostMachine => ({
  host: "docker-node1",
  name: "dockernet-x-docker-node1",
  owner: OWNER,
  state,
  what,
});

describe("the practice VMs on the workstation", () => {
  it("are parsed from the script's output, including the full reason for a damaged VM", () => {
    const lines = [
      "machine a dockernet/x running",
      "machine b - damaged its disk cannot be read: qemu-img: Could not open 'b'",
      "machine c dockernet/x afloat",
      "machine",
    ];
    assert.deepEqual(parseMachines(readFacts(lines.join("\n"))), [
      { name: "a", owner: OWNER, state: "running", what: "" },
      {
        name: "b",
        owner: "-",
        state: "damaged",
        what: "its disk cannot be read: qemu-img: Could not open 'b'",
      },
    ]);
    assert.equal(parseMachines(readFacts("machine.hidden ann\n")), undefined);
  });

  it("are matched to the topology by name, and count as gone if the owner differs", () => {
    const host = (name: string, facts: Record<string, string>) =>
      ({ id: `host:${name}`, kind: "host", name, facts }) as const;
    const nodes = [
      host("own", { address: "10.0.0.1" }),
      host("one", { machine: "vm1" }),
      host("two", { machine: "vm2" }),
    ];
    const names = machineNames({ nodes });
    assert.deepEqual(
      [...names],
      [
        ["one", "vm1"],
        ["two", "vm2"],
      ],
    );
    const seen = [
      { name: "vm1", owner: OWNER, state: "running", what: "" },
      { name: "vm2", owner: "dockernet/y", state: "running", what: "" },
    ] as const;
    const states = expectedMachines(names, OWNER, seen)?.map((each) => [each.host, each.state]);
    assert.deepEqual(states, [
      ["one", "running"],
      ["two", "gone"],
    ]);
    assert.equal(expectedMachines(names, OWNER, undefined), undefined);
  });

  it("are reported as skipped when stopped, and as a problem when unsupervised", () => {
    assert.deepEqual(machineFaults(machine("running"), "x"), []);
    const [stopped] = machineFaults(machine("stopped", "none of its processes is running"), "x");
    assert.deepEqual(
      [stopped?.id, stopped?.level, stopped?.fix],
      ["machine", "skipped", "npx lab recover x"],
    );
    assert.match(
      stopped?.what ?? "",
      / dockernet-x-docker-node1\b.*: none of its processes is running$/,
    );
    assert.equal(machineFaults(machine("unsupervised"), "x")[0]?.level, "problem");
  });

  it("get a fix from lab doctor that says whether the VM keeps its disk", () => {
    const fixes = (["running", "stopped", "damaged"] as const).map(
      (state) => judgeMachines([machine(state)], "x")[0]?.fix,
    );
    assert.match(
      fixes.join("\n"),
      /^\nnpx pulumi up -s x\b.* its disk\nnpx lab recover x\b.* empty disk$/,
    );
    assert.equal(judgeMachines(undefined, "x")[0]?.level, "skipped");
    assert.deepEqual(judgeMachines([], "x"), []);
  });

  it("are replaced by lab recover only if the VM's disk is damaged", () => {
    const does = (...machines: HostMachine[]) => machineSteps("x", machines).map((step) => step.id);
    assert.deepEqual(does(), []);
    assert.deepEqual(does(machine("stopped"), machine("disconnected")), ["machine-stopped"]);
    assert.deepEqual(does(machine("damaged"), machine("stopped")), [
      "machine-stopped",
      "machine-lost",
    ]);
  });

  it("are found in the Pulumi state by their exact host name", () => {
    const urn = (name: string) =>
      `urn:pulumi:x::dockernet::dockernet:index:PracticeVm$command:local:Command::${name}`;
    const resources = ["docker-node1-ready", "docker-node2", "docker-node1"].map((name) => ({
      urn: urn(name),
      type: "command:local:Command",
    }));
    assert.equal(machineOf("docker-node1", resources), urn("docker-node1"));
    assert.equal(machineOf("node1", resources), undefined);
  });
});
