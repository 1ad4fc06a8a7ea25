import { PATIENCE_SEC } from "../../../hosts/ping.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { addressOf, NOT_RUN, runFrom } from "../from.ts";
import { checkKind } from "../kind.ts";
import { endOf } from "../participants.ts";

export default checkKind("dns", {
  how: "the name is looked up in the container: /etc/hosts first, then its name server (nsswitch.conf(5))",
  mayBe: "the wrong network, a missing name or alias, or an entry in /etc/hosts",
  participants: ({ from, expect }) => [
    ...endOf(from),
    ...(expect === "unknown" ? [] : endOf(expect)),
  ],
  async probe({ from, name, expect }, sessions) {
    // By default the resolver waits five seconds before it asks again.
    const script = `RES_OPTIONS="timeout:1 attempts:${PATIENCE_SEC}" timeout ${2 * PATIENCE_SEC} getent ahostsv4 "$0"; echo "exit code $?"`;
    const said = await runFrom(sessions, from, ["sh", "-c", script, name]);
    const [, code] = /exit code (\d+)$/.exec(said ?? "") ?? [];
    if (code === undefined || NOT_RUN.includes(code))
      throw new ProbeError("the program getent does not run there");
    // Silence counts as unknown: Docker forwards an unknown name upstream, and an offline host
    // never gets an answer.
    const answer = code === "0" ? said?.split(/\s/)[0] : undefined;
    const wanted = expect === "unknown" ? undefined : await addressOf(sessions, expect);
    return {
      passed: answer === wanted,
      actual: answer ? `${name} is ${answer}` : `${name} is unknown`,
    };
  },
});
