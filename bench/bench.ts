import { mkdtempSync, rmSync } from "node:fs";
import { loadavg, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { interruption } from "../toolchain/interruption.ts";
import { setUp } from "../toolchain/machine.ts";
import { main } from "../toolchain/main.ts";
import { SetupError } from "../toolchain/step.ts";
import { type BenchmarkRun, report } from "./compare.ts";
import { containers } from "./containers.ts";
import { deploy } from "./deploy/deploy.ts";
import { benchmarkBackup, benchmarkMemberAdd, benchmarkVerdict } from "./etcd.ts";
import { explain, explainAmongMany } from "./explain.ts";
import { outages } from "./outages.ts";
import { overlay } from "./overlay.ts";
import { probes } from "./probes.ts";
import { releases } from "./releases.ts";
import { start } from "./start.ts";
import { swarm } from "./swarm.ts";
import { readme } from "./template/readme.ts";
import { template } from "./template/template.ts";

async function containerTables(run: BenchmarkRun, sizes: readonly number[]): Promise<string> {
  const timings = await containers(run, sizes);
  return `${report("N containers on one network", timings)}\n\n${report("Their peak memory", timings, "MiB")}`;
}

/** The benchmarks by name. Each benchmark returns its results as Markdown tables. */
const BENCHMARKS: Readonly<Record<string, (run: BenchmarkRun) => Promise<string>>> = {
  start: async (run) => report("The environment practice", await start(run)),
  containers: (run) => containerTables(run, [10, 40, 160]),
  compose: (run) => containerTables(run, [40]),
  deploy,
  releases,
  template,
  readme,
  overlay: async (run) => report("The overlay lab", await overlay(run)),
  probes: async (run) => report("Probes for drift", await probes(run)),
  explain: async (run) => report("One answer", await explain(run)),
  crowd: async (run) => report("One answer among many containers", await explainAmongMany(run)),
  swarm,
  outages,
  verdict: benchmarkVerdict,
  etcd: async (run) => report("N members", await benchmarkMemberAdd(run)),
  backup: benchmarkBackup,
};

await main(async () => {
  const { values, positionals } = parseArgs({
    options: { rounds: { type: "string", default: "3" } },
    allowPositionals: true,
  });
  const [name = "compose", ...rest] = positionals;
  const benchmark = BENCHMARKS[name];
  const rounds = Number(values.rounds);
  if (!benchmark || rest.length > 0 || !Number.isInteger(rounds) || rounds < 1) {
    throw new SetupError(
      `usage: npm run bench -- [${Object.keys(BENCHMARKS).join("|")}] [--rounds 3]`,
    );
  }
  await setUp();
  const work = mkdtempSync(join(tmpdir(), "dockernet-bench-"));
  try {
    console.log(`\n${await benchmark({ rounds, work, signal: interruption() })}`);
    console.log(`\nLoad at the end: ${loadavg()[0]?.toFixed(1)}`);
    return 0;
  } finally {
    rmSync(work, { recursive: true });
  }
});
