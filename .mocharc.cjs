const { spawnSync } = require("node:child_process");
const { loadOptions } = require("mocha/lib/cli/options.cjs");

// The tests are TypeScript. After `npm ci` with npm 10, npx may not find the project's Node.js (see
// toolchain/commands/node.sh), so start mocha again with that Node.js.
if (!process.features.typescript) {
  const script = `. "$root/toolchain/commands/node.sh"
    node --eval 'assert(process.features.typescript, "the tests need Node.js 22.18 or newer")'
    exec node "$@"`;
  const { status } = spawnSync("sh", ["-euc", script, "sh", ...process.argv.slice(1)], {
    env: { ...process.env, root: __dirname },
    stdio: "inherit",
  });
  process.exit(status ?? 1);
}

// Mocha adds `spec` to the files on its command line, so set `spec` only if no file is named.
const namedFiles = loadOptions(["--no-config", "--no-package", ...process.argv.slice(2)])._;
const UNIT_TESTS_WITHOUT_TOOLS = {
  spec: ["test/unit/**/*.test.ts"],
  ignore: ["**/*.tools.test.ts"],
};

module.exports = {
  ...(namedFiles.length === 0 && UNIT_TESTS_WITHOUT_TOOLS),
  extension: ["test.ts"],
  require: ["./test/runner/before.ts"],
  forbidOnly: true,
  forbidPending: true,
  timeout: 60_000,
};
