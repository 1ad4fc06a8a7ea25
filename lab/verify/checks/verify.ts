import { setTimeout } from "node:timers/promises";
import pMap from "p-map";
import type { Check } from "../../../stacks/checks/kinds.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { statusOf } from "../../hosts/containers.ts";
import { LabError } from "../../hosts/errors.ts";
import type { HostSessions } from "../../hosts/session.ts";
import { engineAnswers } from "../../hosts/sessions.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import type { ProbeResult } from "./from.ts";
import { kindOf, participantsOf } from "./kinds.ts";
import { probe, slowest, timeLimit } from "./probe.ts";

export interface CheckResult extends ProbeResult {
  readonly check: Check;
  readonly ms: number;
}

export interface Environment {
  readonly checks: readonly Check[];
  readonly hosts: Readonly<Record<string, HostAccess>>;
}

/** Notified when each check starts and ends. */
export interface Observer {
  readonly begins: (check: Check) => void;
  readonly ends: (result: CheckResult) => void;
}

export interface VerifyOptions {
  /**
   * Timeout of a check, in seconds. It is multiplied by the slowest host's factor.
   * @default 20
   */
  readonly timeoutSec?: number | undefined;
  /** @default - none */
  readonly observer?: Observer | undefined;
}

/**
 * How many checks run in parallel. Most just wait, but too many would queue behind each other. Slow
 * hosts get fewer, because checks compete for the CPU there.
 */
const AT_ONCE = { most: 8, least: 2 };
const atOnce = (hosts: Environment["hosts"]): number =>
  Math.max(AT_ONCE.least, Math.floor(AT_ONCE.most / slowest(hosts)));

/** Runs the checks in parallel. Those that must run alone come last, one at a time per kind. */
export async function verify(
  { checks, hosts }: Environment,
  options: VerifyOptions = {},
): Promise<CheckResult[]> {
  if (checks.some(needsLocalEngine) && !(await engineAnswers())) {
    throw new LabError("no Docker engine answers, so nothing can be verified");
  }
  const looked = await lookAt({ checks, hosts });
  const limitSec = timeLimit(hosts, options.timeoutSec);
  const prove = async (check: Check): Promise<CheckResult> => {
    options.observer?.begins(check);
    const began = performance.now();
    const finding = await probe(check, looked, limitSec);
    const result = { check, ...finding, ms: Math.round(performance.now() - began) };
    options.observer?.ends(result);
    return result;
  };
  const alone = new Set(checks.filter((check) => kindOf(check).runsAlone).map(({ kind }) => kind));
  const together = checks
    .filter(({ kind }) => !alone.has(kind))
    .sort((a, b) => Number(isSlow(b)) - Number(isSlow(a)));
  const results = await pMap(together, prove, { concurrency: atOnce(hosts) });
  const oneByOne = (kind: Check["kind"]) =>
    pMap(
      checks.filter((check) => check.kind === kind),
      prove,
      { concurrency: 1 },
    );
  const counted = await pMap(alone, oneByOne);
  return [...results, ...counted.flat()].sort(
    (a, b) => checks.indexOf(a.check) - checks.indexOf(b.check),
  );
}

const needsLocalEngine = (check: Check): boolean =>
  participantsOf(check).some(({ kind, on }) => on === undefined && kind !== "namespace");

/**
 * How long checks wait for containers that are starting: an `up` waits for new ones, but not for
 * those that were stopped.
 */
const STARTING_MS = 15_000;

/**
 * Preloads containers and networks. Every check needs them, so loading does not count towards any
 * check's time.
 */
async function lookAt({ checks, hosts }: Environment): Promise<HostSessions> {
  for (const end = Date.now() + STARTING_MS; ; await setTimeout(500)) {
    const looked = hostSessions(hosts, {
      containers: valuesOf(checks, ["container", "of", "like"]),
    });
    const local = checks.some(needsLocalEngine) ? [undefined] : [];
    const wanted = [...local, ...valuesOf(checks, ["on", "host", "hosts"])].map(looked);
    await Promise.allSettled(
      wanted.flatMap((session) => [session.containers(), session.networks()]),
    );
    const found = await Promise.all(wanted.map((session) => session.containers().catch(() => [])));
    const isStarting = found.some((all) =>
      [...all.values()].some((each) => statusOf(each) === "starting"),
    );
    if (Date.now() > end || !isStarting) return looked;
  }
}

const isSlow = (check: Check): boolean => kindOf(check).isSlow?.(check) ?? false;

/** The strings in those fields, wherever in the checks they are, each once. */
function valuesOf(checks: readonly Check[], fields: readonly string[]): string[] {
  const found = new Set<string>();
  JSON.stringify(checks, (field, value) => {
    for (const each of fields.includes(field) ? [value].flat() : [])
      if (typeof each === "string") found.add(each);
    return value;
  });
  return [...found];
}
