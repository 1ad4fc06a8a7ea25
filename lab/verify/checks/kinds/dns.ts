import { PATIENCE_SEC } from "../../../hosts/ping.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { addressOf, COMMAND_NOT_RUN_CODES, runFrom } from "../from.ts";
import { checkKind } from "../kind.ts";
import { endpointParticipants } from "../participants.ts";

export default checkKind("dns", {
  how:
    "the name is looked up in the container: " +
    "/etc/hosts first, then its name server (nsswitch.conf(5))",
  mayBe: "the wrong network, a missing name or alias, or an entry in /etc/hosts",
  participants: ({ from, expect }) => [
    ...endpointParticipants(from),
    ...(expect === "unknown" ? [] : endpointParticipants(expect)),
  ],
  async probe({ from, name, expect }, sessions) {
    // Shorten the resolver's timeout: by default, the resolver waits five seconds before a retry.
    const script = `RES_OPTIONS="timeout:1 attempts:${PATIENCE_SEC}" timeout ${2 * PATIENCE_SEC} getent ahostsv4 "$0"; echo "exit code $?"`;
    const output = await runFrom(sessions, from, ["sh", "-c", script, name]);
    const [, code] = /exit code (\d+)$/.exec(output ?? "") ?? [];
    if (code === undefined || COMMAND_NOT_RUN_CODES.includes(code))
      throw new ProbeError("cannot run getent in the container");
    // Treat a DNS timeout as "name unknown". Docker forwards an unknown name to the upstream name
    // server, which never responds if the host is offline.
    const answer = code === "0" ? output?.split(/\s/)[0] : undefined;
    const wanted = expect === "unknown" ? undefined : await addressOf(sessions, expect);
    return {
      passed: answer === wanted,
      actual: answer ? `${name} is ${answer}` : `${name} is unknown`,
    };
  },
});
