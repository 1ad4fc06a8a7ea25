import assert from "node:assert/strict";
import { pathEndpointOf } from "../../../lab/network/trace/ends.ts";
import { verify } from "../../../lab/verify/checks/verify.ts";
import { environmentNamespaceGraph } from "../../../lab/verify/findings/inventory.ts";
import { eventually } from "../assertions.ts";
import { contextIn, type Environment, failures, recovers } from "./environment.ts";

/**
 * Drops the incoming packets of each container, one container at a time, and asserts that at least
 * one ping, TCP or HTTP check fails each time.
 */
export async function noticesEachCutOff(lab: Environment): Promise<void> {
  const outputs = await lab.outputs();
  const { nodes } = outputs.topology;
  const unnoticed: string[] = [];
  // Skip practice nodes: every check on a node runs over SSH, so dropping the node's packets would
  // fail all of the node's checks.
  const containers = nodes.filter(
    ({ id, kind }) => kind === "container" && !nodes.some((each) => each.in === id),
  );
  assert.notEqual(containers.length, 0);
  for (const node of containers) {
    const kept = nodes.find(({ facts }) => facts.keeper === node.name);
    const { netns } = await pathEndpointOf(
      environmentNamespaceGraph(await contextIn(lab)),
      (kept ?? node).id,
    );
    const external = netns.interfaces.length > 1 ? ["!", "-i", "lo"] : [];
    const match =
      netns.kind === "host"
        ? ["-p", "tcp", "--dport", node.facts.listens?.split("/")[0] ?? ""]
        : external;
    const rule = (verb: string) =>
      netns.host.session.run([
        ...netns.enter,
        "iptables",
        "--wait",
        verb,
        "INPUT",
        ...match,
        "-j",
        "DROP",
      ]);
    const checks = outputs.checks.filter(
      (check) => check.lab === node.lab && ["ping", "tcp", "http"].includes(check.kind),
    );
    await eventually(
      async () => assert.deepEqual(failures(await verify({ ...outputs, checks })), []),
      120_000,
      1_000,
    );
    await rule("-I");
    const results = await verify({ ...outputs, checks }).finally(() => rule("-D"));
    if (failures(results).length === 0) unnoticed.push(node.id);
  }
  await recovers(lab, 180_000);
  assert.deepEqual(unnoticed, []);
}
