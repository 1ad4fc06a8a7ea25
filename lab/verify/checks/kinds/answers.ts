import { setTimeout } from "node:timers/promises";
import { fromHost } from "../../../../stacks/checks/fields.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { requireRunningContainer } from "../../../hosts/required.ts";
import { COMMAND_NOT_RUN_CODES, runFrom } from "../from.ts";
import { checkKind } from "../kind.ts";

/**
 * How long to retry the connection. A service without a health check may still be starting after
 * `pulumi up` has finished.
 */
const STARTING_MS = 10_000;
const CONNECT_SEC = 3;

/**
 * Bash code that tests a published port. Docker's userland proxy accepts every connection, and then
 * closes the connection if the container refuses. The test therefore passes only if data arrives or
 * the connection stays open for a second. `read` exits with a code above 128 when it times out
 * (bash(1)).
 */
const CONNECT =
  'exec 3<>"/dev/tcp/$0/$1" || exit 2; read -r -t 1 -n 1 _ <&3; code=$?; [ "$code" -eq 0 ] || [ "$code" -gt 128 ]';
const OUTCOMES: Readonly<Record<string, string>> = {
  0: "answers",
  1: "closes the connection",
  2: "refuses",
};
const LOOPBACKS: Readonly<Record<string, string>> = { "0.0.0.0": "127.0.0.1", "::": "::1" };

export default checkKind("answers", {
  how:
    "the container's host connects to the published port: " +
    "the service must send something, or keep the connection open",
  mayBe: "a service that is stopped, listens on another port, or listens only on its own loopback",
  isSlow: () => true,
  async probe({ container, on, port }, sessions, signal) {
    const { published } = await requireRunningContainer(sessions(on), container);
    const mapping = new RegExp(`^(.*):(\\d+)->${port}/tcp$`);
    const [, bound, hostPort = ""] = published.flatMap((text) => mapping.exec(text) ?? []);
    if (bound === undefined) return { passed: false, actual: `${port}/tcp is not published` };
    const address = LOOPBACKS[bound] ?? bound;
    const script = `timeout ${CONNECT_SEC} bash --norc -c "$0" "$1" "$2" 2>/dev/null; echo $?`;
    const end = Date.now() + STARTING_MS;
    for (;;) {
      const code = await runFrom(sessions, fromHost(on), [
        "sh",
        "-c",
        script,
        CONNECT,
        address,
        hostPort,
      ]);
      if (code === undefined || COMMAND_NOT_RUN_CODES.includes(code))
        throw new ProbeError("cannot run bash on the container's host");
      if (code === "0" || Date.now() > end) {
        return {
          passed: code === "0",
          actual: `${address}:${hostPort} ${OUTCOMES[code] ?? "is silent"}`,
        };
      }
      await setTimeout(500, undefined, { signal });
    }
  },
});
