import { type Finding, ok } from "../../../components/internal/index.ts";

export const WORKSTATION_LABEL = "this host";

/** Returns copies of the findings with `on` set to where they were found, such as a host's name. */
export const findingsOn = (on: string, findings: readonly Finding[]): Finding[] =>
  findings.map((each) => ({ ...each, on }));

/**
 * The ids of problems that are never lowered to warnings. `up` cannot repair these problems, and
 * would fail with a misleading error.
 */
const BLOCKING = ["login-shell", "engine-access"];

/** The ids of problems that remain after a host has been started, and so keep their own fix. */
const SURVIVING = ["peer-port", "firewall", "read-only", "disk"];

/**
 * Turns a host's findings of level "problem" into warnings, for cases in which the next `up`
 * repairs the host. `startFix`, which starts the host, replaces the advice wherever that helps.
 */
export const lowerToWarnings = (findings: readonly Finding[], startFix?: string): Finding[] =>
  findings.map((each) => {
    if (each.level !== "problem" || BLOCKING.includes(each.id)) return each;
    if (startFix === undefined || SURVIVING.includes(each.id)) return { ...each, level: "warning" };
    return { ...each, level: "warning", fix: startFix, caution: undefined };
  });

export const LAB_REMOVAL_CAUTION =
  "the next up deletes a running lab that is taken out of dockernet:labs, with the lab's data";

const KIB_PER_MIB = 1024;

/**
 * Checks that the free memory or disk space, `kib` KiB, is at least `least` MiB. If there is less,
 * returns the finding that the callback `lacking` creates. Returns no finding if `kib` is unknown.
 */
export function judgeFreeSpace(
  what: string,
  kib: string | undefined,
  least: number,
  lacking: (what: string) => Finding,
): Finding[] {
  const have = Math.floor(Number(kib) / KIB_PER_MIB);
  if (Number.isNaN(have)) return [];
  const said = `${what}: ${have} MiB`;
  const short = lacking(`${said}, less than ${least}`);
  return [have < least ? short : ok(short.id, said)];
}
