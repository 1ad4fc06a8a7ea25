import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import {
  existsSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import {
  runRecordedVerb,
  unrecordedOutputOf,
} from "../../../../../components/host/script/receipt.ts";
import { withVerbs } from "../../../../../components/host/script/verbs.ts";
import { unframed } from "../../../../../components/internal/shell/frame.ts";
import { assignments, readScript } from "../../../../../components/internal/shell/scriptText.ts";
import { eventually } from "../../../../support/assertions.ts";
import { scratchFolder } from "../../../../support/workshop.ts";
import { fakePrograms } from "../../../fakes.ts";

const CODE = `check() { [ ! -e "$AT/refused" ]; }
up() {
  echo "$TEXT" >"$AT/object"
  while [ -e "$AT/wait" ]; do sleep 0.02; done
  [ ! -e "$AT/broken" ]
  echo "made $TEXT"
}
holds() { [ -e "$AT/object" ] || drifted gone; }
down() { [ ! -e "$AT/stuck" ]; rm -f "$AT/object"; }`;

const SWEEP = new URL("../../../../../lab/operate/orphans/receipts.sh", import.meta.url);

describe("a script whose run Pulumi has not recorded", () => {
  let fakes: ReturnType<typeof fakePrograms>;
  let id: string;
  beforeEach(() => {
    fakes = fakePrograms();
    id = randomBytes(8).toString("hex");
    writeFileSync(at("script.sh"), CODE);
  });
  afterEach(() => {
    rmSync(at("stuck"), { force: true });
    verb("down");
  });

  const at = (name: string) => join(fakes.folder, name);
  const put = (name: string) => writeFileSync(at(name), "");
  const textOf = (TEXT = "one", EXPECTED = "") => {
    const variables = { AT: fakes.folder, TEXT, EXPECTED, STEP: id };
    const receipt = {
      dockernet_object: id,
      dockernet_run: `run-${TEXT}`,
      dockernet_owner: `p/${id}`,
    };
    const code = withVerbs(readScript(new URL(`file://${at("script.sh")}`)));
    return `${assignments({ ...variables, ...receipt })}\n${code}`;
  };
  const verb = (name: string, ...values: Parameters<typeof textOf>) =>
    fakes.sh(textOf(...values), { verb: name });
  const pending = (text?: string) => ({
    urn: "urn:pulumi:a::b::command:local:Command::thing",
    type: "command:local:Command",
    outputs: { stdin: textOf(text) },
  });
  const outputOf = (text?: string, folder = ".") => unrecordedOutputOf(pending(text), folder);
  const hasDrifted = (text?: string) => verb("holds", text).stderr.includes(" drifted ");

  it("keeps its object if nobody listens, and the receipt waits for the output", async () => {
    put("wait");
    const child = spawn("sh", ["-s", "--", "up"]);
    child.stdin.end(textOf());
    await eventually(() => assert.ok(existsSync(at("object"))), 5000, 10);
    child.stdout.destroy();
    child.stderr.destroy();
    const output = outputOf();
    rmSync(at("wait"));
    await once(child, "exit");
    assert.equal(unframed(await output), "made one");
    assert.equal(readFileSync(at("object"), "utf8"), "one\n");
  });

  it("loses its receipt of a cluster's object when its own stack takes the host out of the cluster", async () => {
    const ofCluster = (text: string) => text.replace("dockernet_object=", "$&cluster-");
    const script = { ...pending(), outputs: { stdin: ofCluster(textOf()) } };
    const leaving = textOf().replace("down() {", "$& dockernet_remove_cluster_receipts;");
    assert.equal(fakes.sh(script.outputs.stdin, { verb: "up" }).status, 0);
    const outputs = [];
    for (const text of [leaving.replace(`p/${id}`, "p/other"), leaving]) {
      assert.equal(fakes.sh(text, { verb: "down" }).status, 0);
      outputs.push(unframed(await unrecordedOutputOf(script, ".")));
    }
    assert.deepEqual(outputs, ["made one", undefined]);
  });

  it("has no receipt before its run, after a refusal, an undo or a down, or for other variables", async () => {
    const outputs = [await outputOf()];
    for (const obstacle of ["refused", "broken"]) {
      put(obstacle);
      assert.equal(verb("up").status, 1);
      outputs.push(await outputOf());
      rmSync(at(obstacle));
    }
    assert.equal(verb("up").status, 0);
    outputs.push(await outputOf("two"));
    await runRecordedVerb(pending(), "down", ".");
    outputs.push(await outputOf());
    assert.deepEqual(outputs, Array(5).fill(undefined));
    assert.equal(existsSync(at("object")), false);
  });

  it("keeps its finished object if the next up fails", async () => {
    verb("up");
    put("broken");
    assert.equal(verb("up").status, 1);
    assert.ok(existsSync(at("object")));
    assert.equal(unframed(await outputOf()), "made one");
  });

  it("has a receipt of its own in each working folder", () => {
    verb("up");
    const elsewhere = fakes.sh(`cd ${fakes.folder}\n${textOf("two")}`, { verb: "holds" });
    assert.deepEqual([hasDrifted("two"), elsewhere.stderr, elsewhere.status], [true, "", 0]);
  });

  it("is found in the folder of its program, and removed there", async () => {
    fakes.sh(`cd ${fakes.folder}\n${textOf()}`, { verb: "up" });
    assert.equal(await outputOf(), undefined);
    assert.equal(unframed(await outputOf("one", fakes.folder)), "made one");
    await runRecordedVerb(pending(), "down", fakes.folder);
    assert.equal(await outputOf("one", fakes.folder), undefined);
  });

  it("has a private receipt without root, which outlives a logout, and follows no link", () => {
    const shared = scratchFolder();
    const text = textOf().replace(" /run /run/lock /tmp;", ` /absent ${shared};`);
    const run = (name: string) =>
      fakes.sh(text, { verb: name, env: { XDG_RUNTIME_DIR: scratchFolder() } });
    run("up");
    const files = readdirSync(shared)
      .sort()
      .map((name) => join(shared, name));
    assert.deepEqual(
      files.map((file) => statSync(file).mode & 0o777),
      [0o600, 0o600],
    );
    assert.match(run("receipt").stdout, /^finished/);
    const result = files[1] ?? assert.fail();
    renameSync(result, at("elsewhere"));
    symlinkSync(at("elsewhere"), result);
    assert.equal(run("receipt").stdout, "none\n");
    rmSync(result);
    run("down");
    assert.deepEqual(readdirSync(shared), []);
  });

  it("has a receipt that a sweep lists under its owner, and removes only for that owner", async () => {
    const listed = () =>
      fakes
        .sh(`${readScript(SWEEP)}\nowned`)
        .stdout.split("\n")
        .filter((line) => line.endsWith(`\tp/${id}`));
    verb("up");
    const [line = ""] = listed();
    const [kind, NAME = ""] = line.split("\t");
    assert.equal(kind, "receipts");
    const sweep = (OWNER: string) =>
      fakes.sh(`${assignments({ NAME, OWNER })}\n${withVerbs(readScript(SWEEP))}`, {
        verb: "down",
      });

    assert.equal(sweep(`p/${id}x`).status, 0);
    assert.deepEqual(listed(), [line]);
    assert.equal(sweep(`p/${id}`).status, 0);
    assert.deepEqual(listed(), []);
    assert.equal(await outputOf(), undefined);
  });

  it("is undone for an unexpected output, which the error does not repeat", () => {
    const { status, stdout } = verb("up", "one", "other");
    assert.deepEqual([status, stdout, existsSync(at("object"))], [1, "", false]);
  });

  it("makes the recorded script drift after an update or a down has begun, but not after a refusal", () => {
    verb("up");
    put("refused");
    verb("update", "two");
    const seen = [hasDrifted()];
    rmSync(at("refused"));
    verb("update", "two");
    seen.push(hasDrifted());
    verb("update");
    seen.push(hasDrifted());
    put("stuck");
    verb("down");
    seen.push(hasDrifted());
    assert.deepEqual(seen, [false, true, false, true]);
  });
});
