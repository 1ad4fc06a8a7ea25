import { makeBareHosts } from "../../test/support/hosts/bareHosts.ts";
import { makeTeam } from "../../test/support/hosts/colleague.ts";
import { createReadmeProject, createReadmeStack } from "../../test/support/hosts/readmeProject.ts";
import { makeShopOwner } from "../../test/support/hosts/templateProject.ts";
import { tarballOf } from "../../test/support/package/packed.ts";
import { compose } from "../../toolchain/compose.ts";
import { runSetupSteps } from "../../toolchain/step.ts";
import { type BenchmarkRun, compare, report } from "../compare.ts";
import { emptyProgram, UP } from "./subjects.ts";

const PORTS = { etcdPort: 2379, counterPort: 5000, nginxPort: 80 };

/** Times an unchanged `pulumi up --yes` of the README's program, beside an empty program. */
export async function readme(benchmark: BenchmarkRun): Promise<string> {
  await runSetupSteps([[compose]]);
  const hosts = await makeBareHosts("trixie", { hasMirror: true });
  const cleanUps: (() => unknown)[] = [hosts.remove];
  try {
    const { plain: owner } = await makeShopOwner("bench", makeTeam(), hosts, await tarballOf());
    cleanUps.push(owner.remove);
    await createReadmeProject(owner, hosts);
    await createReadmeStack(owner, hosts, "dev", PORTS);
    const subjects = [{ name: "README", up: () => owner.runs(UP) }, await emptyProgram(owner)];
    for (const subject of subjects) await subject.up();

    const tools = subjects.map(({ name, up }) => () => ({ name, tasks: { "no change": up } }));
    const timings = await compare(benchmark, [hosts.settings.length], ...tools);
    return report("The README's program on N hosts", timings);
  } finally {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  }
}
