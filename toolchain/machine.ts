import { debianBase, imageOrigin } from "./baseImage.ts";
import { cli, presentCli } from "./cli.ts";
import { engine } from "./engine.ts";
import {
  loadShellEnvironment,
  type Machine,
  recordedOrigin,
  recordSetup,
  requireWritableCheckout,
} from "./environment.ts";
import { plugins, pulumiHome } from "./plugins.ts";
import { runSetupSteps, SetupError, type Step } from "./step.ts";
import { type Tool, tools } from "./tools.ts";

/**
 * Installs everything that dockernet needs and this machine lacks. Then sets this process's
 * environment variables, so that `pulumi` and `docker` use the installed tools.
 */
export async function setUp(
  extraTools: readonly Tool[] = [],
  extraSteps: readonly Step[] = [],
): Promise<void> {
  requireWritableCheckout();
  const images = await imageOrigin();
  const fromDebian = images === "debian";
  const wanted: Tool[] = ["ping", "ip", "ssh"];
  if (fromDebian) wanted.push("mmdebstrap");
  wanted.push(...extraTools);

  const dockerSteps = [tools(wanted), engine];
  if (fromDebian) dockerSteps.push(debianBase);
  const pulumiSteps = [cli, plugins, ...extraSteps];
  // Run the Docker steps and the Pulumi steps in parallel. Installing packages and images mostly
  // waits for the network, while building Pulumi from source uses the CPU.
  await runSetupSteps([dockerSteps, pulumiSteps]);
  await recordAndActivate(images);
}

/**
 * Sets up a workstation that only manages remote hosts. Unlike {@link setUp}, this set-up does not
 * need a local Docker engine, root or Linux.
 */
export async function setUpClient(extraSteps: readonly Step[] = []): Promise<void> {
  requireWritableCheckout();
  await runSetupSteps([[tools(["ssh"])], [cli, plugins, ...extraSteps]]);
  // This set-up needs no local images, but keep the recorded choice of where base images come from,
  // because other environments of this checkout may use a local Docker engine.
  await recordAndActivate(recordedOrigin());
}

async function recordAndActivate(images: Machine["images"]): Promise<void> {
  const found = await presentCli();
  const home = pulumiHome();
  if (!found || !home)
    throw new SetupError("the Pulumi CLI or its providers are missing after the set-up");
  recordSetup({ cli: found, plugins: home, images });
  await loadShellEnvironment();
}
