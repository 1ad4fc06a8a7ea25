import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../components/internal/util/run.ts";
import { bringImages } from "../../test/support/images/bring.ts";
import { compose, presentCompose } from "../../toolchain/compose.ts";
import { runSetupSteps } from "../../toolchain/step.ts";
import {
  type BenchmarkRun,
  type ComparedTool,
  compare,
  markdownTable,
  median,
  report,
} from "../compare.ts";
import { dockerOverSsh } from "../dockerOverSsh.ts";
import { makeNodes } from "../nodes.ts";
import { benchmarkProject } from "../project.ts";
import { startRequests } from "../requests.ts";

const SERVICES = 10;
const FIRST_PORT = 8080;

export type Application = ReturnType<typeof applicationOf>;

/** Returns a Compose file of web servers. Only the first server has a port and shows the release. */
function applicationOf(image: string, address: string, port: number, release: number) {
  const services = Array.from({ length: SERVICES }, (_, index) => {
    const service = {
      image,
      init: true,
      command: ["sh", "-c", "env >/index.html; exec httpd -f"],
      environment: [`RELEASE=${index === 0 ? release : 0}`],
      ports: index === 0 ? [{ host_ip: address, published: port, target: 80 }] : undefined,
    };
    return [`web${index + 1}`, service] as const;
  });
  return { name: `shop${port}`, services: Object.fromEntries(services) };
}

/** Measures the deploy of one changed service among ten on a remote host, with three tools. */
export async function deploy(benchmark: BenchmarkRun): Promise<string> {
  await runSetupSteps([[compose]]);
  const image = `${await bringImages(["tiny"])}`;
  const { addresses, hostKeys, keyFile, remove } = await makeNodes(1, "node13");
  const cleanUps: (() => Promise<unknown>)[] = [remove];
  try {
    const host = { address: addresses[0] ?? "", hostKey: hostKeys[0] ?? "", keyFile };
    const env = dockerOverSsh(host, benchmark.work);
    await run("sh", [
      "-c",
      `docker save ${image} | PATH=$0 DOCKER_HOST=$1 docker load`,
      env.PATH,
      env.DOCKER_HOST,
    ]);

    const byPulumi = async (kind: string, file: string) => {
      const folder = new URL("program", import.meta.url);
      const project = benchmarkProject(folder, join(benchmark.work, kind), benchmark.signal);
      await project.begin({ kind, file, host: JSON.stringify(host) });
      cleanUps.push(project.end);
      return () => project.call("up");
    };
    const [program = "", ...words] = presentCompose() ?? [];
    const byCompose = (file: string) => () =>
      run(program, [...words, "--file", file, "up", "--wait"], { env });

    const tools: ReleasingTool[] = [];
    for (const [index, name] of ["ComposeProject", "provider", "Compose"].entries()) {
      const port = FIRST_PORT + index;
      const file = join(benchmark.work, `${name}.json`);
      const write = (release: number) =>
        writeFileSync(file, JSON.stringify(applicationOf(image, host.address, port, release)));
      const up = name === "Compose" ? byCompose(file) : await byPulumi(name, file);
      write(0);
      await up();
      tools.push(releasingTool(name, `http://${host.address}:${port}/`, write, up));
    }
    const timings = await compare(benchmark, [SERVICES], ...tools.map((tool) => () => tool));
    const failures = tools.map(({ name, failedCounts }) => [name, median(failedCounts)]);
    return [
      report("N services on a remote host", timings),
      markdownTable(["tool", "failed requests, median"], failures),
    ].join("\n\n");
  } finally {
    await Promise.all(cleanUps.map((cleanUp) => cleanUp()));
  }
}

type ReleasingTool = ComparedTool & { readonly failedCounts: readonly number[] };

function releasingTool(
  name: string,
  url: string,
  write: (release: number) => void,
  up: () => Promise<unknown>,
): ReleasingTool {
  const failedCounts: number[] = [];
  let release = 0;
  let endRequests: ReturnType<typeof startRequests>;
  return {
    name,
    failedCounts,
    async before() {
      release += 1;
      write(release);
      endRequests = startRequests(url);
    },
    tasks: { "one service has changed": up },
    async check() {
      failedCounts.push((await endRequests()).failed);
      const page = await (await fetch(url)).text();
      assert.ok(page.includes(`RELEASE=${release}\n`), `${name} has not deployed the release`);
    },
  };
}
