import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readScript } from "../../../../components/internal/shell/scriptText.ts";
import { fakePrograms } from "../../fakes.ts";

const SCRIPT = new URL("../../../../components/etcd/scripts/etcdctl.sh", import.meta.url);
const REFUSED = "error #0: remote error: tls: bad certificate";
const RESET =
  "error #0: write tcp 127.0.0.1:50712->127.0.0.1:2379: write: connection reset by peer";
const DOWN = "error #0: dial tcp 127.0.0.1:2379: connect: connection refused";

describe("diagnosing an etcd member that does not respond over TLS", () => {
  const { folder, program, sh } = fakePrograms();

  /**
   * Runs print_tls_problem with a fake etcdctl that fails with the next of `texts` on each call. Returns
   * the function's output and the number of etcdctl calls.
   */
  const diagnose = (...texts: string[]) => {
    const lines = texts.map((text, index) => `${index}) echo '${text}' ;;`).join("\n");
    program(
      "etcdctl",
      `n=$(cat ${folder}/n)\necho $((n + 1)) >${folder}/n\ncase $n in\n${lines}\nesac\nexit 1`,
    );
    writeFileSync(join(folder, "n"), "0\n");
    const { status, stdout } = sh(
      `${readScript(SCRIPT)}\nprint_tls_problem etcdctl https://127.0.0.1:2379`,
    );
    assert.equal(status, 0);
    return { said: stdout, calls: Number(readFileSync(join(folder, "n"), "utf8")) };
  };

  for (const [what, texts, said] of [
    ["reports a rejected certificate from etcdctl's error", [REFUSED], /refuses the certificate/],
    [
      "retries after connection resets, and then reports the rejected certificate",
      [RESET, RESET, REFUSED],
      /refuses the certificate/,
    ],
    ["reports no TLS problem if the connection is refused", [DOWN], /^$/],
    ["reports nothing after five connection resets", Array(5).fill(RESET), /^$/],
  ] as const) {
    it(what, () => {
      const found = diagnose(...texts);
      assert.match(found.said, said);
      assert.equal(found.calls, texts.length);
    });
  }
});
