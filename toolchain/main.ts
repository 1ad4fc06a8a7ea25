import { runMain } from "../components/internal/util/runMain.ts";
import { packagesProblem } from "./packages.js";

/** Runs a command of the checkout, whose npm packages may be outdated. */
export const main = (body: () => Promise<number>, failure = 1): Promise<void> =>
  runMain(body, failure, packagesProblem);
