import { encryptionGuess, hostInWords, sourceRouteFinding } from "../../host-path/findings.ts";
import { USES } from "../../host-path/hostPorts.ts";
import { type PathEnd, pathMtuOf, portFaults, sourceAddressOf } from "../../host-path/testPath.ts";
import { askHost } from "../../host-script/ask.ts";
import { runScript, textOf } from "../../host-script/hostShell.ts";
import { readScript } from "../../host-script/scriptText.ts";
import { isAddress } from "../../lib/cidr.ts";
import { type Finding, problem } from "../../lib/util/finding.ts";
import { PORTS } from "../../lib/util/ports.ts";
import { membershipOf } from "../connect/ask.ts";
import { sshHostNamed } from "../connect/names.ts";
import { engineOn, type Surroundings } from "./surroundings.ts";

// Finds out why the hosts of an overlay do not reach each other. Only reads, and sends packets.

const ADDRESSES = readScript(new URL("pathEnd.sh", import.meta.url));
const TIMEOUT_MS = 20_000;

/** What is known about the overlay between two hosts. */
export type Symptom = "suspected" | "cannot attach" | "lost" | "lost encrypted" | "large lost";

/** A node at the address for the swarm's own traffic, and at the address for VXLAN. */
interface Node {
  readonly control: PathEnd;
  readonly data: PathEnd;
}

/** Returns no finding if the probes prove nothing. */
export async function faultsBetween(
  surroundings: Surroundings,
  hosts: readonly [string, string],
  symptom: Symptom,
): Promise<Finding[]> {
  const [first, second, dataPort] = await Promise.all([
    nodeOf(surroundings, hosts[0]),
    nodeOf(surroundings, hosts[1]),
    dataPortOf(surroundings),
  ]);
  if (!first || !second) return [];
  if (symptom === "cannot attach") return managerFaults(surroundings, [first, second]);
  if (symptom === "large lost") return mtuFaults(first.data, second.data);

  const bothWays = async (
    kind: keyof Node,
    test: (from: PathEnd, to: PathEnd) => Promise<Finding[]>,
  ) =>
    (await Promise.all([test(first[kind], second[kind]), test(second[kind], first[kind])])).flat();
  const testPort = (kind: keyof Node, port: string, use: string) =>
    bothWays(kind, (from, to) => portFaults(from, to, { port, use }));
  const found = await Promise.all([
    dataPort === undefined ? [] : testPort("data", `udp/${dataPort}`, USES.vxlan),
    testPort("control", `tcp/${PORTS.gossip}`, USES.gossip),
  ]);
  const faults = found.flat();
  if (symptom === "suspected" && faults.length === 0) return [];
  // An engine logs each datagram of this probe, so a mere suspicion is not worth the probe.
  faults.push(...(await testPort("control", `udp/${PORTS.gossip}`, USES.gossip)));
  if (faults.length === 0) faults.push(...(await bothWays("data", sourceFaults)));
  if (faults.length === 0 && symptom === "lost encrypted")
    faults.push(encryptionGuess(first.data, second.data));
  return faults;
}

async function nodeOf(surroundings: Surroundings, name: string): Promise<Node | undefined> {
  const run = await runnerOn(surroundings, name);
  const [address = "", dataAddress = ""] = (await run(ADDRESSES))?.split(" ") ?? [];
  if (!isAddress(address) || !isAddress(dataAddress)) return undefined;
  return { control: { name, address, run }, data: { name, address: dataAddress, run } };
}

/** Prefers the engine's shared connection, because `ufw limit` refuses the sixth login in a row. */
async function runnerOn(surroundings: Surroundings, name: string): Promise<PathEnd["run"]> {
  const { context, connected } = surroundings;
  const host = sshHostNamed(context.args, name);
  const hasServices = connected.plan.sites.some((site) => site.host === name);
  if (!hasServices)
    return (script) =>
      askHost(host, script).then((said) => (said instanceof Error ? undefined : said));
  const engine = await engineOn(surroundings, name);
  if (!engine) return async () => undefined;
  const shell = { ...engine.shell, environment: engine.environment, sudo: host.sudo };
  const timeoutMs = Math.ceil(TIMEOUT_MS * (shell.slowness ?? 1));
  return (script) => runScript(shell, script, { timeoutMs }).then(textOf, () => undefined);
}

async function dataPortOf({ context, connected }: Surroundings): Promise<number | undefined> {
  if (!connected.swarm) return undefined;
  const manager = sshHostNamed(context.args, connected.swarm.manager);
  const answer = await membershipOf(context.component, manager);
  if (answer instanceof Error || !answer?.Cluster) return undefined;
  return answer.Cluster.DataPathPort || PORTS.vxlan;
}

async function managerFaults(
  surroundings: Surroundings,
  nodes: readonly Node[],
): Promise<Finding[]> {
  const name = surroundings.connected.swarm?.manager;
  const manager = name === undefined ? undefined : await nodeOf(surroundings, name);
  if (!manager) return [];
  const needed = { port: `tcp/${PORTS.managers}`, use: USES.managers };
  const others = nodes.filter(({ control }) => control.name !== name);
  const found = others.map(({ control }) => portFaults(control, manager.control, needed));
  return (await Promise.all(found)).flat();
}

async function mtuFaults(from: PathEnd, to: PathEnd): Promise<Finding[]> {
  const mtu = await pathMtuOf(from, to);
  const path = `the path from ${hostInWords(from)} to ${hostInWords(to)}`;
  if (mtu === undefined)
    return [
      problem("mtu", `${path} loses large packets`, "set overlayMtu to the MTU of that path"),
    ];
  return [problem("mtu", `${path} has the MTU ${mtu}`, `set overlayMtu: ${mtu}`)];
}

async function sourceFaults(from: PathEnd, to: PathEnd): Promise<Finding[]> {
  const source = await sourceAddressOf(from, to);
  if (source === undefined || source === from.address) return [];
  const what = `${from.name} sends to ${hostInWords(to)} from ${source}, not from its data address ${from.address}`;
  return [sourceRouteFinding(from, [to], { what, why: "the other host expects the data address" })];
}
