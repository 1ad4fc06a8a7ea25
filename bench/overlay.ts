import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { contentHash } from "../components/image/service/contentHash.ts";
import { run } from "../components/internal/util/run.ts";
import { type ImageOrigin, imageSource, type ServiceName } from "../stacks/environment/images.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../test/support/environment/environment.ts";
import { SetupError } from "../toolchain/step.ts";
import { type BenchmarkRun, type ComparedTool, compare, type Timing } from "./compare.ts";

const SCRIPT = fileURLToPath(new URL("overlay.sh", import.meta.url));

/**
 * Measures building the overlay lab with Pulumi and with an equivalent shell script. The time for
 * building the images is not included.
 */
export async function overlay(benchmark: BenchmarkRun): Promise<Timing[]> {
  // Run Pulumi once and discard the timings, to build the images and warm the caches.
  await compare({ ...benchmark, rounds: 1 }, [1], byPulumi);
  return compare(benchmark, [1], byPulumi, () => byHand(benchmark));
}

function byPulumi(): ComparedTool {
  let environment: Environment;
  const up = () =>
    run("pulumi", ["up", "--yes", "--skip-preview", "--stack", environment.name], {
      env: environment.env,
    });
  return {
    name: "Pulumi",
    async before() {
      environment = await makeEnvironment({ labs: ["overlay"] });
    },
    tasks: {
      up,
      "up, nothing to do": up,
      async "lab verify"() {
        const failed = failures(await environment.verify());
        if (failed.length > 0) throw new SetupError(`the checks ${failed.join(", ")} failed`);
      },
    },
    after: () => environment.remove(),
  };
}

function byHand({ work }: BenchmarkRun): ComparedTool {
  const env = {
    ID: `bench-${process.pid}`,
    NODE: imageName("node"),
    TINY: imageName("tiny"),
    LAN: `10.77.${process.pid % 256}`,
    SCRATCH: mkdtempSync(join(work, "by-hand-")),
  };
  return {
    name: "script",
    tasks: { up: () => run("sh", [SCRIPT, "up"], { env }) },
    after: () => run("sh", [SCRIPT, "down"], { env }),
  };
}

/** Returns the name and tag of a service's image, computed in the same way as in ServiceImage. */
function imageName(service: ServiceName): string {
  const source = imageSource(service, process.env.DOCKERNET_IMAGES as ImageOrigin);
  if ("reference" in source) return source.reference;
  return `${source.repository}:${contentHash(source.context, source.base)}`;
}
