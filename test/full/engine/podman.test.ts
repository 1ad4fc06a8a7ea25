import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Container } from "../../../components/container/Container.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { eventually } from "../../support/assertions.ts";
import { imagesFrom } from "../../support/images/origin.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { workshop } from "../../support/workshop.ts";

/**
 * Podman's containers.conf. The file sets lower ulimits, because Podman's defaults need a
 * capability that a test machine may lack.
 */
const SETTINGS = `[containers]
default_ulimits = ["nofile=1024:1024", "nproc=1024:1024"]
[engine]
cgroup_manager = "cgroupfs"
events_logger = "file"
`;

describe("Podman as DOCKER_HOST", function () {
  this.timeout(300_000);
  const { name, work } = workshop();
  // Podman reserves 10.88.0.0/16. Any other fixed subnet is free, because Podman runs in a separate
  // network namespace.
  const subnet = "172.30.5.0/24";
  const DOCKER_HOST = `unix://${join(work, "podman.sock")}`;
  const podman = (...words: string[]) => run("docker", words, { env: { DOCKER_HOST } });
  let service: ChildProcess;

  before(async () => {
    const CONTAINERS_CONF = join(work, "containers.conf");
    writeFileSync(CONTAINERS_CONF, SETTINGS);
    const folders = ["root", "runroot", "tmpdir", "network-config-dir"].map(
      (each) => `--${each}=${join(work, each)}`,
    );
    const command = [
      "podman",
      ...folders,
      "--storage-driver=vfs",
      "system",
      "service",
      "--time=0",
      DOCKER_HOST,
    ];
    // Run Podman in separate namespaces, so that its bridges, firewall rules and mounts disappear
    // when the process exits.
    const env = { ...process.env, CONTAINERS_CONF };
    const withLoopback = ["sh", "-euc", 'ip link set lo up; exec "$@"', "sh"];
    service = spawn("unshare", ["--net", "--mount", ...withLoopback, ...command], {
      env,
      stdio: "ignore",
    });
    await eventually(() => podman("version"));
    const image = await run("docker", [
      "image",
      "inspect",
      "--format",
      "{{.Id}}",
      debianImage(imagesFrom()),
    ]);
    await run("sh", [
      "-euc",
      'docker save "$1" | docker --host "$2" load',
      "sh",
      image,
      DOCKER_HOST,
    ]);
    await podman("tag", image, `localhost/${name}:1`);
  });
  after(async () => {
    service.kill();
    await once(service, "exit");
  });

  it("deploys a network and a container, previews no changes with or without a refresh, and removes both in a destroy", async () => {
    const stack = await inlineStack("podman", name, work);
    stack.workspace.envVars.DOCKER_HOST = DOCKER_HOST;
    const program = async () => {
      const network = new BridgeNetwork("net", { networkName: name, subnet }).networkName;
      const publish = { port: 8080, containerPort: 80 };
      new Container("it", {
        containerName: name,
        image: `localhost/${name}:1`,
        network,
        command: ["sleep", "999"],
        publish,
      });
    };
    try {
      await stack.up({ program });
      assert.equal(
        await podman("inspect", "--type=container", "--format", "{{.State.Status}}", name),
        "running",
      );
      for (const refresh of [false, true]) await unchanged({ stack }, { program, refresh });
    } finally {
      await stack.destroy();
    }
    assert.equal(await podman("ps", "--all", "--quiet"), "");
    assert.equal(await podman("network", "ls", "--quiet", "--filter", `name=${name}`), "");
  });
});
