import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { Readable } from "node:stream";
import { buffer } from "node:stream/consumers";
import { TimeoutError } from "../../../../components/internal/util/run.ts";
import { type ScriptOutput, type Streaming, streamScript } from "../../../../lab/hosts/stream.ts";

/** A login shell that greets, and says goodbye. */
const NOISY = {
  interpreter: ["sh", "-c", 'printf hello; sh -c "$0"; code=$?; echo bye; exit $code'],
};

const stream = <T>(
  script: string,
  read: (output: ScriptOutput) => Promise<T>,
  more: Partial<Streaming> = {},
) =>
  streamScript(
    async () => ({ shell: NOISY, removeKeys() {} }),
    script,
    { timeoutMs: 10_000, ...more },
    read,
  );

describe("a script whose input and output are streams", () => {
  it("gets binary input, and gives lines and bytes without the text of the login shell", async () => {
    const data = randomBytes(300_000);
    const read = async (output: ScriptOutput) => [
      await output.line(),
      await buffer(output.bytes(data.length)),
    ];
    const input = Readable.from([data]);
    assert.deepEqual(await stream("echo first; cat", read, { input }), ["first", data]);
  });

  for (const [what, script, expected] of [
    ["fails before its output", "echo why >&2; exit 3", { code: 3, stderr: "why\n" }],
    ["fails after its output", "echo one; echo why >&2; exit 3", { code: 3, stderr: "why\n" }],
    ["prints too little", ":", { code: 0 }],
  ] as const)
    it(`is an error if it ${what}`, () => {
      const input = Readable.from([Buffer.alloc(1e6)]);
      const read = async (output: ScriptOutput) => {
        while ((await output.line()) !== "one");
      };
      return assert.rejects(stream(script, read, { input }), expected);
    });

  it("fails with the error of its input, although the script succeeds", () => {
    const failure = new Error("EIO");
    async function* input() {
      yield Buffer.from("half\n");
      throw failure;
    }
    return assert.rejects(
      stream("cat", (output) => output.line(), { input: input() }),
      failure,
    );
  });

  it("ends with its reader's error, its time limit or its signal", async () => {
    const failure = new Error("enough");
    const waits = (output: ScriptOutput) => output.line();
    await assert.rejects(
      stream("yes", () => Promise.reject(failure)),
      failure,
    );
    await assert.rejects(stream("sleep 1", waits, { timeoutMs: 50 }), TimeoutError);
    await assert.rejects(stream("sleep 1", waits, { signal: AbortSignal.timeout(50) }), {
      name: "TimeoutError",
    });
  });
});
