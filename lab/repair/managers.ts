import { failureTolerance } from "../../components/lib/etcd.ts";
import { hostId } from "../../stacks/topology/nodeId.ts";
import { errorTail } from "../../toolchain/run.ts";
import { LabError } from "../cli/errors.ts";
import { type Facts, readFacts, shellScript } from "../observe/facts.ts";
import type { Finding } from "../observe/finding.ts";
import { runOverSsh } from "../observe/overSsh.ts";
import { hostNamed, hostSessions } from "../observe/sessions.ts";
import { managersOf } from "../observe/swarm.ts";
import { markOf } from "../state/ours.ts";
import { type Outputs, readOutputs } from "../state/outputs.ts";
import { pulumi } from "../state/pulumi.ts";
import { rerun } from "../state/rerun.ts";
import { type Resource, readExport, scriptNameOf } from "../state/stackExport.ts";
import { stepOn } from "./step.ts";
import type { FoundSwarm, NodeState } from "./swarmNodes.ts";

const NODE = new URL("../../components/swarm-cluster/node.sh", import.meta.url);
/** Time limit of a verb of that script on a host of usual speed. */
const NODE_MS = 240_000;
const LEAVE_MS = 60_000;

/** The steps after which Pulumi can give each node of a swarm its place again, and {@link isHeld} if it must not be recreated. */
export function lossSteps(environment: string, swarm: FoundSwarm | undefined): Finding[] {
  if (!swarm) return [];
  const { managers, states, hasQuorum, off } = swarm;
  const all = [...states.keys()];
  const are = (names: readonly string[], ...wanted: NodeState[]) =>
    names.filter((name) => wanted.includes(states.get(name) ?? "silent"));
  const lost = are(managers, "left", "removed");
  const [survivor = "", ...others] = are(managers, "there");
  const goesAlone = !hasQuorum && lost.length > failureTolerance(managers.length) && survivor !== "";
  // Data without a majority may be the last copy.
  const excluded = hasQuorum ? are(all, "excluded") : [];
  const [first = ""] = managers;
  const rejoins = survivor !== "" && [...lost, ...excluded].includes(first);
  const out = [...are(all, "left"), ...excluded, ...(goesAlone ? others : [])];
  const left = out.filter((name) => !(rejoins && name === first));
  const holders =
    hasQuorum || goesAlone ? are(managers, "apart") : are(managers, "there", "apart", "excluded", "silent");
  return [
    ...stepOn(goesAlone ? [survivor] : [], {
      id: "majority-lost",
      what: `no quorum of managers: ${lost.join(", ")} lost their data, so there is no majority again`,
      fix:
        `copies the managers' data on ${survivor}, then docker swarm init --force-new-cluster there makes it the only manager; ` +
        "services and networks are kept, and the others join again",
      repair: () => goOnAlone(environment, survivor, others),
    }),
    ...stepOn(off, {
      id: "node-stopped",
      what: `practice nodes that do not run: ${off.join(", ")}`,
      fix: "npx pulumi up --target starts them again, with their data if that is left",
      repair: () => recreate(environment, off),
    }),
    ...stepOn(excluded, {
      id: "node-excluded",
      what: `engines with the data of a node that the managers do not list, or that is damaged: ${excluded.join(", ")}`,
      fix: "docker swarm leave --force there, since the others have a quorum and keep everything",
      repair: () => leave(environment, excluded),
    }),
    ...stepOn(rejoins ? [first] : [], {
      id: "first-manager-left",
      what: `${first}, which lets the other nodes into the swarm, is in none itself`,
      fix: `${first} joins the swarm again through another manager`,
      repair: () => rejoin(environment, first),
    }),
    ...stepOn(left, {
      id: "node-left",
      what: `nodes whose engines are not in the swarm any more: ${left.join(", ")}`,
      fix: "npx pulumi up runs their scripts again, which makes them join with the current token",
      repair: () => joinAgain(environment, left),
    }),
    ...stepOn(holders, {
      id: "swarm-held",
      what: `the swarm is not recreated, because its data may be on ${holders.join(", ")} only`,
      fix:
        "start the managers there (docker info says what is wrong), or if nothing is needed, " +
        `docker swarm leave --force on each, then npx lab recover ${environment}`,
    }),
  ];
}

/** The finding that keeps a swarm from being recreated, and from no other repair. */
export const isHeld = ({ id }: Finding): boolean => id === "swarm-held";

async function goOnAlone(environment: string, survivor: string, others: readonly string[]): Promise<void> {
  const outputs = await readOutputs(environment);
  const copy = (await onNode(outputs, survivor, "go_alone")).get("copy");
  console.log(`${survivor} is the only manager of the swarm; the data of before is in ${copy} there`);
  // They know only the managers of before.
  await leave(environment, others);
}

async function leave(environment: string, names: readonly string[]): Promise<void> {
  const sessions = hostSessions((await readOutputs(environment)).hosts);
  for (const name of names) await sessions(name).run(["docker", "swarm", "leave", "--force"], LEAVE_MS);
}

async function recreate(environment: string, names: readonly string[]): Promise<void> {
  const { resources } = await readExport(environment);
  const targets = resources.filter(({ urn }) => urn.includes("PracticeNodes$")).flatMap(({ urn }) => ["--target", urn]);
  if ((await pulumi(environment, ["up", "--refresh", ...targets])) === 0) return;
  throw new LabError(
    `${names.join(", ")} could not be recreated; fix the errors above, then npx lab recover ${environment}`,
  );
}

/** The token, with which it joins as a manager, is never in an argument. */
async function rejoin(environment: string, first: string): Promise<void> {
  const outputs = await readOutputs(environment);
  const sessions = hostSessions(outputs.hosts);
  const others = outputs.checks.flatMap((check) => (check.kind === "swarmNodes" ? managersOf(check) : []));
  for (const through of others.filter((name) => name !== first)) {
    const TOKEN = await sessions(through).attempt(["docker", "swarm", "join-token", "--quiet", "manager"]);
    if (TOKEN === undefined) continue;
    await onNode(outputs, first, "rejoin", {
      TOKEN,
      JOIN: lanAddress(outputs, through),
      OWNER: markOf(environment),
    });
    await joinAgain(environment, []);
    return;
  }
  throw new LabError(`no manager lets ${first} into the swarm; start the others, then npx lab recover ${environment}`);
}

/** The script of the first manager prints its id and the token with which the others join: both may be other ones than before. */
async function joinAgain(environment: string, names: readonly string[]): Promise<void> {
  const outputs = await readOutputs(environment);
  const { resources } = await readExport(environment);
  const first = outputs.checks.flatMap((check) => (check.kind === "swarmNodes" ? check.on : []));
  await rerun(
    environment,
    [...new Set([...first, ...names])].flatMap((name) => nodeScriptOf(name, resources)?.urn ?? []),
  );
}

/** The script that makes a host a node of the swarm, in a state. */
const nodeScriptOf = (name: string, resources: readonly Resource[]): Resource | undefined =>
  resources.find((each) => each.urn.includes("SwarmCluster$command:") && scriptNameOf(each) === `swarm-${name}`);

/** The address at which other hosts reach a host. */
const lanAddress = ({ topology }: Outputs, name: string): string =>
  topology.nodes.find(({ id }) => id === hostId(name))?.facts.address ?? "";

/** Runs a verb of the script of a swarm's node. */
async function onNode(
  outputs: Outputs,
  name: string,
  verb: "go_alone" | "rejoin",
  variables: Readonly<Record<string, string>> = {},
): Promise<Facts> {
  const access = hostNamed(outputs.hosts, name);
  const address = lanAddress(outputs, name);
  const all = { ADDRESS: address, DATA_ADDRESS: address, ...variables };
  const { slowness = 1 } = access;
  const script = shellScript([{ script: NODE, variables: all, call: `set -e\n${verb}` }], slowness);
  const printed = await runOverSsh(access, script, { timeoutMs: NODE_MS * slowness }).catch((error) => {
    throw new LabError(`${name}: ${errorTail(error, 3)}`);
  });
  return readFacts(printed);
}
