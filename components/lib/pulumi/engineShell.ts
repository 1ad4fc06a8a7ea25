import { existsSync } from "node:fs";
import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import type { SshHost } from "../../host-script/host.ts";
import { type HostShell, LOCAL_SHELL, sshShell } from "../../host-script/hostShell.ts";
import { DEFAULT_ENGINE } from "../util/dockerNames.ts";
import { commandOptions } from "./commandProvider.ts";
import {
  connection,
  isSecretSetting,
  isUnknown,
  perRun,
  providerSetting,
  valueIfKnown,
} from "./sdk.ts";

/** A shell in which the docker command reaches the engine of a Docker provider. */
export interface EngineShell extends HostShell {
  readonly environment: Readonly<Record<string, string>>;
  /** True if the shell's command line or environment variables contain a secret. */
  readonly isSecret: boolean;
  /** True if the Docker engine may be on a host other than the workstation. */
  readonly isRemote: boolean;
  /** The engine's host as `ADDRESS:PORT`, if the shell runs on that host over SSH. */
  readonly sshHost?: string;
}

/** Returns the hosts of the shells that use SSH, as ssh(1) takes them. */
export function sshDestinationsOf(shells: readonly EngineShell[]): string[] {
  const destinations = shells.flatMap(({ login, sshHost }) => {
    const port = sshHost?.split(":").at(-1);
    if (login === undefined || port === "22") return login ?? [];
    return `ssh://${login.replace(/[^@]*:[^@]*$/, "[$&]")}:${port}`;
  });
  return [...new Set(destinations)];
}

/**
 * The Docker provider's settings that select an engine, each mapped to the environment variable
 * that supplies the setting's default.
 */
const SETTINGS = {
  host: "DOCKER_HOST",
  context: "DOCKER_CONTEXT",
  sshOpts: "DOCKER_SSH_OPTS",
  certPath: "DOCKER_CERT_PATH",
  caMaterial: "DOCKER_CA_MATERIAL",
  certMaterial: "DOCKER_CERT_MATERIAL",
  keyMaterial: "DOCKER_KEY_MATERIAL",
} as const;
type Settings = Readonly<Partial<Record<keyof typeof SETTINGS, string>>>;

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
export function providerEnvironment(parent: pulumi.Resource): Promise<NodeJS.ProcessEnv> {
  const run = providerEnvironmentCache();
  if (run.variables) return run.variables;
  const options = commandOptions(parent);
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
  const settings: Settings = Object.fromEntries(
    names.map((name, index) => {
      const value = given[index] as string | undefined;
      // An empty `context` tells the provider to ignore DOCKER_CONTEXT.
      const isGiven = name === "context" ? value !== undefined : Boolean(value);
      return [name, isGiven ? value : defaults[SETTINGS[name]]];
    }),
  );
  const isSecret = provider
    ? await pulumi.isSecret(pulumi.all(inputs))
    : names.some((name) => isSecretSetting(`docker:${name}`));
  return {
    ...shellFor(settings),
    isSecret: isSecret || Boolean(settings.keyMaterial),
    slowness: await valueIfKnown(host?.slowness),
  };
}

/**
 * Shell code that writes the TLS certificates to a temporary folder and then runs a command. The
 * docker command can only read certificates from files.
 */
const WITH_CERTIFICATES = `DOCKER_CERT_PATH=$(mktemp -d) || exit
trap 'rm -r "$DOCKER_CERT_PATH"' EXIT
trap 'exit 1' HUP INT TERM
save() { [ -z "$2" ] || printf '%s\\n' "$2" >"$DOCKER_CERT_PATH/$1.pem"; }
save ca "$CA" && save cert "$CERT" && save key "$KEY" && export DOCKER_CERT_PATH && (eval "$1")`;

function shellFor(settings: Settings): Omit<EngineShell, "isSecret"> {
  const {
    host,
    context,
    sshOpts = "[]",
    certPath,
    caMaterial = "",
    certMaterial = "",
    keyMaterial,
  } = settings;
  const { interpreter } = LOCAL_SHELL;
  const isRemote = host !== undefined && !host.startsWith("unix:");
  if (context)
    return { interpreter, isRemote, environment: { DOCKER_CONTEXT: context, DOCKER_HOST: "" } };
  if (host?.startsWith("ssh://")) {
    // The docker command cannot pass options to ssh, so log in to the engine's host and run docker
    // there.
    const { username, port, hostname } = new URL(host);
    const address = hostname.replace(/^\[|\]$/g, "");
    const options: string[] = sshOpts.startsWith("[")
      ? JSON.parse(sshOpts)
      : sshOpts.trim().split(/\s+/);
    const shell = sshShell({ address, user: decodeURIComponent(username), port }, options);
    const sshHost = `${address}:${port || 22}`;
    return { ...shell, isRemote, environment: {}, sshHost };
  }
  // Mirror the Docker provider, which prefers the default socket over the current docker context.
  // The docker command would prefer the context.
  const DOCKER_HOST = host ?? (existsSync(new URL(DEFAULT_ENGINE).pathname) ? DEFAULT_ENGINE : "");
  if (keyMaterial) {
    const tls = {
      CA: caMaterial,
      CERT: certMaterial,
      KEY: keyMaterial,
      DOCKER_TLS: "1",
      DOCKER_TLS_VERIFY: caMaterial && "1",
    };
    return {
      interpreter: [...interpreter, WITH_CERTIFICATES, "sh"],
      isRemote,
      environment: { DOCKER_HOST, ...tls },
    };
  }
  return {
    interpreter,
    isRemote,
    environment: {
      DOCKER_HOST,
      ...(certPath && { DOCKER_CERT_PATH: certPath, DOCKER_TLS_VERIFY: "1" }),
    },
  };
}
