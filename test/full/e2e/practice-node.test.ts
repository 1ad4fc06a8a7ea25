import assert from "node:assert/strict";
import { existsSync, readFileSync, renameSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import * as docker from "@pulumi/docker";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { BridgeNetwork } from "../../../components/BridgeNetwork.ts";
import { Container, type ContainerArgs } from "../../../components/Container.ts";
import { HostScript } from "../../../components/host-script/HostScript.ts";
import { hostAddress } from "../../../components/lib/cidr.ts";
import { run } from "../../../components/lib/util/run.ts";
import { PracticeNode } from "../../../components/practice-node/PracticeNode.ts";
import { RemoteEngine } from "../../../components/RemoteEngine.ts";
import { ServiceImage } from "../../../components/ServiceImage.ts";
import { SshKey } from "../../../components/ssh-key/SshKey.ts";
import { imageSource } from "../../../stacks/environment/images.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { eventually, messageOf } from "../../support/assertions.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { workshop } from "../../support/workshop.ts";

const FILE = new URL("../../support/hosts/file.sh", import.meta.url);
const IMAGE = new URL("../../support/hosts/image.sh", import.meta.url);
const BROKEN = fileURLToPath(new URL("../../support/images/broken-node", import.meta.url));

describe("a practice node", function () {
  this.timeout(300_000);
  const { name, subnet, work, keyFile } = workshop("dockernet-node");
  const labels = { "dockernet.test": name };
  let stack: TestStack;
  let nodeImage: string;

  before(async () => {
    stack = await inlineStack("practice-node", "test", work);
  });
  after(() => stack.destroy());

  /** One node; its image is the project's own unless another image id is given. */
  const oneNode = (other?: string, readyTimeoutSec?: number) => {
    const network = new BridgeNetwork("lan", { networkName: name, subnet, labels });
    const image =
      other ?? new ServiceImage("node", { source: imageSource("node", "debian") }).imageId;
    const userKey = new SshKey("user-key", { file: keyFile });
    const node = new PracticeNode("node", {
      containerName: name,
      hostname: "docker-node1",
      image,
      network: network.networkName,
      address: hostAddress(subnet, 11),
      volumeName: name,
      userKey,
      readyTimeoutSec,
      labels,
    });
    return { node, image, keyFile: userKey.file, otherKey: userKey.publicKey };
  };
  /** A node, a script on it by a user other than root, and a container on its own engine. */
  const withText =
    (TEXT: string): PulumiFn =>
    async () => {
      const { node, image, keyFile } = oneNode();
      const variables = { FILE: "/root/made", TEXT, JOURNAL: "/root/journal" };
      new HostScript("as-lab", { host: node.userHost, script: FILE, variables });
      const tiny = new HostScript("tiny", {
        host: node.host,
        script: IMAGE,
        variables: { NAME: "tiny" },
      });
      const { provider } = new RemoteEngine("engine", { host: { ...node.host, keyFile } });
      new docker.Container(
        "on-node",
        { name: "on-node", image: tiny.stdout, networkMode: "bridge", restart: "unless-stopped" },
        { provider, deletedWith: node.host.resource },
      );
      return { image, engineVersion: node.engineVersion };
    };
  const program = withText("by lab");
  const onNode = (...command: string[]) => run("docker", ["exec", name, ...command]);
  /** The node's objects on this engine. */
  const left = async () => {
    const filter = ["--filter", `label=dockernet.test=${name}`];
    const kinds = [
      ["ps", "--all", "--quiet"],
      ["volume", "ls", "--quiet"],
      ["network", "ls", "--quiet"],
    ];
    return (await Promise.all(kinds.map((kind) => run("docker", [...kind, ...filter])))).join("");
  };
  const readStateFile = () =>
    readFileSync(join(work, ".pulumi", "stacks", "practice-node", "test.json"), "utf8");
  const failure = (program: PulumiFn) => messageOf(stack.up({ program }));

  it("comes up with systemd, sshd and its own engine, for root and for a user with sudo", async () => {
    await stack.up({ program });
    const outputs = await stack.outputs();
    nodeImage = outputs.image?.value;
    assert.equal(await onNode("systemctl", "is-system-running"), "running");
    assert.equal(
      await onNode("docker", "version", "--format", "{{.Server.Version}}"),
      outputs.engineVersion?.value,
    );
    assert.equal(await onNode("docker", "ps", "--format", "{{.Names}}"), "on-node");
    assert.equal(await onNode("stat", "--format", "%U", "/root/made"), "root");
    assert.equal(
      await runOrUndefined("docker", ["exec", name, "systemctl", "is-active", "etcd"]),
      undefined,
    );
  });

  it("accepts the key, and as many connections at once as a lab needs", async () => {
    const settings = (await onNode("/usr/sbin/sshd", "-T")).split("\n");
    const expected = [
      "passwordauthentication no",
      "permitrootlogin without-password",
      "usedns no",
      "maxsessions 100",
    ];
    assert.deepEqual(
      expected.filter((line) => !settings.includes(line)),
      [],
    );
    assert.ok(settings.includes("maxstartups 100:30:200"));
  });

  it("keeps its keys out of the state and the engine's records, and the key file readable only for its owner", async () => {
    assert.equal(statSync(keyFile).mode & 0o777, 0o600);
    assert.equal(statSync(join(work, "keys")).mode & 0o777, 0o700);
    const state = readStateFile();
    assert.match(state, /"ciphertext"/);
    assert.equal(
      `${state}${await run("docker", ["inspect", name])}`.includes("PRIVATE KEY"),
      false,
    );
  });

  it("shows no change in a second preview", async () => {
    await unchanged({ stack }, { program });
  });

  it("is unchanged after its container is restarted", async () => {
    await run("docker", ["restart", name]);
    await eventually(async () =>
      assert.notEqual(await runOrUndefined("docker", ["exec", name, "docker", "ps"]), undefined),
    );
    assert.equal(await onNode("docker", "ps", "--format", "{{.Names}}"), "on-node");
    assert.equal(await onNode("cat", "/root/made"), "by lab");
    await unchanged({ stack }, { program });
  });

  it("keeps its SSH connection for a while, then closes it and removes its socket", async () => {
    const socket = join(
      homedir(),
      /ControlPath=~\/(\.dockernet-\w+)-%r/.exec(readStateFile())?.[1] ?? assert.fail("none"),
    );
    await stack.preview({ program, refresh: true });
    assert.equal(existsSync(`${socket}-root`), true);
    await eventually(() => assert.equal(existsSync(`${socket}-root`), false), 30_000);
  });

  it("needs its key file for its engine, and writes a lost one again", async () => {
    const lost = join(work, "lost");
    renameSync(keyFile, lost);
    await assert.rejects(
      stack.preview({ program, refresh: true }),
      /Warning: Identity file \S+id_ed25519 not accessible: No such file/,
    );
    // Checks nothing else: a provider that is asked before the file exists remembers the failed
    // login.
    const file = ["**:Command::user-key-file"];
    await stack.up({ program, replace: file, target: file });
    assert.equal(readFileSync(keyFile, "utf8"), readFileSync(lost, "utf8"));
    await unchanged({ stack }, { program, refresh: true });
  });

  it("has an engine on which a Container keeps its anonymous volume, and says why it does not start", async () => {
    const remote = (args: Partial<ContainerArgs>) => async () => {
      const { node, keyFile } = oneNode();
      const tiny = new HostScript("tiny", {
        host: node.host,
        script: IMAGE,
        variables: { NAME: "tiny" },
      });
      const { options } = new RemoteEngine("engine", { host: { ...node.host, keyFile } });
      const common = {
        containerName: "remote",
        image: tiny.stdout,
        network: "none",
        mounts: [{ target: "/data" }],
      };
      new Container("remote", { ...common, healthTimeoutSec: 600, ...args }, options);
    };
    const volume = () =>
      onNode("docker", "inspect", "--format", "{{range .Mounts}}{{.Name}}{{end}}", "remote");
    await stack.up({ program: remote({}) });
    const first = await volume();
    assert.match(
      await failure(remote({ command: ["sleep", "no-luck"], restart: "no" })),
      /Output:.*no-luck/s,
    );
    await stack.up({ program: remote({}) });
    assert.equal(await volume(), first);
    assert.match(
      await failure(remote({ mounts: [{ type: "bind", source: ".", target: "/src" }] })),
      /\/src.*absolute/,
    );
    await stack.up({ program });
  });

  it("has an engine that is not trusted with another host key than its own", async () => {
    const impostor: PulumiFn = async () => {
      const { node, keyFile, otherKey } = oneNode();
      const connection = { ...node.host.connection, hostKey: otherKey };
      const { provider } = new RemoteEngine("engine", {
        host: { ...node.host, connection, keyFile },
      });
      new docker.Network("never", { name: "never" }, { provider });
    };
    assert.match(await failure(impostor), /Host key verification failed/);
    await stack.up({ program });
  });

  it("reports an error if sudo asks for a password", async () => {
    await onNode("mv", "/etc/sudoers.d/lab", "/root/lab");
    const error = /Command \(as-lab@docker-node1\):\s+error: .*\n\s+sudo: a password is required\n/;
    assert.match(await failure(withText("changed")), error);
    await onNode("mv", "/root/lab", "/etc/sudoers.d/lab");
  });

  it("is recreated when it is lost, with its disk and its scripts, without waiting for the old one", async () => {
    await run("docker", ["rm", "--force", name]);
    await stack.up({ program, replace: ["**:Container::node"] });
    assert.equal(await onNode("cat", "/root/made"), "by lab");
    assert.equal(await onNode("docker", "ps", "--format", "{{.Names}}"), "on-node");
    await unchanged({ stack }, { program });
  });

  it("leaves nothing behind, even if it was lost: no container, no volume, no key", async () => {
    await run("docker", ["rm", "--force", name]);
    await stack.destroy();
    assert.equal(await left(), "");
    assert.equal(existsSync(join(work, "keys")), false);
  });

  it("shows its last output when it is not ready in time, or exits", async () => {
    const broken = (fault: string) =>
      run("docker", [
        "build",
        "--quiet",
        "--build-arg",
        `BASE=${nodeImage}`,
        "--build-arg",
        `FAULT=${fault}`,
        BROKEN,
      ]);
    const [mute, ended] = [await broken("sshd"), await broken("exit")];
    try {
      const late = await failure(async () => void oneNode(mute, 8));
      assert.match(
        late,
        /node dockernet-node-\w+ .* 8 s \(.*refused\).*\n.*Started docker.service/s,
      );
      await stack.destroy(); // the node would keep its image
      assert.match(
        await failure(async () => void oneNode(ended)),
        /node dockernet-node-\w+ ended .*\s+no systemd today/,
      );
    } finally {
      await stack.destroy();
      await run("docker", ["image", "rm", mute, ended]);
      assert.equal(await left(), "");
    }
  });
});
