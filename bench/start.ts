import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { run } from "../components/internal/util/run.ts";
import { PACK } from "../test/support/clone.ts";
import { canMakeWorld, makeWorld } from "../test/support/world.ts";
import { cacheFolder } from "../toolchain/cache.ts";
import { PROJECT } from "../toolchain/environment.ts";
import { SetupError } from "../toolchain/step.ts";
import { type BenchmarkRun, compare, type Timing } from "./compare.ts";

/**
 * Measures `npm start` in a fresh clone with empty caches, on a Docker engine without images. Times
 * the first start, and then later runs that have nothing to change.
 */
export async function start(benchmark: BenchmarkRun): Promise<Timing[]> {
  if (!canMakeWorld())
    throw new SetupError("this benchmark starts a second engine, which needs root");
  const { scratch, inside, remove } = await makeWorld({ ENGINE: "dockerd" });
  const cwd = join(scratch, "dockernet");
  const inherited = Object.keys(process.env).filter((name) =>
    /^(PULUMI|DOCKERNET|NODE_COMPILE)_/.test(name),
  );
  const caches = ["DOCKERNET_CACHE", "GOCACHE", "GOMODCACHE", "npm_config_cache"];
  const env = {
    ...Object.fromEntries([
      ...inherited.map((name) => [name, undefined]),
      ...caches.map((name) => [name, join(scratch, name)]),
    ]),
    PATH: process.env.PATH?.split(":")
      .filter((each) => !each.startsWith(cacheFolder()) && !each.startsWith(PROJECT))
      .join(":"),
  };
  const shell = (command: string) => () =>
    run("env", [...inside, "sh", "-c", command], { cwd, env, signal: benchmark.signal });
  const subject =
    (name: string, task: string, command = name) =>
    () => ({ name, tasks: { [task]: shell(command) } });
  try {
    mkdirSync(cwd);
    await run("sh", ["-euc", `${PACK} | tar -x -C "$2"`, "sh", PROJECT, cwd]);
    // The benchmark's engine is created with a copy of the base image. Remove that image, because a
    // real first start has to build it.
    await shell("docker image ls --quiet dockernet/debian | xargs -r docker image rm")();
    const up = subject(
      "pulumi up",
      "unchanged",
      "npx pulumi up --refresh --yes --skip-preview -s practice",
    );
    const preview = subject("pulumi preview", "unchanged", "npx pulumi preview -s practice");
    const verify = subject("lab verify", "unchanged", "npx lab verify practice");
    return [
      ...(await compare({ ...benchmark, rounds: 1 }, [1], subject("npm start", "first"))),
      ...(await compare(benchmark, [1], subject("npm start", "unchanged"), preview, up, verify)),
    ];
  } finally {
    remove();
  }
}
