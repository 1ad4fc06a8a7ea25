import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { shopImagesHere } from "../test/support/compose/shop.ts";
import { makeEnvironment } from "../test/support/environment/environment.ts";
import { compose } from "../toolchain/compose.ts";
import { PROJECT } from "../toolchain/environment.ts";
import { runSetupSteps } from "../toolchain/step.ts";
import { type BenchmarkRun, markdownTable } from "./compare.ts";
import { startRequests } from "./requests.ts";

/**
 * Counts the failed requests while examples/shop gets a good release for each round, a crashing
 * release and its revert. Both of the shop's networks are overlays.
 */
export async function releases({ rounds, work, signal }: BenchmarkRun): Promise<string> {
  await runSetupSteps([[compose]]);
  Object.assign(process.env, await shopImagesHere());
  for (const folder of ["examples/shop", "images/web"])
    cpSync(join(PROJECT, folder), join(work, folder), { recursive: true });
  const sourceFile = join(work, "images/web/app.py");
  // A proxy repeats a failed GET on the other replica, so only POSTs show what a release loses.
  const source = `${readFileSync(sourceFile, "utf8")}app.post("/")(hello)\n`;
  writeFileSync(sourceFile, source);
  const app = {
    files: [join(work, "examples/shop/compose.yaml")],
    host: "docker-node1",
    placement: { web: "docker-node2" },
  };
  const lab = await makeEnvironment({ labs: ["swarm", "app"], app }, "bench");
  try {
    const up = () => lab.stack.up({ signal });
    await up();
    const url = (await lab.outputs()).urls["app-proxy"] ?? assert.fail();
    const rows: unknown[][] = [];
    const release = async (what: string, line: string, update: () => Promise<unknown> = up) => {
      writeFileSync(sourceFile, `${source}${line}\n`);
      const ends = [startRequests(url, "GET"), startRequests(url, "POST")];
      const began = performance.now();
      await update();
      const seconds = (performance.now() - began) / 1000;
      const counts = await Promise.all(ends.map((end) => end()));
      const [gets, posts] = counts.map(({ failed, sent }) => `${failed} of ${sent}`);
      const slowestSec = Math.max(...counts.map((each) => each.slowestSec));
      console.log(`${what}: ${gets} GETs and ${posts} POSTs failed`);
      rows.push([what, seconds.toFixed(1), gets, posts, slowestSec.toFixed(1)]);
    };
    for (let round = 1; round <= rounds; round++)
      await release(`good release ${round}`, `RELEASE = ${round}`);
    await release("crashing release", "import missing", () => assert.rejects(up(), /shop-web-1/));
    await release("revert", `RELEASE = ${rounds}`);
    const head = ["update", "seconds", "failed GETs", "failed POSTs", "slowest request"];
    return `The shop on two hosts\n\n${markdownTable(head, rows)}`;
  } finally {
    await lab.remove();
  }
}
