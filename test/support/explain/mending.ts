import assert from "node:assert/strict";
import type { Cause } from "./causes.ts";
import type { Fault, Fixture } from "./fixture.ts";

/**
 * Returns the arguments for `lab explain` after following the advice `connect to TARGET`. The
 * original port is kept if the new target has no port.
 */
function redirected(ask: string, target: string): string {
  const [sender, former = ""] = ask.split(" ");
  return `${sender} ${target}${target.includes(":") ? "" : (/:\d+/.exec(former)?.[0] ?? "")}`;
}

/** Matches a fix that allows traffic that was blocked before. Such a fix must have a caution. */
const EXPOSING =
  /--publish|network connect|listen on|firewall-cmd|ufw |forward(ing)?=1|isolated off|_proxy=| via .* table |ip rule add/;

/** Matches a fix that a boot or a container's restart undoes. The caution must say so. */
const TEMPORARY =
  /iptables\S* .*-[IA] |nft (insert|add) |sysctl -w|ip rule add|ip route (add \S+ (via|dev)|replace)/;

/**
 * Defines a test that `lab explain` reports the expected finding, and that the suggested fix
 * repairs the fault without allowing any other traffic.
 */
export function itExplainsAndFixes(fixtureOf: () => Fixture, cause: Cause): void {
  const { what, breaks = ":", finds, tidies = ":", client, blocked, survives } = cause;
  it(`reports ${finds} when ${what}, and no fault after the fix`, async () => {
    const fixture = fixtureOf();
    const connect = (question: string) => fixture.sh(`set -- ${question}; ${client}`);
    try {
      await fixture.sh(breaks);
      const ask = cause.ask.includes("$(") ? await fixture.sh(`echo "${cause.ask}"`) : cause.ask;
      const fault = await fixture.finds(ask, finds);
      assertTold(fault, cause);
      // Run the client after `lab explain`, to prove that the command's probes did not hide the
      // fault.
      if (client) await assert.rejects(connect(ask), "the client works before the fix");

      const twin = await follow(fixture, fault, cause, ask);
      await fixture.isHealthy(twin);
      if (client) await connect(twin);
      if (survives) {
        await fixture.sh(survives);
        await connect(twin);
      }
      if (blocked) await assert.rejects(fixture.sh(blocked), `${fault.fix} has opened too much`);
    } finally {
      await fixture.sh(tidies);
    }
    if (blocked) await fixture.sh(blocked);
  });
}

export function assertTold(
  { id, title, fix = "", caution }: Fault,
  {
    isDeliberate,
    isGuess,
    isRestoring,
    names = [],
  }: Pick<Cause, "isDeliberate" | "isGuess" | "isRestoring" | "names">,
): void {
  assert.notEqual(fix, "");
  // The fix for container-name uses `docker network connect` only to add an alias, which exposes
  // nothing.
  const isExposing = EXPOSING.test(fix) && id !== "container-name";
  if (isDeliberate || isExposing) assert.ok(caution, `${fix} has no caution`);
  if (TEMPORARY.test(fix) && !isRestoring && !/^(route-default|engine-rules)/.test(id))
    assert.match(caution ?? "", /lasts|to keep/, `${fix} does not say how long it lasts`);
  if (isGuess) assert.match(caution ?? "", /guess/);
  for (const name of names)
    assert.ok(title.split(/[\s,;]+/).includes(name), `${title} does not name ${name}`);
}

/** Applies the finding's fix, and returns the arguments with which to run `lab explain` again. */
async function follow(fixture: Fixture, fault: Fault, cause: Cause, ask: string): Promise<string> {
  const [, target] = /^connect to (\S+)$/.exec(fault.fix ?? "") ?? [];
  if (cause.follows || target === undefined) await applyFix(fixture, fault, cause);
  const newTarget = target ?? fault.connectTo;
  return newTarget === undefined ? ask : redirected(ask, newTarget);
}

export function applyFix(
  fixture: Fixture,
  { fix = "" }: Fault,
  { follows }: Pick<Cause, "follows">,
): Promise<string> {
  if (!follows) return fixture.sh(fix);
  const [pattern, script] = follows;
  return fixture.sh(script.replace("$1", pattern.exec(fix)?.[1] ?? assert.fail(fix)));
}
