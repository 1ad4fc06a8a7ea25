import { ProbeError } from "../../../hosts/probeError.ts";
import { checkKind } from "../kind.ts";

/**
 * Prints a program's arguments, one per line. Only exit code 1 of pidof(8) means that it is not
 * running.
 */
const ARGUMENTS = `pids=$(pidof "$0") || [ $? = 1 ] || exit
for pid in $pids; do tr "\\0" "\\n" <"/proc/$pid/cmdline"; echo; done`;

export default checkKind("process", {
  how: "the arguments of the running program are read from /proc and compared with the tutorial's",
  mayBe: "a member that is stopped, or was started by hand",
  async probe({ on, program, expect }, sessions) {
    const said = await sessions(on).runOrUndefined(["sh", "-c", ARGUMENTS, program]);
    if (said === undefined) throw new ProbeError(`the processes of ${on} cannot be listed`);
    const words = said.split("\n");
    if (words.length <= 1) return { passed: false, actual: `${program} is not running on ${on}` };
    // A flag and its value may be one word or two.
    const given = new Set([...words, ...words.map((word, i) => `${word}=${words[i + 1] ?? ""}`)]);
    const missing = expect.filter((argument) => !given.has(argument));
    const actual =
      missing.length === 0 ? `${program} runs with them` : `missing ${missing.join(" ")}`;
    return { passed: missing.length === 0, actual };
  },
});
