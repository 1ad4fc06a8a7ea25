import { setUp } from "../toolchain/machine.ts";
import { main } from "../toolchain/main.ts";
import { LabError } from "./hosts/errors.ts";
import { environments } from "./operate/state/environments.ts";
import { refuseBrokenSettings } from "./operate/state/settingsFile.ts";
import { setUpFor } from "./workstation.ts";

/**
 * Implements `npm run setup`: installs what the named environment needs on this machine. Without an
 * environment, sets the machine up to run labs on a local Docker engine.
 */
await main(async () => {
  const [environment, ...rest] = process.argv.slice(2);
  if (environment === undefined) {
    await setUp();
    return 0;
  }
  if (rest.length > 0 || !environments().includes(environment)) {
    throw new LabError(
      `usage: npm run setup -- [ENVIRONMENT], one of ${environments().join(", ")}`,
    );
  }
  refuseBrokenSettings(environment);
  await setUpFor(environment);
  return 0;
});
