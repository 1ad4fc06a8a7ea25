import { managersOf, missingLabels, nodesOfAny, type SwarmNode } from "../../../hosts/swarm.ts";
import { checkKind } from "../kind.ts";
import { host } from "../participants.ts";

export default checkKind("swarmNodes", {
  how:
    "the managers are asked for the nodes of their swarm, and for the role, " +
    "state and labels of each",
  mayBe:
    "a node that is off, that has left, or that was drained, promoted, demoted or labelled by hand",
  participants: ({ expect }) => Object.keys(expect).map(host),
  async probe({ on, expect, labels = {} }, sessions) {
    const nodes = await nodesOfAny(sessions, managersOf({ on, expect }));
    const named = (name: string) => nodes.filter((node) => node.name === name);
    const problems = [
      ...Object.entries(expect).flatMap(([name, role]) =>
        nodeProblems(name, role, named(name), labels[name]),
      ),
      ...nodes
        .filter(({ name }) => !(name in expect))
        .map(({ name }) => `${name} is an unexpected node`),
    ];
    const managers = nodes.filter(({ role }) => role === "manager").map(({ name }) => name);
    const summary = `${nodes.length} nodes are ready, managers: ${managers.join(", ")}`;
    return { passed: problems.length === 0, actual: problems.join(", ") || summary };
  },
});

function nodeProblems(
  name: string,
  role: string,
  [node, other]: readonly SwarmNode[],
  labels: SwarmNode["labels"] | undefined,
): string[] {
  if (!node) return [`${name} is not a node`];
  if (other) return [`${name} is listed twice, ${node.state} and ${other.state}`];
  const problems: string[] = [];
  if (node.state !== "ready") problems.push(`${name} is ${node.state}`);
  if (node.availability !== "active") problems.push(`${name} is set to ${node.availability}`);
  if (node.role !== role) problems.push(`${name} is a ${node.role}`);
  if (node.reachability !== undefined && node.reachability !== "reachable") {
    problems.push(`${name} is ${node.reachability}`);
  }
  for (const label of missingLabels(labels, node.labels)) {
    problems.push(`${name} does not have the label ${label}`);
  }
  return problems;
}
