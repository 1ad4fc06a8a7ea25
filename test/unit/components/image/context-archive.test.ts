import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { PassThrough } from "node:stream";
import { buffer } from "node:stream/consumers";
import { gunzipSync } from "node:zlib";
import { sendContext } from "../../../../components/image/service/contextArchive.js";
import { naming } from "../../../support/assertions.ts";
import { fakePrograms } from "../../fakes.ts";

describe("the archive of a trial build", () => {
  it("has the context's files as root's, with this machine's tar", async () => {
    const { folder, program } = fakePrograms();
    program("file", "");
    const sent = new PassThrough();
    const [input] = await Promise.all([buffer(sent), sendContext(folder, sent)]);
    assert.match(`${execFileSync("tar", ["-tvzf", "-"], { input })}`, / 0[/ ]+0 .*\.\/file/);
  });

  it("gives bsdtar none of GNU's options, and lets bsdtar compress nothing", async () => {
    const { folder, program, PATH } = fakePrograms();
    program("tar", 'case $* in *--owner* | *--group*) exit 1 ;; esac; echo bsdtar "$@"');
    const sent = new PassThrough();
    await sendContext(folder, sent, { PATH });
    assert.match(`${gunzipSync(await buffer(sent))}`, /-cf - --uid=0 --gid=0/);
  });

  it("reports a failure of tar, and does not finish the archive", async () => {
    const { folder, program, PATH } = fakePrograms();
    program("tar", '[ "$1" = --version ] || { echo unreadable >&2; exit 2; }');
    const sent = new PassThrough();
    await assert.rejects(sendContext(folder, sent, { PATH }), naming("unreadable"));
    assert.equal(sent.writableEnded, false);
  });
});
