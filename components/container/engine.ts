import { execFile } from "node:child_process";
import { setImmediate } from "node:timers/promises";
import { promisify } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { ANSWER_MS, progress } from "../lib/probing.ts";
import { quote } from "../lib/quote.ts";
import { valueIfKnown } from "../lib/valueIfKnown.ts";

/** The parts of `docker container inspect` that are used. */
export interface Inspected {
  readonly Id: string;
  readonly Name: string;
  readonly Image: string;
  readonly Created: string;
  readonly RestartCount: number;
  readonly Config: { readonly Labels: Readonly<Record<string, string>> | null };
  readonly State: {
    readonly Status: string;
    readonly ExitCode: number;
    readonly OOMKilled: boolean;
    readonly Health?: {
      readonly Status: string;
      readonly Log: readonly { readonly ExitCode: number; readonly Output: string }[] | null;
    };
  };
  readonly Mounts: readonly { readonly Type: string; readonly Name?: string; readonly Destination: string }[];
  readonly NetworkSettings: {
    readonly Ports: Readonly<Record<string, readonly { readonly HostPort: string }[] | null>> | null;
    readonly Networks: Readonly<Record<string, { readonly NetworkID: string }>> | null;
  };
}

/** The settings of a Docker provider that select its engine. */
const SETTINGS = ["host", "context", "sshOpts", "certPath", "caMaterial"] as const;
type Settings = Readonly<Partial<Record<(typeof SETTINGS)[number], string>>>;

const TIMEOUT_MS = 15_000;
const MAX_OUTPUT = 64 * 2 ** 20;

/** The engine of a Docker provider, reached with the docker command, for what the provider does not tell or do. */
export class Engine {
  private readonly settings: Settings;
  private batch?: { readonly names: Set<string>; readonly found: Promise<readonly Inspected[]> };

  constructor(settings: Settings) {
    this.settings = settings;
  }

  /** Whether it may run on another host. */
  get remote(): boolean {
    const { host = process.env.DOCKER_HOST || "unix:" } = this.settings;
    return !host.startsWith("unix:");
  }

  /** Runs a docker command and returns its output. `withErrors` includes its standard error, in order. */
  async run(args: readonly string[], { withErrors = false, timeoutMs = TIMEOUT_MS } = {}): Promise<string> {
    const shell = ["-c", `exec "$@" </dev/null${withErrors ? " 2>&1" : ""}`, "sh", ...this.command(args)];
    const { certPath } = this.settings;
    const env = { ...process.env, ...(certPath && { DOCKER_CERT_PATH: certPath, DOCKER_TLS_VERIFY: "1" }) };
    const options = { env, timeout: timeoutMs, maxBuffer: MAX_OUTPUT };
    const { stdout } = await promisify(execFile)("sh", shell, options).catch((error) => {
      // Its own message begins with the whole command.
      const said = error.killed ? `no answer within ${timeoutMs / 1000} s` : error.stderr?.trim().split("\n").at(-1);
      throw Object.assign(error, said ? { message: said } : {});
    });
    return stdout.trim();
  }

  /** A container by its name or full id; undefined if the engine says that there is none. Simultaneous calls share one command. */
  async inspect(container: string): Promise<Inspected | undefined> {
    if (!this.batch) {
      const names = new Set<string>();
      const found = setImmediate().then(() => {
        this.batch = undefined;
        return this.inspectAll([...names]);
      });
      this.batch = { names, found };
    }
    this.batch.names.add(container);
    return (await this.batch.found).find(({ Id, Name }) => Id === container || Name === `/${container}`);
  }

  /** Those of these containers that the engine has. */
  async inspectAll(names: readonly string[]): Promise<readonly Inspected[]> {
    const timeoutMs = pulumi.runtime.isDryRun() ? ANSWER_MS : TIMEOUT_MS;
    const printed = await this.run(["container", "inspect", "--", ...names], { timeoutMs }).catch(
      (error: Error & { readonly stdout?: string; readonly stderr?: string }) => {
        const { stdout = "", stderr = "" } = error;
        const lines = stderr.trim().split("\n");
        if (lines.every((line) => /No such container/i.test(line))) return stdout;
        throw error;
      },
    );
    return JSON.parse(printed);
  }

  private command(args: readonly string[]): readonly string[] {
    const { host, context, sshOpts, caMaterial } = this.settings;
    if (caMaterial) throw new Error("the docker command cannot use the provider's caMaterial; use certPath");
    if (context) return ["docker", "--context", context, ...args];
    if (!host?.startsWith("ssh://")) return ["docker", ...(host ? ["--host", host] : []), ...args];
    // The docker command takes no options for ssh, so it runs on that host.
    const { username, port, hostname } = new URL(host);
    const address = hostname.replace(/^\[|\]$/g, "");
    const silence = progress().silent.get(`${address}:${port || 22}`);
    if (silence !== undefined) throw new Error(silence);
    const login = [...(username ? ["-l", decodeURIComponent(username)] : []), ...(port ? ["-p", port] : [])];
    const there = ["docker", ...args].map(quote).join(" ");
    return ["ssh", ...JSON.parse(sshOpts || "[]"), ...login, "--", address, there];
  }
}

const engines = new Map<string, Engine>();

/** Providers whose hosts no longer exist. */
export const goneProviders = new WeakSet<object>();

/** The engine of a component's provider; undefined if its host is gone, or a preview does not know the provider's settings. */
export async function engineOf(component: pulumi.Resource): Promise<Engine | undefined> {
  // A provider has an output for each of its inputs, also for those that its class does not declare.
  const provider = component.getProvider("docker:index/container:Container") as Settings | undefined;
  if (provider && goneProviders.has(provider)) return undefined;
  const config = new pulumi.Config("docker");
  const values = SETTINGS.map(async (name) => [name, await valueIfKnown(provider ? provider[name] : config.get(name))]);
  const settings: Settings = Object.fromEntries(await Promise.all(values));
  // In a preview the outputs that are not set are unknown, too.
  if (provider && pulumi.runtime.isDryRun() && !settings.host && !settings.context) return undefined;
  const key = JSON.stringify(settings);
  if (!engines.has(key)) engines.set(key, new Engine(settings));
  return engines.get(key);
}
