import assert from "node:assert/strict";
import type { Cause } from "./causes.ts";
import type { Fault, Fixture } from "./fixture.ts";

/** The question after the advice `connect to X`, which keeps the port if it names none. */
function redirected(ask: string, target: string): string {
  const [sender, former = ""] = ask.split(" ");
  return `${sender} ${target}${target.includes(":") ? "" : (/:\d+/.exec(former)?.[0] ?? "")}`;
}

/** Words of the fixes that let through what was kept out. */
const EXPOSING =
  /--publish|network connect|listen on|firewall-cmd|ufw |forward(ing)?=1|isolated off|_proxy=| via .* table /;

/** A test that `explain` names a cause, and that its fix mends that and opens nothing else. */
export function itMends(fixtureOf: () => Fixture, cause: Cause): void {
  const { what, breaks = ":", finds, tidies = ":", client, blocked, survives } = cause;
  it(`${what}: ${finds}, and nothing after its fix`, async () => {
    const fixture = fixtureOf();
    const connect = (question: string) => fixture.sh(`set -- ${question}; ${client}`);
    try {
      await fixture.sh(breaks);
      const ask = cause.ask.includes("$(") ? await fixture.sh(`echo "${cause.ask}"`) : cause.ask;
      const fault = await fixture.finds(ask, finds);
      assertTold(fault, cause);
      // After the answer, whose probes must not hide the fault.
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

function assertTold(
  { id, title, fix = "", caution }: Fault,
  { isDeliberate, isGuess, names = [] }: Cause,
): void {
  assert.notEqual(fix, "");
  // An alias that is connected again exposes nothing.
  const isExposing = EXPOSING.test(fix) && id !== "container-name";
  if (isDeliberate || isExposing) assert.ok(caution, `${fix} has no caution`);
  if (isGuess) assert.match(caution ?? "", /guess/);
  for (const name of names)
    assert.ok(title.split(/[\s,;]+/).includes(name), `${title} does not name ${name}`);
}

/** Does what the answer says, and returns the question to ask afterwards. */
async function follow(
  fixture: Fixture,
  { fix = "", connectTo }: Fault,
  { follows }: Cause,
  ask: string,
): Promise<string> {
  const [, target] = /^connect to (\S+)$/.exec(fix) ?? [];
  if (follows) {
    const [pattern, script] = follows;
    await fixture.sh(script.replace("$1", pattern.exec(fix)?.[1] ?? assert.fail(fix)));
  } else if (target === undefined) {
    await fixture.sh(fix);
  }
  const newTarget = target ?? connectTo;
  return newTarget === undefined ? ask : redirected(ask, newTarget);
}
