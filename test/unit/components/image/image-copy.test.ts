import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { readScript } from "../../../../components/internal/shell/scriptText.ts";
import { run } from "../../../../components/internal/util/run.ts";
import { scratchFolder } from "../../../support/workshop.ts";

const SCRIPT = new URL("../../../../components/image/copy/send.sh", import.meta.url);
/**
 * A fake `docker` that plays both the source engine and the target engine behind ssh. Each image is
 * a file in $STORE, and `docker load` prints $LOADS.
 */
const DOCKER = `#!/bin/sh
echo "$1" >>"$JOURNAL"
case $1 in
image) cat "$STORE/$5" ;;
save) tar -cf - -C "$ARCHIVE" manifest.json ;;
load)
  cat >/dev/null
  echo "sha256:$LOADED" >"$STORE/sha256:$LOADED"
  echo "sha256:$LOADED" >"$STORE/dockernet:tiny"
  printf "$LOADS\\n" ;;
esac
`;
const SSH = '#!/bin/sh\nfor command; do :; done\nexec sh -c "$command"\n';
const [manifest = "", config = "", other = "", loaded = ""] = ["a", "b", "c", "d"].map((digit) =>
  digit.repeat(64),
);

describe("copying an image to another engine", () => {
  let scratch: string;
  beforeEach(() => {
    scratch = scratchFolder();
    for (const each of ["bin", "store", "archive"]) mkdirSync(join(scratch, each));
    for (const [name, text] of Object.entries({ docker: DOCKER, ssh: SSH }))
      writeFileSync(join(scratch, "bin", name), text, { mode: 0o755 });
    writeFileSync(join(scratch, "journal"), "");
    archive([{ Config: `blobs/sha256/${config}`, RepoTags: ["dockernet:tiny"] }]);
  });

  const archive = (images: readonly object[]) =>
    writeFileSync(join(scratch, "archive", "manifest.json"), JSON.stringify(images));
  const there = (digest: string) =>
    writeFileSync(join(scratch, "store", `sha256:${digest}`), `sha256:${digest}\n`);
  const send = (loads = `Loaded image ID: sha256:${loaded}`) =>
    run("sh", ["-euc", `${readScript(SCRIPT)}\nup`], {
      env: {
        PATH: [join(scratch, "bin"), process.env.PATH].join(delimiter),
        JOURNAL: join(scratch, "journal"),
        STORE: join(scratch, "store"),
        ARCHIVE: join(scratch, "archive"),
        LOADED: loaded,
        LOADS: loads,
        IMAGE: `sha256:${manifest}`,
        NAME: "docker-node1",
        DESTINATION: "root@192.0.2.1",
        SSH_PORT: "22",
        SSH_OPTIONS: "-T",
      },
    });
  const loads = () => readFileSync(join(scratch, "journal"), "utf8").match(/^load$/gm)?.length ?? 0;

  it("sends nothing if the target already has the image under the same id", async () => {
    there(manifest);
    assert.equal(await send(), `sha256:${manifest}`);
    assert.equal(loads(), 0);
  });

  for (const [what, name] of [
    ["its config, in the archive format before Docker 25", `${config}.json`],
    ["its config, in the OCI archive format", `blobs/sha256/${config}`],
  ] as const) {
    it(`sends nothing if the target has the image under the digest of ${what}`, async () => {
      archive([{ Config: `blobs/sha256/${other}` }, { Config: name }]);
      there(config);
      assert.equal(await send(), `sha256:${config}`);
      assert.equal(loads(), 0);
    });
  }

  for (const said of [`Loaded image ID: sha256:${loaded}`, "Loaded image: dockernet:tiny"]) {
    it(`returns the target's image id when docker load prints: ${said.slice(0, 28)}`, async () => {
      assert.equal(await send(said), `sha256:${loaded}`);
      assert.equal(loads(), 1);
    });
  }

  it("fails with the target engine's message if the image was not loaded", async () => {
    const reason = /docker-node1: .* sha256:a+: no space left on device/;
    await assert.rejects(send("no space left on device"), ({ stderr }: { stderr: string }) =>
      reason.test(stderr),
    );
  });
});
