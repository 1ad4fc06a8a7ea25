import assert from "node:assert/strict";
import { globSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { PROJECT } from "../../toolchain/environment.ts";
import { STAGE_FILE_PATTERNS, TIERS } from "../runner/tiers.ts";

const IMPORTED = /\b(?:from|import)\s*\(?\s*"(\.[^"]+)"/g;

/**
 * Returns the project files that a source file imports. If `loaded` is true, type-only imports are
 * left out.
 */
function importsOf(file: string, loaded = false): string[] {
  if (!/\.c?(ts|js)$/.test(file)) return [];
  const source = readFileSync(join(PROJECT, file), "utf8");
  const text = loaded ? source.replace(/^(import|export) type [^;]*;/gm, "") : source;
  return [...text.matchAll(IMPORTED)].map(([, name = ""]) => join(dirname(file), name));
}

/** The folders of lab/, lowest layer first. A folder may import only from earlier folders. */
const LAYERS = ["hosts", "network", "etcd", "recovery", "verify", "operate", "teach", "commands"];
/** A row of the map of components/ in CONTRIBUTING.md, which is the only list of those layers. */
const MAP_ROW = /^\| (\d+) \| ([^|]+) \|/gm;
/** Matches a path that a script includes, or that a module reads at run time. */
const INCLUDED = /^\. (\.\S+)$|new URL\(\s*"(\.\.\/[^"]+)"/gm;
/** The subcommand files that may import from another subcommand's folder, each with its reason. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  "lab/commands/capture/command.ts": "takes the names that explain takes",
  "lab/commands/restore/command.ts": "ends with a recovery",
};

const FOLDERS = ["components", "stacks", "lab", "toolchain", "test", "docgen", "bench", "examples"];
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
 * Returns the folder of lab/ that contains a file, such as `hosts` or `commands/verify`. Returns
 * undefined for a file that is in no folder of lab/.
 */
const folderOf = (file: string): string | undefined =>
  /^lab\/(commands\/[^/]+|[^/]+)\//.exec(file)?.[1];
const isVerb = (folder = ""): boolean =>
  folder.startsWith("commands/") && folder !== "commands/terminal";
const layerOf = (file: string): number =>
  LAYERS.findIndex((layer) => file.startsWith(`lab/${layer}/`));
const inFolder = (folder: string) => files.filter((file) => file.startsWith(folder));
const textOf = (file: string) => readFileSync(join(PROJECT, file), "utf8");

/** Returns the `roots` and every file that they import, directly or indirectly. */
function reachedFrom(roots: readonly string[], loaded = false): string[] {
  const reached = new Set(roots);
  for (const file of reached) for (const imported of importsOf(file, loaded)) reached.add(imported);
  return [...reached];
}

/** Returns true if a file imports a Pulumi package at run time, not just the package's types. */
const loadsPulumi = (file: string): boolean =>
  /^import (?!type )[^;]*"@pulumi\/\w+"/m.test(textOf(file));

const formatImports = (found: readonly Import[]) =>
  found.map(([file, imported]) => `${file} imports ${imported}`);

/** Returns each trail that leads back to its beginning. */
function cyclesAmong(nodes: readonly string[], next: (node: string) => string[]): string[] {
  const done = new Set<string>();
  const cycles: string[] = [];
  const walk = (node: string, trail: readonly string[]): void => {
    if (trail.includes(node)) cycles.push([...trail.slice(trail.indexOf(node)), node].join(" -> "));
    if (trail.includes(node) || done.has(node)) return;
    for (const following of next(node)) walk(following, [...trail, node]);
    done.add(node);
  };
  for (const node of nodes) walk(node, []);
  return cycles;
}

describe("the map of components/", () => {
  const parts = [...textOf("CONTRIBUTING.md").matchAll(MAP_ROW)].flatMap(([, layer, names]) =>
    [...(names ?? "").matchAll(/`([^`]+)`/g)].map(([, name = ""]) => ({
      name,
      layer: Number(layer),
    })),
  );
  /** Returns the folder of components/ that contains a file, or else the file's own name. */
  const partOf = (file: string) => /^components\/([^/]+\/?)/.exec(file)?.[1] ?? file;
  const layerOfPart = (file: string) => parts.find(({ name }) => name === partOf(file))?.layer ?? 0;
  const sources = globSync("components/**/*.{ts,js,sh}", { cwd: PROJECT });
  const uses = sources.flatMap((file) => {
    const included = [...textOf(file).matchAll(INCLUDED)].map(([, script, read]) =>
      join(dirname(file), script ?? read ?? ""),
    );
    return [...importsOf(file), ...included]
      .filter((used) => used.startsWith("components/"))
      .map((used): Import => [file, used]);
  });

  it("names every folder and source file exactly once", () => {
    const names = parts.map(({ name }) => name);
    assert.deepEqual(names.toSorted(), [...new Set(sources.map(partOf))].sort());
  });

  it("has at most 16 entries, and a README in each subject", () => {
    assert.ok(readdirSync(join(PROJECT, "components")).length <= 16);
    const introduced = globSync("components/*/README.md", { cwd: PROJECT }).map(partOf);
    const subjects = parts.filter(({ name }) => name.endsWith("/") && name !== "provider/");
    assert.deepEqual(introduced.sort(), subjects.map(({ name }) => name).sort());
  });

  it("has every class of the package at the top of its subject", () => {
    const exports = textOf("components/index.ts").matchAll(/export \{[^}]*\} from "([^"]+)"/g);
    const nested = [...exports].filter(([, file = ""]) => !/^\.\/\w+\/\w+\.ts$/.test(file));
    assert.deepEqual(nested, []);
  });

  it("lets a part use only lower layers, in TypeScript or in shell", () => {
    const across = uses.filter(([file, used]) => partOf(used) !== partOf(file));
    assert.ok(across.some(([file]) => file.endsWith(".sh")));
    const upward = across.filter(([file, used]) => layerOfPart(used) >= layerOfPart(file));
    assert.deepEqual(formatImports(upward), []);
  });

  it("lets the labs import only the entry files", () => {
    const ofLabs = imports.filter(
      ([file, imported]) =>
        /^(lab\/|stacks\/|index\.ts)/.test(file) && imported.startsWith("components/"),
    );
    const ENTRY = /^components\/((\w+\/)?index|forLabs)\.ts$/;
    assert.deepEqual(formatImports(ofLabs.filter(([, imported]) => !ENTRY.test(imported))), []);
  });

  it("loads no Pulumi through a subject's entry file, which only the labs import", () => {
    const entries = globSync("components/*/index.ts", { cwd: PROJECT });
    assert.notEqual(entries.length, 0);
    assert.deepEqual(reachedFrom(entries, true).filter(loadsPulumi), []);
    assert.deepEqual(formatImports(uses.filter(([, used]) => entries.includes(used))), []);
  });

  it("reads stored scripts and their variables only in internal/state/", () => {
    const outside = files.filter(
      (file) =>
        /^(components|lab|stacks)\//.test(file) && !file.startsWith("components/internal/state/"),
    );
    const STORED =
      /\b(outputs|inputs|last\w*)\)?\??\.stdin\b|\{[^}]*\bstdin\b[^}]*\} = \w*\.?(outputs|inputs)\b|state\/variables\.ts/;
    assert.deepEqual(
      outside.filter((file) => STORED.test(textOf(file))),
      [],
    );
  });

  it("names releases only where old shapes are converted, and enters a compat/ through one file", () => {
    const CONVERTING = /\/compat\/|^components\/internal\/|^components\/compose\/plan\/record\.ts/;
    const namesRelease = (file: string) =>
      /(?<![\d.])(0\.1|1\.[0-5])\.0(?!\.?\d)/.test(textOf(file));
    const others = inFolder("components/").filter((file) => !CONVERTING.test(file));
    assert.deepEqual(others.filter(namesRelease), []);
    const entered = uses.filter(
      ([file, used]) => used.includes("/compat/") && dirname(file) !== dirname(used),
    );
    const entries = [...new Set(entered.map(([, used]) => used))];
    assert.deepEqual(entries.map(dirname), [...new Set(entries.map(dirname))]);
  });

  it("lets no subfolders of host/ or internal/ use each other in a cycle", () => {
    const subfolderOf = (file: string) => /^components\/((host|internal)\/\w+)\//.exec(file)?.[1];
    const usedBy = (folder: string) =>
      uses
        .filter(([file, used]) => subfolderOf(file) === folder && subfolderOf(used) !== folder)
        .flatMap(([, used]) => subfolderOf(used) ?? []);
    const folders = new Set(sources.flatMap((file) => subfolderOf(file) ?? []));
    assert.deepEqual(cyclesAmong([...folders], usedBy), []);
  });
});

describe("the layout of the sources", () => {
  it("has only relative imports that resolve to known files", () => {
    assert.ok(imports.length > 500);
    const importable = [...files, "package.json"];
    assert.deepEqual(
      formatImports(imports.filter(([, imported]) => !importable.includes(imported))),
      [],
    );
  });

  it("assigns every folder of lab/ to a layer", () => {
    const folders = new Set(files.flatMap((file) => /^lab\/([^/]+)\//.exec(file)?.[1] ?? []));
    assert.deepEqual([...folders].sort(), LAYERS.toSorted());
  });

  it("lets no folder of lab/ import from a higher layer, or from a file directly in lab/", () => {
    const inLab = imports.filter(
      ([file, imported]) => layerOf(file) >= 0 && imported.startsWith("lab/"),
    );
    const upward = inLab.filter(
      ([file, imported]) => layerOf(imported) < 0 || layerOf(imported) > layerOf(file),
    );
    assert.deepEqual(formatImports(upward), []);
  });

  it("lets lab/network import only from lab/hosts and components, even indirectly", () => {
    const reached = reachedFrom(inFolder("lab/network/"));
    assert.deepEqual(
      reached.filter((file) => !/^(lab\/(network|hosts)|components)\//.test(file)),
      [],
    );
  });

  it("keeps stacks/, toolchain/ and lab/{verify,operate,teach} out of the npm package's command", () => {
    const reached = reachedFrom(["lab/standalone.ts"]);
    assert.deepEqual(
      reached.filter((file) => /^(stacks|toolchain|lab\/(verify|operate|teach))\//.test(file)),
      [],
    );
  });

  it("lets the package's components suggest npx lab and npx pulumi only through commandLines.ts", () => {
    const sources = reachedFrom(["components/index.ts"]);
    const scripts = [...new Set(sources.map(dirname))].flatMap((folder) =>
      globSync(`${folder}/*.sh`, { cwd: PROJECT }),
    );
    const suggests = (file: string) => /^(?! *(\*|\/\/|#)).*npx (lab|pulumi)/m.test(textOf(file));
    assert.deepEqual([...sources, ...scripts].filter(suggests), [
      "components/internal/pulumi/commandLines.ts",
    ]);
  });

  it("sends the messages of a program only through internal/pulumi/log.ts", () => {
    const program = files.filter((file) => /^(components\/|stacks\/|index\.ts)/.test(file));
    const logs = (file: string) => /\blog(\.(info|warn|error)\b|\[level\])/.test(textOf(file));
    assert.deepEqual(program.filter(logs), ["components/internal/pulumi/log.ts"]);
  });

  it("keeps Pulumi out of components/internal/util", () => {
    assert.deepEqual(reachedFrom(inFolder("components/internal/util/")).filter(loadsPulumi), []);
  });

  it("has a `Needed by:` comment with a release number in every file of compat/", () => {
    const compat = files.filter((file) => /^(components|stacks)\/(.*\/)?compat\//.test(file));
    assert.notEqual(compat.length, 0);
    assert.deepEqual(
      compat.filter((file) => !/^\/\/ Needed by: .*\d\.\d\.\d/m.test(textOf(file))),
      [],
    );
  });

  it("lets no subcommand import from another subcommand, except as listed in EXCEPTIONS", () => {
    const across = imports.filter(([file, imported]) => {
      const from = folderOf(file);
      const to = folderOf(imported);
      return isVerb(from) && isVerb(to) && from !== to;
    });
    assert.deepEqual(formatImports(across.filter(([file]) => !(file in EXCEPTIONS))), []);
    const used = new Set(across.map(([file]) => file));
    assert.deepEqual(
      Object.keys(EXCEPTIONS).filter((file) => !used.has(file)),
      [],
    );
  });

  it("lets folders import each other in one direction", () => {
    const wrong = (from: string, to: RegExp) =>
      formatImports(
        imports.filter(([file, imported]) => file.startsWith(from) && to.test(imported)),
      );
    assert.deepEqual(wrong("components/", /^(stacks|lab|test)\//), []);
    assert.deepEqual(wrong("stacks/", /^(lab\/|test\/|index\.ts)/), []);
    assert.deepEqual(wrong("stacks/labs/", /^stacks\/settings\//), []);
    assert.deepEqual(wrong("stacks/values/", /^stacks\/(?!values)/), []);
    const isOfTest = (found: string) => found.startsWith("toolchain/offline/test/");
    assert.deepEqual(
      wrong("toolchain/", /^(lab|test)\//).filter((each) => !isOfTest(each)),
      [],
    );
    assert.deepEqual(wrong("lab/", /^test\//), []);
  });

  it("lets only lab/lab.ts, lab/standalone.ts and tests import a subcommand from outside", () => {
    const outside = imports.filter(
      ([file, imported]) => isVerb(folderOf(imported)) && !isVerb(folderOf(file)),
    );
    assert.deepEqual(
      formatImports(
        outside.filter(
          ([file]) =>
            !["lab/lab.ts", "lab/standalone.ts"].includes(file) && !file.startsWith("test/"),
        ),
      ),
      [],
    );
  });

  it("has no import cycles, counting type-only imports in components, stacks and lab", () => {
    const importedBy = (file: string) => importsOf(file, !/^(components|stacks|lab)\//.test(file));
    assert.deepEqual(cyclesAmong(files, importedBy), []);
  });

  it("assigns every test file to exactly one stage, and runs them all in the release tier", () => {
    const found = (patterns: readonly string[]) => globSync(patterns, { cwd: PROJECT }).sort();
    const all = found(["test/**/*.test.ts"]);
    assert.deepEqual(found(Object.values(STAGE_FILE_PATTERNS).flat()), all);
    assert.deepEqual(
      found(TIERS.release.flatMap((stage) => STAGE_FILE_PATTERNS[stage] ?? stage)),
      all,
    );
  });
});
