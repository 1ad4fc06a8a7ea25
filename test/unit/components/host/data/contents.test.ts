import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { assignments, readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { writeFiles } from "../../../../support/compose/projects.ts";
import { scratchFolder } from "../../../../support/workshop.ts";

const SCRIPT = readScript(
  new URL("../../../../../components/host/data/contents.sh", import.meta.url),
);
const DOCKER = `docker() {
  case $2 in
  ls) [ -z "\${IS_DOWN-}" ] && printf '%s\\n' rows full ;;
  inspect) echo "monday $MOUNTPOINT" ;;
  df) printf '%s\\n' "rows 0B" "full 1kB" ;;
  esac
}`;

describe("a look into a store", () => {
  const home = scratchFolder();
  const look = (variables: Record<string, string>) => {
    const given = { KIND: "folder", ACCESS: "ssh", MEASURES: "yes", HOME: home, ...variables };
    const input = `${assignments(given)}\n${DOCKER}\n${SCRIPT}`;
    return String(execFileSync("sh", { input })).trim().replaceAll("\n", ", ");
  };
  before(() => {
    const digest = createHash("sha256").update("ours").digest("hex");
    mkdirSync(join(home, "empty/below"), { recursive: true });
    writeFiles(home, {
      ".local/share/dockernet/compose/shop/manifest": `${digest} copied/a b\n${digest} edited/a b\n`,
      "copied/a b": "ours",
      "edited/a b": "theirs",
      "disk/lost+found/inode": "",
      "touched/.hidden": "",
    });
  });

  for (const [folder, expected] of [
    ["absent", "kind missing"],
    ["empty", "kind empty"],
    ["disk", "kind empty"],
    ["copied", "kind empty"],
    ["edited", "kind data, entry a b"],
    ["edited/a b", "kind data"],
    ["touched", "kind data, entry .hidden"],
  ] as const) {
    it(`finds "${expected}" for the path ${folder}`, () =>
      assert.equal(look({ NAME: join(home, folder) }), expected));
  }

  const hidden = join(home, "absent");
  for (const [what, variables, expected] of [
    ["that is not listed", { NAME: "row", MOUNTPOINT: "" }, "kind missing"],
    [
      "whose subpath is empty",
      { NAME: "full/empty", MOUNTPOINT: home },
      "created monday, kind empty",
    ],
    [
      "whose subpath has a file",
      { NAME: "full/touched", MOUNTPOINT: home },
      "created monday, kind data, entry .hidden",
    ],
    [
      "whose subpath is missing",
      { NAME: "full/absent", MOUNTPOINT: home },
      "created monday, kind empty",
    ],
    [
      "whose subpath cannot be reached",
      { NAME: "full/touched/.hidden/below", MOUNTPOINT: home },
      "created monday, kind unseen",
    ],
    ["on a network share", { NAME: "rows", MOUNTPOINT: "" }, "created monday, kind data"],
    [
      "with a readable empty folder",
      { NAME: "full", MOUNTPOINT: join(home, "empty") },
      "created monday, kind empty",
    ],
    [
      "that only the engine can measure as empty",
      { NAME: "rows", MOUNTPOINT: hidden },
      "created monday, kind empty",
    ],
    [
      "that only the engine can measure as full",
      { NAME: "full", MOUNTPOINT: hidden },
      "created monday, kind data",
    ],
    [
      "that a quick look cannot read",
      { NAME: "rows", MOUNTPOINT: hidden, MEASURES: "no" },
      "created monday, kind unseen",
    ],
  ] as const) {
    it(`finds "${expected}" for a volume ${what}`, () =>
      assert.equal(look({ KIND: "volume", ...variables }), expected));
  }

  it("fails if the engine does not answer", () => {
    assert.throws(() => look({ KIND: "volume", NAME: "rows", IS_DOWN: "yes" }));
  });
});
