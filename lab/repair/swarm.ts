import { setTimeout } from "node:timers/promises";
import type { Found } from "../checks/from.ts";
import { slowest } from "../checks/probe.ts";
import { type Result, verify } from "../checks/verify.ts";
import type { Finding } from "../observe/finding.ts";
import type { HostSessions } from "../observe/session.ts";
import { hostSessions } from "../observe/sessions.ts";
import { managersOf, swarmNodes } from "../observe/swarm.ts";
import { type Outputs, readOutputs } from "../state/outputs.ts";
import { replace } from "../state/pulumi.ts";
import { rerun } from "../state/rerun.ts";
import { type Resource, readExport, scriptNameOf, urnsOf } from "../state/stackExport.ts";
import { stepFor } from "./step.ts";

const has = ({ found = [] }: Result, ...ids: readonly Found["id"][]): boolean =>
  found.some(({ id }) => ids.includes(id));

/** The resources of networks that the managers do not have, and of services that do not run as they should. */
export function failedParts(results: readonly Result[], resources: readonly Resource[]): Resource[] {
  const failed = results.filter(({ passed }) => !passed);
  const services = failed
    .filter((each) => has(each, "no-service", "other-tasks"))
    .flatMap(({ check }) => (check.kind === "swarmService" ? [check.service] : []));
  const networks = failed.filter(isLost).flatMap(({ check }) => (check.kind === "swarmNetwork" ? [check.network] : []));
  const isOf = (component: string, names: readonly string[], each: Resource) =>
    each.urn.includes(`${component}$command:`) && names.includes(scriptNameOf(each));
  return resources.filter((each) => isOf("SwarmService", services, each) || isOf("SwarmNetwork", networks, each));
}

/** How long tasks may be on their way, on a host of usual speed, and the time between two looks. */
const SETTLE_MS = 30_000;
const LOOK_MS = 2_000;

const isLost = (result: Result): boolean => has(result, "no-network");

/** The steps that put back what was changed by hand in a swarm, where checks of it fail. */
export function swarmSteps(environment: string, results: readonly Result[]): Finding[] {
  const wrong = results.filter(({ passed }) => !passed);
  const nodes = wrong.filter(({ check }) => check.kind === "swarmNodes");
  const parts = wrong.filter((each) => each.check.kind === "swarmService" || isLost(each));
  const bare = [...new Set(wrong.flatMap(hostsWithoutImage))];
  const said = (failed: readonly Result[]) => failed.map(({ actual }) => actual).join("; ");
  return [
    ...stepFor(nodes, {
      id: "swarm-nodes",
      what: `nodes of the swarm: ${said(nodes)}`,
      fix: "docker node update gives each node its role and labels again and makes it active",
      repair: () => settleNodes(environment, wrong),
    }),
    ...stepFor(bare, {
      id: "image-missing",
      what: `images of services are missing on ${bare.join(", ")}`,
      fix: "npx pulumi up sends them again; tasks that wait for them start by themselves",
      repair: async () => rerun(environment, imageScripts(bare, (await readExport(environment)).resources)),
    }),
    ...stepFor(parts, {
      id: "swarm-parts",
      what: `networks and services of the swarm: ${said(parts)}`,
      fix: "npx pulumi up --replace recreates those that still fail; volumes are kept",
      repair: () => replaceParts(environment, parts),
    }),
  ];
}

/** The hosts whose engines lack the image of a service. */
const hostsWithoutImage = ({ found = [] }: Result): string[] =>
  found.flatMap(({ id, on }) => (id === "no-image" && on !== undefined ? [on] : []));

/** The scripts that send images to hosts. */
export const imageScripts = (hosts: readonly string[], resources: readonly Resource[]): string[] =>
  urnsOf(resources).filter(
    (urn) => urn.includes("ImageCopy$command:local:") && hosts.some((on) => urn.endsWith(`-${on}-sent`)),
  );

/** A task that waits for its node starts by itself when the node is there again. */
async function replaceParts(environment: string, parts: readonly Result[]): Promise<void> {
  const outputs = await readOutputs(environment);
  const { resources } = await readExport(environment);
  const results = await settledParts({ ...outputs, checks: parts.map(({ check }) => check) });
  // The plan may not have seen it, and without its image a service that is deleted does not come back.
  const bare = results.flatMap(hostsWithoutImage);
  if (bare.length > 0 && (await rerun(environment, imageScripts(bare, resources))) !== 0) return;
  await replace(environment, urnsOf(failedParts(results, resources)));
}

/** The results of these checks once no task is on its way, or one has been for long. */
async function settledParts(outputs: Outputs): Promise<readonly Result[]> {
  const end = Date.now() + SETTLE_MS * slowest(outputs.hosts);
  for (;;) {
    const results = await verify(outputs);
    if (!results.some((each) => has(each, "task-on-its-way")) || Date.now() > end) return results;
    await setTimeout(LOOK_MS);
  }
}

/** Nodes that do not answer, or have left, are not among them (managers.ts). */
async function settleNodes(environment: string, wrong: readonly Result[]): Promise<void> {
  const sessions = hostSessions((await readOutputs(environment)).hosts);
  const demoted: string[] = [];
  for (const { check } of wrong) {
    if (check.kind !== "swarmNodes") continue;
    const manager = await managerOf(sessions, managersOf(check));
    // Managers first: a swarm must not lose its last one.
    for (const [name, role] of Object.entries(check.expect).sort(([, a], [, b]) => (a < b ? -1 : 1))) {
      const node = manager?.nodes.find((each) => each.name === name && each.state === "ready");
      const labels = Object.entries(check.labels?.[name] ?? {}).flatMap((each) => ["--label-add", each.join("=")]);
      const wanted = ["--role", role, "--availability", "active", ...labels];
      if (node) await manager?.session.run(["docker", "node", "update", ...wanted, node.id]);
      if (node?.role === "manager" && role === "worker") demoted.push(name);
    }
  }
  if (demoted.length === 0) return;
  // These scripts wait until a node cannot come back as a manager.
  const urns = urnsOf((await readExport(environment)).resources);
  await rerun(
    environment,
    urns.filter((urn) => demoted.some((name) => urn.includes(`-role-of-${name}@`))),
  );
}

/** A manager that has a quorum, and the nodes that it knows; undefined without one. */
async function managerOf(sessions: HostSessions, managers: readonly string[]) {
  for (const session of managers.map(sessions)) {
    const nodes = await swarmNodes(session).catch(() => undefined);
    if (nodes) return { session, nodes };
  }
  return undefined;
}
