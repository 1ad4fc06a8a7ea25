import assert from "node:assert/strict";
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { runCommand, sshShell } from "../../../components/internal/shell/hostShell.ts";
import { parseAssignments } from "../../../components/internal/state/variables.ts";
import { run } from "../../../components/internal/util/run.ts";
import { CAPABILITIES } from "../../../components/practice/PracticeNode.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { eventually } from "../../support/assertions.ts";
import { writeFiles } from "../../support/compose/projects.ts";
import { makeKey } from "../../support/hosts/bareHosts.ts";
import { bareImage } from "../../support/images/hosts.ts";
import { installPackage } from "../../support/package/built.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  resolved,
  textOf,
} from "../../support/stacks/registered.ts";
import { type Request, recordRequests } from "../../support/stacks/requests.ts";
import { scratchFolder, workshop } from "../../support/workshop.ts";

const EXAMPLE = join(PROJECT, "examples/hcloud");
const SERVER = "hcloud:index/server:Server";
const METADATA = "169.254.169.254";
/** The test's server gets this address (RFC 5737) in place of the metadata service's address. */
const STAND_IN = "192.0.2.254";
const OTHER_SERVICE = "192.0.2.253";

/**
 * Connects two namespaces to a host: `cloud` with a TCP server at both addresses, and `container`,
 * whose packets the host forwards. Prints each request that gets an answer.
 */
const REQUESTS = `echo 1 >/proc/sys/net/ipv4/ip_forward
  connect() {
    ip netns add $1
    ip link add $1 up type veth peer name eth0 netns $1
    ip address add $2.1/24 dev $1
    ip -n $1 address add $2.$3/24 dev eth0
    ip -n $1 link set eth0 up
    ip -n $1 route add default via $2.1
  }
  connect container 198.51.100 2
  connect cloud 192.0.2 253
  ip -n cloud address add ${STAND_IN}/24 dev eth0
  ip netns exec cloud python3 -c 'import socket, time; s = socket.create_server(("", 80)); time.sleep(60)' >/dev/null 2>&1 &
  until ip netns exec cloud ss -Hltn | grep -q :80; do sleep 0.2; done
  for address in ${OTHER_SERVICE} ${STAND_IN}; do
    request="exec 3<>/dev/tcp/$address/80"
    if timeout 5 bash -c "$request"; then echo host $address; fi
    if ip netns exec container timeout 5 bash -c "$request"; then echo container $address; fi
  done`;

/** Puts the example next to the packed package, with the example's version of @pulumi/hcloud. */
async function installExample(): Promise<string> {
  const { program } = await installPackage(scratchFolder());
  const folder = join(program, "example");
  cpSync(EXAMPLE, folder, { recursive: true });
  const { dependencies } = JSON.parse(readFileSync(join(folder, "package.json"), "utf8"));
  // An installation would bring a second SDK, which the mocks do not reach.
  const pack = ["pack", "--silent", `@pulumi/hcloud@${dependencies["@pulumi/hcloud"]}`];
  const tarball = await run("npm", pack, { cwd: folder });
  const target = join(folder, "node_modules/@pulumi/hcloud");
  mkdirSync(target, { recursive: true });
  await run("tar", ["-xzf", join(folder, tarball), "-C", target, "--strip-components=1"]);
  return folder;
}

describe("the example for Hetzner Cloud", function () {
  this.timeout(600_000);
  const { name, work } = workshop("dockernet-cloud-init");
  const keyFile = (key: string) => join(work, key);
  const publicKeys: Record<string, string> = {};
  let folder: string;
  let seen: Registered[];
  let requests: Request[];
  let outputs: Record<"clientUrls" | "addresses" | "knownHosts", unknown>;

  function outputsOf({ type, name }: Registered) {
    if (type === SERVER) return { ipv4Address: `203.0.113.${name.at(-1)}` };
    if (type !== "command:local:Command" || !publicKeys[name]) return undefined;
    const pair = `${readFileSync(keyFile(name), "utf8")}${publicKeys[name]}`;
    // The mocks ignore `additionalSecretOutputs`.
    return { stdout: pulumi.secret(`<dockernet:1>\n${pair}\n</dockernet:1>`) };
  }

  before(async () => {
    folder = await installExample();
    for (const key of ["user", "node1-host", "node2-host"])
      publicKeys[key] = await makeKey(keyFile(key));
    seen = await recordResources({ project: "etcd-on-hcloud", stack: "dev" }, outputsOf);
    requests = recordRequests();
    const node2 = JSON.stringify({ serverType: "cpx22", location: "fsn1" });
    pulumi.runtime.setAllConfig({ "etcd-on-hcloud:node2": node2 });
    cpSync(join(folder, "index.ts"), join(folder, "index.mts"));
    const { clientUrls, addresses, knownHosts } = await import(join(folder, "index.mts"));
    outputs = await resolved(pulumi.output({ clientUrls, addresses, knownHosts }));
    pulumi.runtime.setAllConfig({});
  });
  after(() => run("sh", ["-c", `docker rm --force --volumes ${name} 2>&1 || :`]));

  it("passes the type checker", () => run("tsc", ["--noEmit", "--project", folder]));

  it("runs each member on a protected server, and reaches the member's host with its own key", () => {
    assert.deepEqual(outputs.clientUrls, {
      node1: "https://10.0.8.11:2379",
      node2: "https://10.0.8.12:2379",
    });
    const requestOf = (resource: string) => requests.find((each) => each.getName() === resource);
    for (const node of ["node1", "node2"]) {
      const member = `etcd-${node}@${node}`;
      const { connection } = inputsOf(seen, "command:remote:Command", member);
      const { host, hostKey } = (connection as { value: Record<string, unknown> }).value;
      assert.equal(host, `203.0.113.${node.at(-1)}`);
      assert.equal(textOf(hostKey), publicKeys[`${node}-host`]);
      assert.ok(requestOf(member)?.getDeletedwith().endsWith(`${SERVER}::${node}`));
      assert.equal(requestOf(node)?.getProtect(), true);
    }
  });

  it("changes the type and the location of only the server that has settings", () => {
    const placeOf = (node: string) => {
      const { serverType, location } = inputsOf(seen, SERVER, node);
      return [serverType, location];
    };
    assert.deepEqual(placeOf("node1"), ["cpx12", "nbg1"]);
    assert.deepEqual(placeOf("node2"), ["cpx22", "fsn1"]);
  });

  it("exports the addresses, and writes the user's key to a file that git ignores", async () => {
    assert.deepEqual(outputs.addresses, { node1: "203.0.113.1", node2: "203.0.113.2" });
    const { stdin } = inputsOf(seen, "command:local:Command", "user-file");
    const { FILE = "" } = parseAssignments(textOf(stdin));
    assert.equal(FILE, ".keys/dev");
    await run("git", ["init", "--quiet"], { cwd: folder });
    assert.equal(await run("git", ["check-ignore", FILE], { cwd: folder }), FILE);
  });

  it("has secret user data, from which Debian's cloud-init installs the exported host key for root alone", async () => {
    const { userData } = inputsOf(seen, SERVER, "node1");
    assert.equal(typeof userData, "object");
    const seed = scratchFolder();
    writeFiles(seed, {
      "seed/nocloud/user-data": textOf(userData).replaceAll(METADATA, STAND_IN),
      "seed/nocloud/meta-data": { "instance-id": "node1", "public-keys": [publicKeys.user] },
    });
    const base = `BASE=${await bareImage("trixie")}`;
    const context = join(PROJECT, "test/support/images/cloud-init");
    const image = await run("docker", ["build", "--quiet", "--build-arg", base, context], {
      env: { BUILDX_BUILDER: "default" },
    });
    await run("docker", [
      "create",
      ...["--name", name, "--tty", "--volume", "/var/lib/docker"],
      ...CAPABILITIES.flatMap((each) => ["--cap-add", each]),
      ...["seccomp", "apparmor"].flatMap((each) => ["--security-opt", `${each}=unconfined`]),
      ...["/run:exec", "/run/lock", "/tmp:exec"].flatMap((each) => ["--tmpfs", each]),
      image,
    ]);
    await run("docker", ["cp", `${seed}/.`, `${name}:/var/lib/cloud`]);
    await run("docker", ["start", name]);

    const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    const address = await run("docker", ["inspect", "--format", format, name]);
    writeFiles(work, { known_hosts: String(outputs.knownHosts) });
    // The container stands in for the server at the exported address.
    const options = [
      "HostKeyAlias=203.0.113.1",
      `UserKnownHostsFile=${join(work, "known_hosts")}`,
      "StrictHostKeyChecking=yes",
      "BatchMode=yes",
    ];
    const flags = options.flatMap((each) => ["-o", each]);
    const shell = sshShell({ address, user: "root", port: 22 }, [
      "-F",
      "none",
      "-i",
      keyFile("user"),
      ...flags,
    ]);
    await eventually(() => runCommand(shell, ["true"]), 120_000, 1_000);

    const keyLine = readFileSync(keyFile("node1-host"), "utf8").split("\n")[3] ?? "";
    const copies = `cloud-init status --wait >/dev/null
      grep -rlF --exclude-dir=seed -e "$1" /etc /run/cloud-init /var/lib/cloud /var/log | xargs stat -c '%U %a' | sort -u`;
    assert.equal(
      await runCommand(shell, ["sh", "-c", copies, "sh", keyLine]),
      "root 400\nroot 600",
    );
  });

  it("keeps only containers from a stand-in for the metadata service, also after a reboot", async () => {
    const onServer = (script: string) => run("docker", ["exec", name, "sh", "-euc", script]);
    const expected = [`host ${OTHER_SERVICE}`, `container ${OTHER_SERVICE}`, `host ${STAND_IN}`];
    assert.deepEqual((await onServer(REQUESTS)).split("\n"), expected);

    await run("docker", ["restart", name]);
    await eventually(() => onServer("systemctl is-active ssh"), 120_000, 1_000);
    assert.deepEqual((await onServer(REQUESTS)).split("\n"), expected);
  });
});
