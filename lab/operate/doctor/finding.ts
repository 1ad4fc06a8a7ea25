import { type Finding, ok } from "../../hosts/finding.ts";

export const HERE = "this host";

/** Sets the location of findings. */
export const found = (on: string, findings: readonly Finding[]): Finding[] =>
  findings.map((each) => ({ ...each, on }));

/** Problems that `up` cannot repair, and that make it fail with a misleading error. */
const BLOCKING = ["login-shell", "engine-access"];

/** Lowers the problems of a host that an `up` repairs to warnings. */
export const fixedBy = (findings: readonly Finding[], fix?: string): Finding[] =>
  findings.map((each) =>
    each.level === "problem" && !BLOCKING.includes(each.id)
      ? { ...each, level: "warning", fix: fix ?? each.fix }
      : each,
  );

const KIB_PER_MIB = 1024;

/** Checks for at least `least` MiB; no finding if `kib` is unknown. */
export function room(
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
