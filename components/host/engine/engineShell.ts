import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { commandOptions } from "../../internal/pulumi/commandProvider.ts";
import {
  connection,
  isSecretSetting,
  isUnknown,
  perRun,
  providerSetting,
  valueIfKnown,
} from "../../internal/pulumi/sdk.ts";
import {
  type EngineShell,
  providerShell,
  SETTINGS,
  type Settings,
} from "../../internal/shell/providerShell.ts";
import { awaitsItsVm } from "../access/vm.ts";
import type { SshHost } from "../machines/host.ts";

/** Returns the hosts of the shells that use SSH, as ssh(1) takes them. */
export function sshDestinationsOf(shells: readonly EngineShell[]): string[] {
  const destinations = shells.flatMap(({ login, sshHost }) => {
    const port = sshHost?.split(":").at(-1);
    if (login === undefined || port === "22") return login ?? [];
    return `ssh://${login.replace(/[^@]*:[^@]*$/, "[$&]")}:${port}`;
  });
  return [...new Set(destinations)];
}

const VARIABLES = [
  ...Object.values(SETTINGS),
  "DOCKER_CONFIG",
  "DOCKERNET_PULL",
  "HOME",
  "PATH",
  "PWD",
  "SSH_AUTH_SOCK",
];
const SEPARATOR = "\u001e";
const providerEnvironmentCache = perRun((): { variables?: Promise<NodeJS.ProcessEnv> } => ({}));

/**
 * Returns the environment variables that Pulumi's providers see. These can differ from
 * `process.env`, because an inline program (Automation API) does not get the variables of its
 * workspace.
 */
export function providerEnvironment(
  parent: pulumi.Resource | undefined,
  provider?: pulumi.ProviderResource,
): Promise<NodeJS.ProcessEnv> {
  const run = providerEnvironmentCache();
  if (run.variables) return run.variables;
  const options = provider ? { provider } : commandOptions(parent);
  if (!connection() || !options) return Promise.resolve(process.env);
  const command = `printf '%s${SEPARATOR}' ${VARIABLES.map((name) => `"$${name}"`).join(" ")}`;
  run.variables = local
    .run({ command, logging: "none" }, { ...options, parent })
    .then(({ stdout }) => {
      const values = stdout.split(SEPARATOR);
      return {
        ...process.env,
        ...Object.fromEntries(VARIABLES.map((name, index) => [name, values[index] || undefined])),
      };
    });
  return run.variables;
}

/**
 * Maps a Docker provider to its SSH host, for details that the provider's settings lack, such as
 * whether the host is lost for good (`gone`) and the factor for its time limits (`slowness`).
 */
export const providerHosts = new WeakMap<object, SshHost>();

/** Returns a component's explicit Docker provider, or undefined if it uses the default provider. */
export const dockerProviderOf = (component: pulumi.Resource): pulumi.ProviderResource | undefined =>
  component.getProvider("docker:index/container:Container");

/** Returns undefined unless the component's Docker provider is that of a `RemoteEngine`. */
export function engineHostOf(component: pulumi.Resource): SshHost | undefined {
  const provider = dockerProviderOf(component);
  return provider && providerHosts.get(provider);
}

/**
 * Returns a shell in which the docker command reaches the engine of a component's provider. Returns
 * undefined if the engine's host is gone, or if the provider's settings are not yet known in a
 * preview.
 */
export async function engineShellOf(
  component: pulumi.Resource,
  provider = dockerProviderOf(component),
): Promise<EngineShell | undefined> {
  const host = provider && providerHosts.get(provider);
  if (host?.gone) return undefined;
  // The provider of a VM that a preview replaces still reports the settings of the former VM.
  if (host && !host.storage && (await awaitsItsVm(host))) return undefined;
  const names = Object.keys(SETTINGS) as (keyof Settings)[];
  const config = new pulumi.Config("docker");
  // A provider object exposes each of its inputs as an output, even the inputs that its TypeScript
  // class does not declare.
  const inputs = names.map((name) => (provider ? (provider as Settings)[name] : config.get(name)));
  const [defaults, given] = await Promise.all([
    providerEnvironment(component),
    Promise.all(inputs.map(providerSetting)),
  ]);
  if (given.some(isUnknown)) return undefined;
  const settings: Settings = Object.fromEntries(names.map((name, index) => [name, given[index]]));
  const isSecret = provider
    ? await pulumi.isSecret(pulumi.all(inputs))
    : names.some((name) => isSecretSetting(`docker:${name}`));
  return {
    ...providerShell(settings, defaults),
    isSecret: isSecret || Boolean(settings.keyMaterial),
    slowness: await valueIfKnown(host?.slowness),
  };
}
