import { poll } from "../../../../components/internal/index.ts";
import { STARTING_MS } from "../../../../components/reachability/index.ts";
import { fromHost } from "../../../../stacks/checks/fields.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { COMMAND_NOT_RUN_CODES, runFrom } from "../from.ts";
import { checkKind } from "../kind.ts";
import { publishedPortOf } from "../publishedPort.ts";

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

export default checkKind("answers", {
  how:
    "the container's host connects to the published port: " +
    "the service must send something, or keep the connection open",
  mayBe: "a service that is stopped, listens on another port, or listens only on its own loopback",
  isSlow: () => true,
  async probe({ container, on, port }, sessions, signal) {
    const outside = await publishedPortOf(sessions(on), container, port);
    if (!outside) return { passed: false, actual: `${port}/tcp is not published` };
    const { address, hostPort } = outside;
    const script = `timeout ${CONNECT_SEC} bash --norc -c "$0" "$1" "$2" 2>/dev/null; echo $?`;
    const command = ["sh", "-c", script, CONNECT, address, hostPort];
    const connect = async (): Promise<string> => {
      const code = await runFrom(sessions, fromHost(on), command);
      if (code === undefined || COMMAND_NOT_RUN_CODES.includes(code))
        throw new ProbeError("cannot run bash on the container's host");
      return code;
    };
    const end = Date.now() + STARTING_MS;
    const code = await poll(connect, { until: (code) => code === "0", end, pauseMs: 500, signal });
    const outcome = OUTCOMES[code] ?? "is silent";
    return { passed: code === "0", actual: `${address}:${hostPort} ${outcome}` };
  },
});
