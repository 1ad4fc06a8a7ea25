const { readFileSync } = require("node:fs");
const { createRequire } = require("node:module");
const { dirname, isAbsolute, join } = require("node:path");

// Starts a program of Pulumi for the language host (PULUMI_LANGUAGE_NODEJS_RUN_PATH). The host that the set-up builds is of a release
// that does not read the runtime options of Pulumi.yaml, and takes every program for one of TypeScript.
//
// Newer hosts start a provider with it, too, whose folder is then the first argument.
const [, , folder = ""] = process.argv;
const start = `@pulumi/pulumi/cmd/${isAbsolute(folder) ? "run-plugin" : "run"}`;
const project = isAbsolute(folder) ? folder : process.cwd();
if (/\btypescript"?: *false\b/.test(projectFile(project))) delete process.env.PULUMI_NODEJS_TYPESCRIPT;
require(sdkStart());

/** The text of the project's file, which is in the folder of its program (`main`), or above it. */
function projectFile(folder) {
  for (const name of ["Pulumi.yaml", "Pulumi.yml"]) {
    try {
      return readFileSync(join(folder, name), "utf8");
    } catch {
      // looks on
    }
  }
  return dirname(folder) === folder ? "" : projectFile(dirname(folder));
}

/** The start of the project's own SDK, or else of this checkout's. */
function sdkStart() {
  try {
    return createRequire(join(project, "package.json")).resolve(start);
  } catch {
    return require.resolve(start);
  }
}
