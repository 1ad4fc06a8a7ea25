import assert from "node:assert/strict";
import { globSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { PROJECT } from "../../toolchain/environment.ts";
import { FILES_OF, TIERS } from "../runner/tiers.ts";

const IMPORTED = /\b(?:from|import)\s*\(?\s*"(\.[^"]+)"/g;

/**
 * Files of the project that a source file imports; `loaded` leaves out those of which it imports
 * only types.
 */
function importsOf(file: string, loaded = false): string[] {
  if (!/\.c?(ts|js)$/.test(file)) return [];
  const source = readFileSync(join(PROJECT, file), "utf8");
  const text = loaded ? source.replace(/^(import|export) type [^;]*;/gm, "") : source;
  return [...text.matchAll(IMPORTED)].map(([, name = ""]) => join(dirname(file), name));
}

/** The folders of lab/, lowest first. Each may import only from those before it. */
const LAYERS = ["hosts", "network", "verify", "operate", "teach", "commands"];
/** Files of a verb that import from another verb's folder, and why. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  "lab/commands/capture/command.ts": "takes the names that explain takes",
  "lab/commands/restore/command.ts": "ends with a recovery",
};

const FOLDERS = [
  "components",
  "stacks",
  "lab",
  "toolchain",
  "offline",
  "test",
  "docgen",
  "bench",
  "examples",
];
const files = [
  "index.ts",
  ...FOLDERS.flatMap((folder) =>
    readdirSync(join(PROJECT, folder), { recursive: true, encoding: "utf8" }).map((file) =>
      join(folder, file),
    ),
  ),
].filter((file) => /\.c?(ts|js)$/.test(file));

type Import = readonly [file: string, imported: string];
const imports = files.flatMap((file) =>
  importsOf(file).map((imported): Import => [file, imported]),
);

/**
 * The folder of lab/ that a file is in, for a verb's with `commands/`; undefined for other files.
 */
const folderOf = (file: string): string | undefined =>
  /^lab\/(commands\/[^/]+|[^/]+)\//.exec(file)?.[1];
const isVerb = (folder = ""): boolean =>
  folder.startsWith("commands/") && folder !== "commands/terminal";
const layerOf = (file: string): number =>
  LAYERS.findIndex((layer) => file.startsWith(`lab/${layer}/`));
const inFolder = (folder: string) => files.filter((file) => file.startsWith(folder));
const textOf = (file: string) => readFileSync(join(PROJECT, file), "utf8");

/** These files, and all that they import directly or not, types included. */
function reachedFrom(roots: readonly string[]): string[] {
  const reached = new Set(roots);
  for (const file of reached) for (const imported of importsOf(file)) reached.add(imported);
  return [...reached];
}

/** Whether a file loads one of Pulumi's packages, and not only its types. */
const loadsPulumi = (file: string): boolean =>
  /^import (?!type )[^;]*"@pulumi\//m.test(textOf(file));

const told = (found: readonly Import[]) =>
  found.map(([file, imported]) => `${file} imports ${imported}`);

describe("the layout of the sources", () => {
  it("has imports that can be parsed", () => {
    assert.ok(imports.length > 500);
    const importable = [...files, "package.json"];
    assert.deepEqual(told(imports.filter(([, imported]) => !importable.includes(imported))), []);
  });

  it("lists every folder of lab/", () => {
    const folders = new Set(files.flatMap((file) => /^lab\/([^/]+)\//.exec(file)?.[1] ?? []));
    assert.deepEqual([...folders].sort(), LAYERS.toSorted());
  });

  it("lets no folder of lab/ import from a higher folder, or from an entry file", () => {
    const inLab = imports.filter(
      ([file, imported]) => layerOf(file) >= 0 && imported.startsWith("lab/"),
    );
    const upward = inLab.filter(
      ([file, imported]) => layerOf(imported) < 0 || layerOf(imported) > layerOf(file),
    );
    assert.deepEqual(told(upward), []);
  });

  it("keeps labs, settings and the toolchain out of lab/network, also by way of other files", () => {
    const reached = reachedFrom(inFolder("lab/network/"));
    assert.deepEqual(
      reached.filter((file) => !/^(lab\/(network|hosts)|components)\//.test(file)),
      [],
    );
  });

  it("keeps labs, settings and the state out of the package's command", () => {
    const reached = reachedFrom(["lab/standalone.ts"]);
    assert.deepEqual(
      reached.filter((file) => /^(stacks|lab\/(verify|operate|teach))\//.test(file)),
      [],
    );
  });

  it("has no Pulumi in components/lib/util, and no loose file beside it but the one that a lesson imports", () => {
    assert.deepEqual(reachedFrom(inFolder("components/lib/util/")).filter(loadsPulumi), []);
    assert.deepEqual(readdirSync(join(PROJECT, "components/lib")).sort(), [
      "cidr.ts",
      "pulumi",
      "util",
    ]);
  });

  it("names the release that needs each file of compat/", () => {
    const compat = files.filter((file) => /^(components|stacks)\/compat\//.test(file));
    assert.notEqual(compat.length, 0);
    assert.deepEqual(
      compat.filter((file) => !/^\/\/ Needed by: .*\d\.\d\.\d/m.test(textOf(file))),
      [],
    );
  });

  it("lets no verb import from another one's folder without a reason", () => {
    const across = imports.filter(([file, imported]) => {
      const [from, to] = [folderOf(file), folderOf(imported)];
      return isVerb(from) && isVerb(to) && from !== to;
    });
    assert.deepEqual(told(across.filter(([file]) => !(file in EXCEPTIONS))), []);
    const used = new Set(across.map(([file]) => file));
    assert.deepEqual(
      Object.keys(EXCEPTIONS).filter((file) => !used.has(file)),
      [],
    );
  });

  it("lets components import from neither stacks nor lab, and stacks not from lab", () => {
    const wrong = (from: string, to: RegExp) =>
      told(imports.filter(([file, imported]) => file.startsWith(from) && to.test(imported)));
    assert.deepEqual(wrong("components/", /^(stacks|lab|test)\//), []);
    assert.deepEqual(wrong("stacks/", /^(lab|test)\//), []);
    assert.deepEqual(wrong("toolchain/", /^(lab|test)\//), []);
    assert.deepEqual(wrong("lab/", /^test\//), []);
  });

  it("has verbs that only the lab command imports, and their tests", () => {
    const outside = imports.filter(
      ([file, imported]) => isVerb(folderOf(imported)) && !isVerb(folderOf(file)),
    );
    assert.deepEqual(
      told(
        outside.filter(
          ([file]) =>
            !["lab/lab.ts", "lab/standalone.ts"].includes(file) && !file.startsWith("test/"),
        ),
      ),
      [],
    );
  });

  it("has no cycles of files that load each other, and in the product none of types either", () => {
    const done = new Set<string>();
    const circles: string[] = [];
    const walk = (file: string, trail: readonly string[]): void => {
      if (trail.includes(file))
        circles.push([...trail.slice(trail.indexOf(file)), file].join(" -> "));
      if (trail.includes(file) || done.has(file)) return;
      for (const imported of importsOf(file, !/^(components|stacks|lab)\//.test(file)))
        walk(imported, [...trail, file]);
      done.add(file);
    };
    for (const file of files) walk(file, []);
    assert.deepEqual(circles, []);
  });

  it("has every test file in a stage, and in the tier of a release", () => {
    const found = (patterns: readonly string[]) => globSync(patterns, { cwd: PROJECT }).sort();
    const all = found(["test/**/*.test.ts"]);
    assert.deepEqual(found(Object.values(FILES_OF).flat()), all);
    assert.deepEqual(found(TIERS.release.flatMap((stage) => FILES_OF[stage] ?? stage)), all);
  });
});
