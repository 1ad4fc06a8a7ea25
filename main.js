import { loadProgram } from "./toolchain/loadProgram.js";

// Pulumi loads this file as the entry point of the program. The labs take seconds to load, so a
// mistake in the settings is reported first.
const { readConfig } = await loadProgram(() => import("./stacks/settings/readConfig.ts"));

export default () =>
  loadProgram(async () => {
    const settings = readConfig();
    const { default: program } = await import("./index.ts");
    return program(settings);
  });
