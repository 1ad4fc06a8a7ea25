import * as pulumi from "@pulumi/pulumi";
import type { Engine } from "../../../host/engine/engine.ts";
import { isGone } from "../../../host/machines/host.ts";
import { failInStep } from "../../../internal/pulumi/failingStep.ts";
import { logWarning } from "../../../internal/pulumi/log.ts";
import { connection, valueIfKnown } from "../../../internal/pulumi/sdk.ts";
import { digest } from "../../../internal/util/digest.ts";
import { lastErrorIn } from "../../../reachability/connect.ts";
import { lastProbeOf } from "../../../reachability/probeStep.ts";
import type { SwarmNetwork } from "../../../swarm/SwarmNetwork.ts";
import { sshHostNamed } from "../../connect/names.ts";
import type { PlannedNetwork } from "../../plan/types.ts";
import { fixFor } from "../obstacles.ts";
import type { PathTests } from "../pathTests.ts";
import {
  announceProbeStep,
  keepProbeStep,
  probeImageOf,
  runProbeStep,
  temporaryName,
} from "../scripts.ts";
import { engineOn, type Surroundings } from "../surroundings.ts";
import { overlayScript, type PairResult, pairResultsIn, pairsOf } from "./script.ts";

/**
 * Resolves once an overlay has carried packets between each pair of its hosts, and otherwise fails
 * the update. An overlay that has passed before, or that is in use on all its hosts, is not probed.
 */
export async function proveOverlay(
  surroundings: Surroundings,
  paths: PathTests,
  network: PlannedNetwork,
  { networkId: id, isEncrypted }: SwarmNetwork,
): Promise<void> {
  if (!connection()) return;
  const { context } = surroundings;
  const { component, args } = context;
  const step = `${context.name}-${network.resource}`;
  const last = await lastProbeOf(component, `-${network.resource}`);
  const keep = (): void => keepProbeStep(component, step, last);
  const isPreview = pulumi.runtime.isDryRun();

  const hosts = network.hosts
    .map(String)
    .filter((host) => !isGone(sshHostNamed(args, host)))
    .sort();
  if (hosts.length < 2) return keep();
  const hostKeys = hosts.map((host) => sshHostNamed(args, host).connection.hostKey);
  const known = await valueIfKnown({ id, hosts, hostKeys });
  const engines = await Promise.all(hosts.map((host) => engineOn(surroundings, host)));
  const announce = (): void => announceProbeStep(component, step, engines);
  if (!known?.id) return isPreview ? announce() : keep();
  const subject = digest(known);
  const hasCarried = pairResultsIn(last?.output ?? "", hosts).every(
    ({ fate }) => fate === "carried",
  );
  if (last?.subject === subject && hasCarried) return keep();

  if (!engines.every((engine) => engine !== undefined)) return isPreview ? announce() : keep();
  // The review has already reported an engine that does not answer.
  const uses = engines.map((engine) => isInUse(engine, known.id).catch(() => isPreview));
  if ((await Promise.all(uses)).every(Boolean)) return keep();
  if (isPreview) return announce();

  const fail = (reason: string): Promise<void> =>
    failInStep(component, step, `${network.name} carries packets`, reason);
  // A container would wait long for a closed port, and would then not know which port is closed.
  const blocked = await paths.causeBetween(pairsOf(hosts), "new overlay");
  if (blocked !== undefined) {
    keep();
    return fail(`the path between the hosts is blocked\n${blocked}`);
  }
  const image = await probeImageOf(context, temporaryName(known.id));
  const lines = overlayScript(engines, known.id, image);
  const printed = await runProbeStep(component, step, { engines, subject, lines, last });
  if (printed === undefined) return;
  const results = pairResultsIn(printed, hosts);
  const usesEsp = (await valueIfKnown(isEncrypted)) === true;
  const failures = await Promise.all(results.map((result) => failureOf(paths, usesEsp, result)));
  if (failures.some(Boolean)) return fail(failures.filter(Boolean).join("\n"));
  const doubt = doubtAbout(network.name, results, printed);
  if (doubt !== undefined) await logWarning(doubt, component);
}

/** Returns a warning that says what a probe without failures has left unproven. */
export function doubtAbout(
  overlay: string,
  results: readonly PairResult[],
  printed: string,
): string | undefined {
  if (results.some(({ fate }) => fate === undefined)) {
    const reason = `the overlay ${overlay} is unproven, because its probe could not run`;
    const error = lastErrorIn(printed);
    return `${reason}: ${error}\nFix: ${fixFor(error)}`;
  }
  const untested = results.filter(({ fate }) => fate === "large untested");
  if (untested.length === 0) return undefined;
  const pairs = untested.map(({ pair }) => pair.join(" and ")).join(", and between ");
  return (
    `the MTU of the overlay ${overlay} is unproven between ${pairs}: ` +
    "small packets pass, but large packets are tested with ping, and no ping is answered\n" +
    "Fix: install ping on these hosts (package iputils-ping), and check with " +
    "ping -M do -s 1472 ADDRESS that packets of 1500 bytes pass between the hosts"
  );
}

async function isInUse(engine: Engine, id: string): Promise<boolean> {
  const [network] = await engine.inspectNetworks([id]);
  return Object.entries(network?.Containers ?? {}).some(
    ([key, { Name }]) => !key.startsWith("lb-") && !Name.startsWith(temporaryName(id)),
  );
}

async function failureOf(
  paths: PathTests,
  isEncrypted: boolean,
  { pair, fate }: PairResult,
): Promise<string | undefined> {
  if (fate !== "lost" && fate !== "large lost") return undefined;
  const occasion = fate === "lost" && isEncrypted ? "lost encrypted" : fate;
  const cause =
    (await paths.causeBetween([pair], occasion)) ??
    "Cause: unknown; no port between the hosts was found to be closed\n" +
      "Fix: check that every firewall allows VXLAN (udp/4789, unless the swarm has another port), " +
      "and read journalctl --unit docker on both hosts";
  const packets = fate === "lost" ? "packets" : "large packets";
  return `the overlay carries no ${packets} between ${pair.join(" and ")}\n${cause}`;
}
