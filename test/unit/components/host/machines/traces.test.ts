import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { showsTrace } from "../../../../../components/host/machines/traces.ts";
import { readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { run } from "../../../../../components/internal/util/run.ts";
import { scratchFolder } from "../../../../support/workshop.ts";

const SCRIPT = readScript(
  new URL("../../../../../components/host/machines/traces.sh", import.meta.url),
);

async function verdictAfter(makeToken: (path: string) => void) {
  const root = scratchFolder();
  mkdirSync(join(root, "dockernet-etcd-a"));
  makeToken(join(root, "dockernet-etcd-a", "token"));
  const script = `docker() { :; }\n${SCRIPT.replaceAll("/var/lib", root)}`;
  return showsTrace(await run("sh", ["-euc", script]), ["ours"]);
}

describe("the token of an etcd member, as a trace of the stack", () => {
  it("identifies the machine if the token matches", async () => {
    assert.equal(await verdictAfter((path) => writeFileSync(path, "ours\n")), true);
  });

  it("shows another machine if the token differs or is missing", async () => {
    assert.equal(await verdictAfter((path) => writeFileSync(path, "theirs\n")), false);
    assert.equal(await verdictAfter(() => {}), false);
  });

  it("proves nothing if the token cannot be read", async () => {
    assert.ok((await verdictAfter(mkdirSync)) instanceof Error);
  });
});
