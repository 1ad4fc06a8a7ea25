const { readFileSync } = require("node:fs");
const { createRequire } = require("node:module");
const { dirname, isAbsolute, join } = require("node:path");
const { legacyHookDecode } = require("@exodus/bytes/encoding-lite.js");
const { parse } = require("yaml");

// Starts a Pulumi program for the language host (PULUMI_LANGUAGE_NODEJS_RUN_PATH). The source-built language host
// ignores the runtime options in Pulumi.yaml and treats every program as TypeScript.
//
// Newer hosts also use this to start a provider, and pass its folder as the first argument.
const [, , folder = ""] = process.argv;
const start = `@pulumi/pulumi/cmd/${isAbsolute(folder) ? "run-plugin" : "run"}`;
const project = isAbsolute(folder) ? folder : process.cwd();
// Pulumi has already accepted the file, and reports its mistakes itself.
const settings = parse(projectFile(project), { logLevel: "silent", merge: true });
if (settings?.runtime?.options?.typescript === false) delete process.env.PULUMI_NODEJS_TYPESCRIPT;
require(sdkStart());

/**
 * Reads Pulumi.yaml from the program's folder (`main`) or the nearest folder above it.
 * @param {string} folder
 * @returns {string}
 */
function projectFile(folder) {
  for (const name of ["Pulumi.yaml", "Pulumi.yml"]) {
    try {
      return legacyHookDecode(readFileSync(join(folder, name)));
    } catch {
      // Keep searching.
    }
  }
  return dirname(folder) === folder ? "" : projectFile(dirname(folder));
}

/** The entry point of the project's own SDK, falling back to this checkout's. */
function sdkStart() {
  try {
    return createRequire(join(project, "package.json")).resolve(start);
  } catch {
    return require.resolve(start);
  }
}
