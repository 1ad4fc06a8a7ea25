import { type Finding, ok } from "../../hosts/finding.ts";

export const WORKSTATION_LABEL = "this host";

/** Returns copies of the findings with `on` set to where they were found, such as a host's name. */
export const findingsOn = (on: string, findings: readonly Finding[]): Finding[] =>
  findings.map((each) => ({ ...each, on }));

/**
 * The ids of problems that are never lowered to warnings. `up` cannot repair these problems, and
 * would fail with a misleading error.
 */
const BLOCKING = ["login-shell", "engine-access"];

/**
 * Lowers a host's problems to warnings, for cases in which the next `up` repairs the host. `fix`
 * replaces the fix of each lowered finding.
 */
export const lowerToWarnings = (findings: readonly Finding[], fix?: string): Finding[] =>
  findings.map((each) =>
    each.level === "problem" && !BLOCKING.includes(each.id)
      ? { ...each, level: "warning", fix: fix ?? each.fix }
      : each,
  );

const KIB_PER_MIB = 1024;

/**
 * Checks that the free memory or disk space, `kib`, is at least `least` MiB. `lacking` creates the
 * finding for too little. Returns no finding if `kib` is unknown.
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
