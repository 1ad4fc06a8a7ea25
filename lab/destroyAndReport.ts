import { main } from "../toolchain/main.ts";
import { stream } from "../toolchain/run.ts";
import { keptDataOf } from "./operate/state/keptData.ts";
import { destroysEverything, parsePulumiArguments } from "./operate/state/pulumiArguments.ts";
import { recordedResources } from "./operate/state/stackExport.ts";

/** A state that dockernet cannot read must not prevent its destroy. */
const keptDataLines = (args: readonly string[]): Promise<string[]> =>
  recordedResources(parsePulumiArguments(args))
    .then(keptDataOf)
    .catch(() => [
      "warning: the state could not be read, so kept volumes are not named; see docker volume ls",
    ]);

await main(async () => {
  const [pulumi = "pulumi", ...args] = process.argv.slice(2);
  // The state is empty after the destroy.
  const lines = destroysEverything(args) ? await keptDataLines(args) : [];
  const exitCode = await stream(pulumi, args);
  // Standard output may be JSON.
  if (exitCode === 0) for (const line of lines) console.error(line);
  return exitCode;
});
