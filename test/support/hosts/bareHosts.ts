import assert from "node:assert/strict";
import { cpSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { CAPABILITIES } from "../../../components/practice/PracticeNode.ts";
import { eventually } from "../assertions.ts";
import { bareImage, type Release, stockedImage } from "../images/hosts.ts";
import { type HostRegistry, serveImages } from "../online/hostRegistry.ts";
import { workshop } from "../workshop.ts";
import { type CloudShape, makePublicSide, publicAddress } from "./publicSide.ts";

/**
 * A script that lists a host's packages, systemd units, users, interfaces and files. The list omits
 * logs and the bookkeeping files of apt, dpkg, sudo and systemd.
 */
const CONTENTS = `dpkg-query -W -f '\${Package} \${db:Status-Status}\\n' | grep -v ' not-installed$'
  systemctl list-unit-files --no-legend --state=enabled,disabled,masked,masked-runtime | awk '{ print $1, $2 }'
  cat /etc/passwd /etc/group; ls /sys/class/net
  find / /var/lib/docker -xdev | grep -Ev '^/var/(log|cache|backups|lib/(apt|dpkg|systemd|sudo|wtmpdb|lastlog))/|^/etc/[a-z]+-$|/.sudo_as_admin' | sort -u`;

export async function makeKey(file: string): Promise<string> {
  for (const each of [file, `${file}.pub`]) rmSync(each, { force: true });
  await run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-C", "", "-f", file]);
  return readFileSync(`${file}.pub`, "utf8").trim();
}

/** The public address of a machine that belongs to no cluster. */
export const STRANGER = publicAddress(200);

export type BareHosts = Awaited<ReturnType<typeof makeBareHosts>>;

export interface Surroundings {
  /** The MTU of the hosts' LAN. */
  readonly mtu?: number | undefined;
  /** By default the hosts have no public addresses. */
  readonly cloud?: CloudShape | undefined;
  /**
   * True if the hosts install from Debian's mirror, which takes half a minute for Docker. By default
   * they have the packages of test/support/images/stocked/stock.sh on their disks.
   */
  readonly hasMirror?: boolean | undefined;
}

/** Provides two bare hosts for the duration of the calling suite. */
export function bareHostsOfSuite(release: Release, surroundings?: Surroundings): () => BareHosts {
  let hosts: BareHosts;
  before(async () => {
    hosts = await makeBareHosts(release, surroundings);
  });
  after(() => hosts?.remove());
  return () => hosts;
}

/**
 * Creates the bare hosts h1 and h2: two containers that stand in for freshly installed virtual
 * machines, on a private LAN.
 */
export async function makeBareHosts(release: Release, surroundings: Surroundings = {}) {
  const { mtu = 1500, cloud, hasMirror } = surroundings;
  const { name: lan, subnet, work } = workshop("dockernet-bare");
  const image = await (hasMirror ? bareImage(release) : stockedImage(release));
  const gateway = hostAddress(subnet, 1);
  let registry: HostRegistry;
  const keyFile = join(work, "id_ed25519");
  await makeKey(keyFile);
  let publicSide: Awaited<ReturnType<typeof makePublicSide>> | undefined;
  const publicAddresses = new Map<string, string>();
  const hostNumbered = (number: number) => ({
    name: `h${number}`,
    address: hostAddress(subnet, number + 10),
    user: "admin",
    keyFile,
    sudo: true,
    port: 22,
    hostKey: "",
  });
  /** The value of the setting `hosts` that describes the hosts. */
  const settings = [1, 2].map(hostNumbered);
  const settingsOf = (name: string) =>
    settings.find((each) => each.name === name) ?? assert.fail(name);
  const container = (name: string) => `${lan}-${name}`;
  const on = (name: string, script: string) =>
    run("docker", ["exec", container(name), "sh", "-euc", script]);
  const booted = (name: string) =>
    eventually(() => on(name, "systemctl is-active ssh"), 120_000, 500);

  /** Generates a new SSH host key for a host, and authorizes the user's current key on the host. */
  const installKeys = async (name: string) => {
    const folder = join(work, name);
    mkdirSync(folder, { recursive: true });
    settingsOf(name).hostKey = await makeKey(join(folder, "ssh_host_ed25519_key"));
    cpSync(`${settingsOf(name).keyFile}.pub`, join(folder, "authorized_keys"));
    await run("docker", ["cp", `${folder}/.`, `${container(name)}:/etc/ssh`]);
  };
  let lastSpareNumber = 100;
  let lastPublicNumber = 10;
  const changePublicAddress = async (name: string) => {
    if (!publicSide) return;
    lastPublicNumber += 1;
    const address = publicAddress(lastPublicNumber);
    const machine = { container: container(name), privateAddress: settingsOf(name).address };
    await publicSide.assign(machine, address);
    publicAddresses.set(name, address);
  };
  const create = async (name: string) => {
    await run("docker", [
      "create",
      "--name",
      container(name),
      "--hostname",
      name,
      "--label",
      `dockernet.test=${lan}`,
      "--tty",
      "--network",
      lan,
      "--ip",
      settingsOf(name).address,
      "--volume",
      "/var/lib/docker",
      "--stop-timeout",
      "30",
      "--cgroupns=private",
      ...CAPABILITIES.flatMap((each) => ["--cap-add", each]),
      ...["seccomp", "apparmor"].flatMap((each) => ["--security-opt", `${each}=unconfined`]),
      ...["/run:exec", "/run/lock", "/tmp:exec"].flatMap((each) => ["--tmpfs", each]),
      image,
    ]);
    await changePublicAddress(name);
    await installKeys(name);
    await start(name);
    await on(name, registry.connect);
  };
  const start = async (name: string) => {
    await run("docker", ["start", container(name)]);
    await booted(name);
  };
  const discard = async (name: string) => {
    await publicSide?.release(container(name));
    await run("docker", ["rm", "--force", "--volumes", container(name)]);
  };

  await run("docker", [
    "network",
    "create",
    "--subnet",
    subnet,
    "--opt",
    `com.docker.network.driver.mtu=${mtu}`,
    lan,
  ]);
  const remove = async () => {
    registry?.close();
    for (const { name } of settings) await discard(name);
    if (publicSide) await discard("stranger").then(publicSide.remove);
    await run("docker", ["network", "rm", lan]);
  };
  try {
    registry = await serveImages(gateway);
    if (cloud) {
      publicSide = await makePublicSide(`${lan}-public`, cloud);
      const place = ["--network", publicSide.network, "--ip", STRANGER];
      const marks = ["--name", container("stranger"), "--label", `dockernet.test=${lan}`];
      await run("docker", ["run", "--detach", ...marks, ...place, image, "sleep", "infinity"]);
    }
    for (const { name } of settings) await create(name);
  } catch (error) {
    await remove();
    throw error;
  }
  return {
    settings,
    /** This machine's address on the hosts' LAN. */
    gateway,
    /** The image registry on this machine from which the hosts pull. */
    registry,
    /** Returns a host's public address, or without a cloud the host's only address. */
    sshAddress: (name: string) => publicAddresses.get(name) ?? settingsOf(name).address,
    changePublicAddress,
    /** In a cloud, the container of the machine at {@link STRANGER}. */
    stranger: container("stranger"),
    /** Creates a further host, such as h3. */
    async add() {
      const host = hostNumbered(settings.length + 1);
      settings.push(host);
      await create(host.name);
      return host;
    },
    /** Runs a script on a host, as root. */
    on,
    copyTo: (name: string, file: string, path: string) =>
      run("docker", ["cp", "--follow-link", file, `${container(name)}:${path}`]),
    start,
    stop: (name: string) => run("docker", ["stop", container(name)]),
    cutPower: (name: string) => run("docker", ["kill", container(name)]),
    /**
     * Replaces the addresses of a host's eth0 until the host restarts. Outgoing connections use the
     * first address. This machine's `ip` does the work, because a bare host has no `ip` command.
     */
    async setAddresses(name: string, addresses: readonly string[]) {
      const pid = await run("docker", ["inspect", "--format", "{{.State.Pid}}", container(name)]);
      const commands = [
        "address flush dev eth0",
        ...addresses.map((address) => `address add ${address}/24 dev eth0`),
        `route add default via ${gateway}`,
      ];
      await run("nsenter", ["--target", pid, "--net", "ip", "-batch", "-"], {
        input: `${commands.join("\n")}\n`,
      });
    },
    /** Simulates a reinstallation: recreates the host with an empty disk and a new SSH host key. */
    async rebuild(name: string) {
      await discard(name);
      settingsOf(name).port = 22;
      await create(name);
    },
    /** Replaces a host with a new machine that has other addresses. */
    async replace(name: string) {
      await discard(name);
      lastSpareNumber += 1;
      settingsOf(name).address = hostAddress(subnet, lastSpareNumber);
      await create(name);
    },
    /** Changes a host's SSH port, host key and user key, as Vagrant does. */
    async changeLogin(name: string) {
      const own = settingsOf(name);
      Object.assign(own, { port: own.port + 1000, keyFile: join(work, `id_${name}_${own.port}`) });
      await makeKey(own.keyFile);
      await installKeys(name);
      await on(
        name,
        `echo Port ${own.port} >/etc/ssh/sshd_config.d/port.conf; systemctl restart ssh`,
      );
    },
    contents: (name: string) => on(name, CONTENTS).then((text) => text.split("\n")),
    remove,
  };
}

/** Asserts that a host's packages, units, users and files equal the earlier listing `before`. */
export async function isAsItWas(
  hosts: BareHosts,
  name: string,
  before: readonly string[],
): Promise<void> {
  assertSameContents(await hosts.contents(name), before);
}

/**
 * Asserts that two listings have the same lines. A failure shows only the added and removed lines.
 */
export function assertSameContents(now: readonly string[], before: readonly string[]): void {
  const was = new Set(before);
  const is = new Set(now);
  const only = (some: Set<string>, others: Set<string>) =>
    [...some].filter((line) => !others.has(line));
  assert.deepEqual({ added: only(is, was), removed: only(was, is) }, { added: [], removed: [] });
}
