import { existsSync } from "node:fs";
import { DEFAULT_ENGINE } from "../util/dockerNames.ts";
import { type HostShell, LOCAL_SHELL, sshShell } from "./hostShell.ts";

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

/**
 * The Docker provider's settings that select an engine, each mapped to the environment variable
 * that supplies the setting's default.
 */
export const SETTINGS = {
  host: "DOCKER_HOST",
  context: "DOCKER_CONTEXT",
  sshOpts: "DOCKER_SSH_OPTS",
  certPath: "DOCKER_CERT_PATH",
  caMaterial: "DOCKER_CA_MATERIAL",
  certMaterial: "DOCKER_CERT_MATERIAL",
  keyMaterial: "DOCKER_KEY_MATERIAL",
} as const;
export type Settings = Readonly<Partial<Record<keyof typeof SETTINGS, string>>>;

/** Returns the shell for a provider's settings. `defaults` are the provider's environment variables. */
export function providerShell(
  given: Settings,
  defaults: NodeJS.ProcessEnv,
): Omit<EngineShell, "isSecret"> {
  const names = Object.keys(SETTINGS) as (keyof Settings)[];
  const settings: Settings = Object.fromEntries(
    names.map((name) => {
      const value = given[name];
      // An empty `context` tells the provider to ignore DOCKER_CONTEXT.
      const isGiven = name === "context" ? value !== undefined : Boolean(value);
      return [name, isGiven ? value : defaults[SETTINGS[name]]];
    }),
  );
  return shellFor(settings);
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
    const options = parseSshOptions(sshOpts);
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

export const parseSshOptions = (setting: string): string[] =>
  setting.startsWith("[") ? JSON.parse(setting) : setting.trim().split(/\s+/);
