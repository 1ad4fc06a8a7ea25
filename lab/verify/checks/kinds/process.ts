import { ProbeError } from "../../../hosts/probeError.ts";
import { checkKind } from "../kind.ts";

/**
 * Shell code that prints the arguments of a running program, one per line. Exit code 1 of pidof(8)
 * means that the program is not running; any other failure of pidof is an error.
 */
const ARGUMENTS = `pids=$(pidof "$0") || [ $? = 1 ] || exit
for pid in $pids; do tr "\\0" "\\n" <"/proc/$pid/cmdline"; echo; done`;

export default checkKind("process", {
  how: "the arguments of the running program are read from /proc and compared with the tutorial's",
  mayBe: "a member that is stopped, or was started by hand",
  async probe({ on, program, expect }, sessions) {
    const output = await sessions(on).runOrUndefined(["sh", "-c", ARGUMENTS, program]);
    if (output === undefined) throw new ProbeError(`the processes of ${on} cannot be listed`);
    const words = output.split("\n");
    if (words.length <= 1) return { passed: false, actual: `${program} is not running on ${on}` };
    // Accept both `--flag=value` and `--flag value`, by also joining each argument with the next.
    const given = new Set([...words, ...words.map((word, i) => `${word}=${words[i + 1] ?? ""}`)]);
    const missing = expect.filter((argument) => !given.has(argument));
    const actual =
      missing.length === 0
        ? `${program} runs with these arguments`
        : `missing ${missing.join(" ")}`;
    return { passed: missing.length === 0, actual };
  },
});
