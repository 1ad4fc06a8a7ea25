import { lookup } from "node:dns/promises";
import { existsSync, readFileSync } from "node:fs";
import { run } from "../../components/internal/util/run.ts";
import { which } from "../../toolchain/run.ts";

const RESOLVER_FILES = ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"];
/** The images install their packages from this archive, which a network may serve from a cache. */
const DEBIAN_ARCHIVE = "http://deb.debian.org";
const PROXY_VARIABLES = ["http_proxy", "https_proxy", "HTTP_PROXY", "HTTPS_PROXY"];
const URL_VARIABLES = ["PIP_INDEX_URL", "DOCKERNET_PULUMI_MIRROR"];
/** Commands that print the URLs from which a tool downloads. */
const URL_COMMANDS = [
  // `npm config get registry` refuses to print a URL with a password. This command masks passwords.
  ["sh", "-c", "npm config list --long | grep '^registry = '"],
  ["go", "env", "GOPROXY"],
  ["docker", "info", "--format", '{{join .RegistryConfig.Mirrors " "}}'],
] as const;

/** Returns the IPv4 addresses of this machine's name servers. */
export function nameServerAddresses(): string[] {
  const texts = RESOLVER_FILES.filter(existsSync).map((file) => readFileSync(file, "utf8"));
  return texts.join("\n").match(/(?<=^nameserver\s+)\d+(\.\d+){3}/gm) ?? [];
}

const nameServers = (): string[] =>
  nameServerAddresses().flatMap((address) => [`udp:${address}:53`, `tcp:${address}:53`]);

const withScheme = (proxy: string) => (proxy.includes("://") ? proxy : `http://${proxy}`);

async function downloadUrls(env: NodeJS.ProcessEnv): Promise<URL[]> {
  const installed = URL_COMMANDS.filter(([program]) => which(program));
  const printed = await Promise.all(installed.map(([program, ...args]) => run(program, args)));
  const proxies = PROXY_VARIABLES.flatMap((name) => env[name] || []).map(withScheme);
  const mirrors = URL_VARIABLES.map((name) => env[name]);
  const settings = [DEBIAN_ARCHIVE, ...proxies, ...mirrors, ...printed];
  const urls = settings.join(" ").match(/\w+:\/\/[^\s,|]+/g) ?? [];
  return urls.flatMap((url) => URL.parse(url) ?? []).filter(({ hostname }) => hostname !== "");
}

async function serversOf({ hostname, port, protocol }: URL): Promise<string[]> {
  const found = await lookup(hostname, { family: 4, all: true }).catch((error) => {
    // Behind a proxy, or offline, a name has no address. The tests can still run there.
    if (error.code !== "ENOTFOUND")
      console.warn(`a world may be unable to reach ${hostname}: ${error.message}`);
    return [];
  });
  const defaultPort = protocol === "https:" ? 443 : 80;
  return found.map(({ address }) => `tcp:${address}:${port || defaultPort}`);
}

/**
 * Returns this machine's name servers, proxies and package servers, each as PROTOCOL:ADDRESS:PORT.
 * A world may reach these servers even at private addresses.
 */
export async function outsideServers(env: NodeJS.ProcessEnv): Promise<string[]> {
  const urls = await downloadUrls(env);
  const packageServers = await Promise.all(urls.map(serversOf));
  return [...new Set([...nameServers(), ...packageServers.flat()])];
}
