import { etcdArguments } from "../../../hosts/etcd.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { checkKind } from "../kind.ts";

export default checkKind("process", {
  how: "the arguments of the running program are read from /proc and compared with the tutorial's",
  mayBe: "a member that is stopped, or was started by hand",
  async probe({ on, member = on, program, expect }, sessions) {
    const words = await etcdArguments({ name: member, session: sessions(on) });
    if (!words) throw new ProbeError(`the processes of ${on} cannot be listed`);
    if (words.length === 0) return { passed: false, actual: `${program} is not running on ${on}` };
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
