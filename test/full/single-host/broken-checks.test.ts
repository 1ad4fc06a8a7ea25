import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { explain, explainBetweenObjects } from "../../../lab/commands/explain/explain.ts";
import type { Outputs } from "../../../lab/verify/declared/outputs.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { namesIn, reportedFaults } from "../../support/environment/accusations.ts";
import { type Environment, faultIn } from "../../support/environment/environment.ts";
import { describeMutations, healthyEnvironment } from "../../support/environment/mutatedLabs.ts";
import type { Mutation } from "../../support/environment/mutations.ts";
import { sharedEnvironment } from "../../support/environment/singleHost.ts";

describe("lab verify and lab explain on the single-host labs, with each check broken on purpose", function () {
  this.timeout(180_000);
  let lab: Environment;
  let outputs: Outputs;

  const tell = (objects: string) => {
    const [from = "", to] = objects.split(" ");
    return to === undefined
      ? explain(lab.name, outputs, from)
      : explainBetweenObjects(lab.name, outputs, from, to);
  };
  const names = async (objects: string, cause: string) => {
    const told = await tell(objects);
    return faultIn(told, cause) ?? assert.fail(told.text);
  };

  before(healthyEnvironment);
  beforeEach(async () => {
    lab = await sharedEnvironment();
    outputs = await lab.outputs();
  });

  it("reports no fault before anything is broken", async () => {
    for (const object of [
      "test1",
      "test5",
      "test8",
      "redis",
      "bridge-net",
      "4.2-apart",
      "flask-redis redis",
    ]) {
      assert.equal((await tell(object)).code, 0, object);
    }
  });

  it("reports no fault for any object when an unrelated VM bridge has firewall rules", async () => {
    const link = `vm-${lab.name.slice(-6)}`;
    const rules = ["-i", "-o"].map((way) => ["FORWARD", way, link, "-j", "ACCEPT"]);
    await run("ip", ["link", "add", link, "type", "bridge"]);
    await run("ip", ["address", "add", "192.0.2.1/30", "dev", link]);
    try {
      for (const rule of rules) await run("iptables", ["--wait", "--insert", ...rule]);
      assert.deepEqual(await reportedFaults(lab.name, outputs), []);
    } finally {
      for (const rule of rules) await runOrUndefined("iptables", ["--wait", "--delete", ...rule]);
      await run("ip", ["link", "delete", link]);
    }
  });

  function itExplains({ what, fails, causes }: Mutation) {
    it("reports the cause, and blames no unrelated object", async () => {
      const broken = outputs.checks.filter(({ id }) => fails.includes(id));
      // Run the explanations in parallel, because they mostly wait for probes to time out.
      const [answers, accused] = await Promise.all([
        Promise.all(Object.entries(causes).map(([objects, cause]) => names(objects, cause))),
        reportedFaults(lab.name, outputs, broken),
      ]);
      const named = broken.flatMap(namesIn);
      for (const { id, what: title } of accused) {
        const isOfHost =
          id === "firewall-rule" || (id === "interface-extra" && title.includes("veth-test"));
        const isTrue =
          isOfHost ||
          answers.some((each) => each.what === title) ||
          named.some((name) => title.includes(name));
        assert.ok(isTrue, `${what}: lab explain blames an unrelated object: ${title}`);
      }
    });
  }
  describeMutations({ defineTests: itExplains });

  it("reports a missing MASQUERADE rule as the reason why a container cannot reach the outside", async () => {
    const subnet = await run("docker", [
      "network",
      "inspect",
      "--format",
      "{{(index .IPAM.Config 0).Subnet}}",
      `dockernet-${lab.name}-bridge-net`,
    ]);
    const rules = await run("iptables", ["--wait", "-t", "nat", "-S", "POSTROUTING"]);
    const rule =
      rules
        .split("\n")
        .find((each) => each.includes(`-s ${subnet} `))
        ?.split(" ")
        .slice(1) ?? [];
    await run("iptables", ["--wait", "-t", "nat", "-D", ...rule]);
    try {
      await names("peer5 outside", "engine-rules MASQUERADE bridge-net");
    } finally {
      await run("iptables", ["--wait", "-t", "nat", "-A", ...rule]);
    }
  });

  it("suggests similar names for an unknown object, and lists the kinds of objects", async () => {
    await assert.rejects(tell("tets5"), / tets5\b.*test5.* address, /);
  });
});
