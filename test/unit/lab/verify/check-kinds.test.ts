import assert from "node:assert/strict";
import { globSync } from "node:fs";
import { basename, join } from "node:path";
import { ProbeError } from "../../../../lab/hosts/probeError.ts";
import tcp from "../../../../lab/verify/checks/kinds/tcp.ts";
import { KINDS } from "../../../../lab/verify/checks/kinds.ts";
import { PROJECT } from "../../../../toolchain/environment.ts";

describe("the kinds of checks", () => {
  it("are all registered in KINDS under the name of their source file", () => {
    const files = globSync("*.ts", { cwd: join(PROJECT, "lab/verify/checks/kinds") });
    assert.deepEqual(Object.keys(KINDS).sort(), files.map((file) => basename(file, ".ts")).sort());
    for (const [name, { kind }] of Object.entries(KINDS)) assert.equal(kind, name);
  });

  it("tcp: counts a refused connection as closed, but throws if the probe fails", async () => {
    const check = {
      from: { host: "node" },
      to: { address: "192.0.2.1" },
      port: 80,
      expect: "closed",
    };
    const printing = (text: string) =>
      tcp.probe(
        check as never,
        (() => ({ outcome: async () => ({ ok: true, text }) })) as never,
        new AbortController().signal,
      );
    assert.equal((await printing("<dockernet:tcp> tcp 192.0.2.1 80 refused")).passed, true);
    for (const text of ["", "<dockernet:tcp> tcp 192.0.2.1 80 failed bash: not found"])
      await assert.rejects(printing(text), ProbeError);
  });

  it("each have `how` and `mayBe` texts that do not end with a full stop", () => {
    for (const { how, mayBe } of Object.values(KINDS)) {
      for (const text of [how, mayBe]) assert.match(text, /^\S.*[^.]$/);
    }
  });
});
