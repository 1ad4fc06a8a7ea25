import assert from "node:assert/strict";
import { existsSync, readFileSync, renameSync, statSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import * as docker from "@pulumi/docker";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { Container, type ContainerArgs } from "../../../components/container/Container.ts";
import { HostScript } from "../../../components/host/HostScript.ts";
import { RemoteEngine } from "../../../components/host/RemoteEngine.ts";
import { SshKey } from "../../../components/host/SshKey.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { PracticeNode } from "../../../components/practice/PracticeNode.ts";
import { imageSource } from "../../../stacks/environment/images.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { eventually, messageOf, naming } from "../../support/assertions.ts";
import { bringImages } from "../../support/images/bring.ts";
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

  before(async () => {
    stack = await inlineStack("practice-node", "test", work);
  });
  after(() => stack.destroy());

  /**
   * Declares one practice node. The node uses the project's node image unless `other` gives an
   * image id.
   */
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
  /**
   * Returns a program with a practice node, a script that a non-root user runs on the node, and a
   * container on the node's engine.
   */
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
      const { options } = new RemoteEngine("engine", { host: { ...node.host, keyFile } });
      new docker.Container(
        "on-node",
        { name: "on-node", image: tiny.stdout, networkMode: "bridge", restart: "unless-stopped" },
        options,
      );
      return { image, engineVersion: node.engineVersion };
    };
  const program = withText("by lab");
  const onNode = (...command: string[]) => run("docker", ["exec", name, ...command]);
  /**
   * Returns the ids of this test's containers, volumes and networks on the workstation's engine.
   */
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

  it("starts with systemd, sshd and a Docker engine, and runs scripts as root and through sudo", async () => {
    await stack.up({ program });
    const outputs = await stack.outputs();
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

  it("configures sshd for key-only logins and 100 concurrent sessions", async () => {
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

  it("keeps private keys out of the Pulumi state and `docker inspect`, and lets only the owner read the key file", async () => {
    assert.equal(statSync(keyFile).mode & 0o777, 0o600);
    assert.equal(statSync(join(work, "keys")).mode & 0o777, 0o700);
    const state = readStateFile();
    assert.match(state, /"ciphertext"/);
    assert.equal(
      `${state}${await run("docker", ["inspect", name])}`.includes("PRIVATE KEY"),
      false,
    );
  });

  it("previews no changes after the first update", async () => {
    await unchanged({ stack }, { program });
  });

  it("keeps its files and inner containers, and previews no changes, after its container is restarted", async () => {
    await run("docker", ["restart", name]);
    await eventually(async () =>
      assert.notEqual(await runOrUndefined("docker", ["exec", name, "docker", "ps"]), undefined),
    );
    assert.equal(await onNode("docker", "ps", "--format", "{{.Names}}"), "on-node");
    assert.equal(await onNode("cat", "/root/made"), "by lab");
    await unchanged({ stack }, { program });
  });

  it("keeps the shared SSH connection open after a preview, and removes the control socket within 30 seconds", async () => {
    const socket = join(
      homedir(),
      /ControlPath=~\/(\.dockernet-\w+)-%r/.exec(readStateFile())?.[1] ?? assert.fail("none"),
    );
    await stack.preview({ program, refresh: true });
    assert.equal(existsSync(`${socket}-root`), true);
    await eventually(() => assert.equal(existsSync(`${socket}-root`), false), 30_000);
  });

  it("fails a refresh when the SSH key file is missing, and rewrites the file when its resource is replaced", async () => {
    const lost = join(work, "lost");
    renameSync(keyFile, lost);
    await assert.rejects(
      stack.preview({ program, refresh: true }),
      /Warning: Identity file \S+id_ed25519 not accessible: No such file/,
    );
    // Target only the key file. If the Docker provider connects before the file exists, the
    // provider remembers the failed SSH login.
    const file = ["**:Command::user-key-file"];
    await stack.up({ program, replace: file, target: file });
    assert.equal(readFileSync(keyFile, "utf8"), readFileSync(lost, "utf8"));
    await unchanged({ stack }, { program, refresh: true });
  });

  it("runs a Container that shows its output when it fails to start, keeps its anonymous volume, and refuses a relative bind mount", async () => {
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

  it("refuses to connect to the node's engine when the SSH host key does not match", async () => {
    const impostor: PulumiFn = async () => {
      const { node, keyFile, otherKey } = oneNode();
      const connection = { ...node.host.connection, hostKey: otherKey };
      const { provider } = new RemoteEngine("engine", {
        host: { ...node.host, connection, keyFile },
      });
      new docker.Network("never", { name: "never" }, { provider });
    };
    naming("docker-node1", "hostKey")({ message: await failure(impostor) });
    await stack.up({ program });
  });

  it("reports an error if sudo asks for a password", async () => {
    await onNode("mv", "/etc/sudoers.d/lab", "/root/lab");
    naming(
      "docker-node1",
      "lab ALL=(ALL) NOPASSWD",
    )({ message: await failure(withText("changed")) });
    await onNode("mv", "/root/lab", "/etc/sudoers.d/lab");
  });

  it("is recreated with its volume and its scripts' files after its container is deleted, without waiting for the old node", async () => {
    await run("docker", ["rm", "--force", name]);
    await stack.up({ program, replace: ["**:Container::node"] });
    assert.equal(await onNode("cat", "/root/made"), "by lab");
    assert.equal(await onNode("docker", "ps", "--format", "{{.Names}}"), "on-node");
    await unchanged({ stack }, { program });
  });

  it("leaves no container, volume or key after a destroy, even if its container was already deleted", async () => {
    await run("docker", ["rm", "--force", name]);
    await stack.destroy();
    assert.equal(await left(), "");
    assert.equal(existsSync(join(work, "keys")), false);
  });

  it("shows its last output when it exits or does not become ready in time", async () => {
    const [nodeImage] = await bringImages(["node"]);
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
    const mute = await broken("sshd");
    const ended = await broken("exit");
    try {
      const late = await failure(async () => void oneNode(mute, 8));
      assert.match(
        late,
        /node dockernet-node-\w+ .* 8 s \(.*refused\).*\n.*Started docker.service/s,
      );
      await stack.destroy(); // An existing node would keep its old image.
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
