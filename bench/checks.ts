import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { makeBareHosts } from "../test/support/hosts/bareHosts.ts";
import { makeTeam } from "../test/support/hosts/colleague.ts";
import {
  createShop,
  makeShopOwner,
  type ShopOwner,
  tarballOf,
} from "../test/support/hosts/templateProject.ts";
import { compose } from "../toolchain/compose.ts";
import { runSetupSteps } from "../toolchain/step.ts";
import { type BenchmarkRun, type ComparedTool, compare, report } from "./compare.ts";

/** Times a release of `template-hosts` as it is, and without its checks, as two stacks on the same hosts. */
export async function checks(benchmark: BenchmarkRun): Promise<string> {
  await runSetupSteps([[compose]]);
  const hosts = await makeBareHosts("trixie");
  let owner: ShopOwner | undefined;
  try {
    owner = await makeShopOwner("bench", makeTeam(), hosts, await tarballOf());
    await createShop(owner, hosts, ["dbPassword=a-password"]);
    await owner.runs(`pulumi stack init plain --copy-config-from production
      pulumi config set port 8080; cp -a . ../plain`);
    removeChecks(join(owner.home, "plain"));
    const address = hosts.sshAddress("h1");
    const tools = [
      await deployed(owner, {
        name: "with checks",
        folder: "shop",
        stack: "production",
        url: `http://${address}/`,
      }),
      await deployed(owner, {
        name: "without",
        folder: "plain",
        stack: "plain",
        url: `http://${address}:8080/`,
      }),
    ];
    return report(
      "The template on N hosts",
      await compare(benchmark, [2], ...tools.map((tool) => () => tool)),
    );
  } finally {
    owner?.remove();
    await hosts.remove();
  }
}

function removeChecks(folder: string): void {
  const program = readFileSync(join(folder, "index.ts"), "utf8");
  const plain = program.replace(/expect: \[.*?\],/s, "");
  assert.notEqual(plain, program);
  writeFileSync(join(folder, "index.ts"), plain);
  const file = parseDocument(readFileSync(join(folder, "compose.yaml"), "utf8"));
  assert.ok(file.deleteIn(["services", "nginx-test"]));
  assert.ok(file.deleteIn(["services", "proxy", "depends_on"]));
  writeFileSync(join(folder, "compose.yaml"), String(file));
}

type Variant = Readonly<Record<"name" | "folder" | "stack" | "url", string>>;

async function deployed(
  owner: ShopOwner,
  { name, folder, stack, url }: Variant,
): Promise<ComparedTool> {
  const up = () => owner.runs(`cd ../${folder}; pulumi up --yes --stack ${stack}`);
  await up();
  let release = 0;
  return {
    name,
    async before() {
      release += 1;
      // With its own text, neither stack gets its image from the other stack's build cache.
      await owner.runs(`sed -i 's/Hello[^!]*/Hello ${stack} ${release}/' ../${folder}/web/app.py`);
    },
    tasks: { release: up, "no change": up },
    async check() {
      assert.ok((await (await fetch(url)).text()).includes(`${stack} ${release}!`));
    },
  };
}
