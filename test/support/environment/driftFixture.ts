import { join } from "node:path";
import { PROJECT } from "../../../toolchain/environment.ts";
import type { Fixture } from "./drift.ts";
import { type Environment, recovers } from "./environment.ts";
import { sharedEnvironment } from "./overlay.ts";

/**
 * Provides the shared overlay environment to the drift tests of the calling `describe` block. After
 * each test, all checks of the environment must pass again.
 */
export function sharedFixture(): () => Fixture & Environment {
  let lab: Environment;
  beforeEach(async () => {
    lab = await sharedEnvironment();
  });
  afterEach(() => recovers(lab, 90_000));
  return () => ({
    ...lab,
    prefix: `dockernet-${lab.name}-`,
    keyFile: join(PROJECT, ".dockernet", "keys", lab.name, "id_ed25519"),
  });
}
