import { debianBase, imageOrigin } from "./baseImage.ts";
import { cli, presentCli } from "./cli.ts";
import { engine } from "./engine.ts";
import { enter, type Machine, recordedOrigin, requireOwn, settle } from "./environment.ts";
import { plugins, pulumiHome } from "./plugins.ts";
import { bring, SetupError, type Step } from "./step.ts";
import { type Tool, tools } from "./tools.ts";

/**
 * Installs everything that the project needs and this machine lacks, and sets this process's
 * environment so that `pulumi` and `docker` use it.
 */
export async function setUp(
  extraTools: readonly Tool[] = [],
  extraSteps: readonly Step[] = [],
): Promise<void> {
  requireOwn();
  const images = await imageOrigin();
  const fromDebian = images === "debian";
  const wanted: Tool[] = [
    "ping",
    "ip",
    "ssh",
    ...(fromDebian ? (["mmdebstrap"] as const) : []),
    ...extraTools,
  ];
  await bring([
    // In parallel: packages and images wait for the network, builds for the CPU.
    [tools(wanted), engine, ...(fromDebian ? [debianBase] : [])],
    [cli, plugins, ...extraSteps],
  ]);
  await adopt(images);
}

/**
 * Like {@link setUp}, for a machine that only drives other hosts: it needs no engine, no root and
 * no Linux.
 */
export async function setUpClient(extraSteps: readonly Step[] = []): Promise<void> {
  requireOwn();
  await bring([[tools(["ssh"])], [cli, plugins, ...extraSteps]]);
  // Other environments of this checkout may use a local engine.
  await adopt(recordedOrigin());
}

async function adopt(images: Machine["images"]): Promise<void> {
  const [found, home] = [await presentCli(), pulumiHome()];
  if (!found || !home)
    throw new SetupError("the Pulumi CLI or its providers are missing after the set-up");
  settle({ cli: found, plugins: home, images });
  await enter();
}
