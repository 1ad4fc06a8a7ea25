import assert from "node:assert/strict";
import { randomBytes, randomInt } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { Container, type ContainerArgs } from "../../../components/container/Container.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import { defaultPort, defaultSubnet } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { sourceHere } from "../../support/package/examples.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { objectsNamedLike, scratchFolder, uniqueName } from "../../support/workshop.ts";

describe("Containers that use the options of a Compose service", function () {
  this.timeout(300_000);
  const name = uniqueName("test");
  const identity = { project: "compose", stack: name };
  const [front, back] = [0, 1].map((index) => defaultSubnet(identity, index)) as [string, string];
  const port = defaultPort(identity, 0);
  const at = (subnet: string, host: number) => subnet.replace(/0\/24$/, String(host));
  const half = (subnet: string) => subnet.replace("0/24", "128/25");
  const secret = randomBytes(12).toString("hex");
  const work = scratchFolder();
  const envFile = join(work, "app.env");
  const sleep = ["sleep", "1000"];
  const randomPart = randomInt(1, 65_535).toString(16);
  let stack: TestStack;
  let source: Awaited<ReturnType<typeof sourceHere>>;
  let reference: string;

  /**
   * Returns each service twice: as Container arguments, and as the equivalent `docker run` options.
   * Compose's keys are named after those options.
   */
  const services = (): Record<
    string,
    readonly [args: Partial<ContainerArgs>, options: string]
  > => ({
    web: [
      {
        dropCapabilities: [],
        address: at(front, 9),
        networks: [{ name: `${name}-back`, address: at(back, 9), aliases: ["site"] }],
        ports: [
          { port, lastPort: port + 1, containerPort: 8080 },
          { port, containerPort: 53, protocol: "udp" },
        ],
        extraHosts: { gateway: "host-gateway", other: "10.0.0.7" },
        dns: ["10.0.0.53"],
      },
      `--restart unless-stopped --ip ${at(front, 9)} -p 127.0.0.1:${port}-${port + 1}:8080-8081 -p 127.0.0.1:${port}:53/udp
       --add-host gateway:host-gateway --add-host other:10.0.0.7 --dns 10.0.0.53`,
    ],
    store: [
      {
        readOnly: true,
        volume: { name: `${name}-data`, path: "/data" },
        mounts: [
          { type: "bind", source: work, target: "/given", readOnly: true },
          { type: "tmpfs", target: "/scratch" },
        ],
        memory: 64,
        cpus: 0.5,
        restart: "always",
      },
      `--cap-drop ALL --read-only -v ${name}-data:/data -v ${work}:/given:ro --tmpfs /scratch -m 64m --cpus 0.5 --restart always`,
    ],
    worker: [
      {
        user: "1000:1000",
        workingDir: "/tmp",
        entrypoint: ["env"],
        environment: { MODE: "fast" },
        capabilities: ["NET_RAW", "CAP_CHOWN"],
        logging: { driver: "json-file", options: { "max-size": "1m" } },
        restart: "on-failure",
      },
      `--cap-drop ALL --cap-add NET_RAW --cap-add CHOWN -u 1000:1000 -w /tmp --entrypoint env -e MODE=fast
       --log-driver json-file --log-opt max-size=1m --restart on-failure`,
    ],
    supervisor: [
      {
        init: false,
        securityOpts: [],
        stopSignal: "SIGKILL",
        stopGraceSec: 25,
        sysctls: { "net.ipv4.ip_forward": "0" },
        ulimits: [
          { name: "nofile", soft: 1000, hard: 2000 },
          { name: "core", soft: 0, hard: 0 },
        ],
        envFiles: [envFile],
        environment: { MODE: "given" },
        mounts: [{ type: "bind", source: "./docs", target: "/docs", readOnly: true }],
        publish: { port: 0, containerPort: 80 },
      },
      `--restart unless-stopped --cap-drop ALL --init=false --stop-signal SIGKILL --stop-timeout 25 --sysctl net.ipv4.ip_forward=0
       --ulimit nofile=1000:2000 --ulimit core=0:0 -e MODE=given -e TOKEN=${secret}#1 -v ${resolve("docs")}:/docs:ro -p 127.0.0.1:0:80`,
    ],
    slow: [
      { healthcheck: pulumi.secret(`sleep 6 # ${secret}`) },
      "--restart unless-stopped --cap-drop ALL",
    ],
    checked: [
      {
        healthcheck: {
          tests: ["CMD", "test", "-d", "/"],
          interval: "2s",
          timeout: "1m",
          retries: 7,
          startPeriod: "90s",
        },
      },
      "--restart unless-stopped --cap-drop ALL",
    ],
    migration: [{ job: true, command: ["true"] }, "--cap-drop ALL --restart no"],
    reader: [
      {
        user: "1000",
        secrets: [{ name: "token", content: secret }],
        healthcheck: "[ -r /run/secrets/token ]",
      },
      "--restart unless-stopped --cap-drop ALL -u 1000",
    ],
  });

  const program = async () => {
    const { imageId } = new ServiceImage("box", { source });
    const network = new BridgeNetwork("front", {
      networkName: `${name}-front`,
      subnet: front,
      ipRange: half(front),
    });
    const ipv6 = `fd00:${randomPart}::/64`;
    const other = new BridgeNetwork("back", {
      networkName: `${name}-back`,
      subnet: back,
      ipv6,
      internal: true,
    });
    const options = { "com.docker.network.driver.mtu": "1400" };
    const free = new BridgeNetwork("free", { networkName: `${name}-free`, options });
    let previous: Container | undefined;
    let web: Container | undefined;
    for (const [service, [args]] of Object.entries(services())) {
      const common = {
        containerName: `${name}-${service}`,
        network: network.networkName,
        command: sleep,
      };
      const image = service === "web" ? reference : imageId;
      previous = new Container(
        service,
        { ...common, image, ...args },
        { dependsOn: [previous ?? other] },
      );
      if (service === "web") web = previous;
    }
    const beside = pulumi.interpolate`container:${web?.containerId}`;
    new Container(
      "sidecar",
      { containerName: `${name}-sidecar`, image: imageId, network: beside, command: sleep },
      // docs/reference/container-behaviour.md describes this transformation as the way to set a provider
      // option that Container lacks.
      { transformations: [({ props, opts }) => ({ props: { ...props, shmSize: 256 }, opts })] },
    );
    return { subnet: free.subnet };
  };

  before(async () => {
    source = await sourceHere("box");
    stack = await inlineStack(identity.project, name, work);
    writeFileSync(envFile, `MODE=file\nTOKEN=${secret}#1\n`);
    reference = `${name}:1`;
    const { repository } = source as { readonly repository: string };
    const [built = assert.fail()] = (await run("docker", ["images", "--quiet", repository])).split(
      "\n",
    );
    await run("docker", ["tag", built, reference]);
  });
  after(async () => {
    const others = Object.keys(services()).map((service) => `${name}-${service}-run`);
    await runOrUndefined("docker", ["rm", "--force", "--volumes", ...others]);
    await stack.destroy();
    await runOrUndefined("docker", ["volume", "rm", `${name}-data`]);
    await runOrUndefined("docker", ["image", "rm", reference]);
    assert.deepEqual(await objectsNamedLike(name), []);
  });

  /**
   * Returns the `docker inspect` fields to compare, without ids and other fields that differ
   * between any two containers.
   */
  const inspected = async (container: string) => {
    const [found] = JSON.parse(await run("docker", ["inspect", container]));
    const { HostConfig: host, Config: config, Mounts: mounts } = found;
    const {
      Memory,
      MemorySwap,
      NanoCpus,
      ReadonlyRootfs,
      RestartPolicy,
      LogConfig,
      ExtraHosts,
      Tmpfs,
    } = host;
    return {
      Memory,
      MemorySwap,
      NanoCpus,
      ReadonlyRootfs,
      RestartPolicy,
      LogConfig,
      ExtraHosts,
      Tmpfs,
      dns: host.Dns ?? [],
      ports: host.PortBindings ?? {},
      capabilities: [host.CapAdd, host.CapDrop].map((names: string[] | null) =>
        (names ?? []).map((each) => each.replace(/^CAP_/, "")).sort(),
      ),
      mounts: mounts
        .map(({ Type, Source, Destination, RW }: Record<string, unknown>) =>
          [Type, Source, Destination, RW].join(),
        )
        .sort(),
      process: [config.User, config.WorkingDir, config.Entrypoint, config.Cmd, config.Env.sort()],
      hardening: [host.Init, host.SecurityOpt ?? []],
      stop: [config.StopSignal, config.StopTimeout],
      limits: [
        host.Sysctls,
        (host.Ulimits ?? []).map((each: object) => JSON.stringify(each)).sort(),
      ],
    };
  };

  it("have the same configuration as containers that the Docker CLI creates with the equivalent options", async () => {
    await stack.up({ program });
    const image = await run("docker", ["inspect", "--format", "{{.Image}}", `${name}-store`]);
    for (const [service, [{ command = sleep }, options]] of Object.entries(services())) {
      const ours = await inspected(`${name}-${service}`);
      const theirs = `${name}-${service}-run`;
      const hardened = options.includes("--init")
        ? []
        : ["--init", "--security-opt", "no-new-privileges"];
      const flags = [...hardened, ...options.split(/\s+/)];
      await run("docker", [
        "create",
        "--name",
        theirs,
        "--network",
        `${name}-front`,
        ...flags,
        image,
        ...(command as string[]),
      ]);
      assert.deepEqual(ours, await inspected(theirs), service);
    }
  });

  it("get the requested address on each network, and the requested alias", async () => {
    const format = "{{json .NetworkSettings.Networks}}";
    const networks = JSON.parse(
      await run("docker", ["inspect", "--format", format, `${name}-web`]),
    );
    const { [`${name}-front`]: one, [`${name}-back`]: other } = networks;
    assert.deepEqual([one.IPAddress, other.IPAddress], [at(front, 9), at(back, 9)]);
    assert.ok(other.Aliases.includes("site"));
  });

  it("get the requested health check interval, timeout, retries and start period", async () => {
    const format =
      "{{with .Config.Healthcheck}}{{.Test}} {{.Interval}} {{.Timeout}} {{.Retries}} {{.StartPeriod}}{{end}}";
    assert.equal(
      await run("docker", ["inspect", "--format", format, `${name}-checked`]),
      "[CMD test -d /] 2s 1m0s 7 1m30s",
    );
  });

  it("can share another container's network namespace, and set a provider option through a transformation", async () => {
    const namespace = (service: string) =>
      run("docker", ["exec", `${name}-${service}`, "readlink", "/proc/self/ns/net"]);
    assert.equal(await namespace("sidecar"), await namespace("web"));
    assert.equal(
      await run("docker", ["inspect", "--format", "{{.HostConfig.ShmSize}}", `${name}-sidecar`]),
      String(256 * 2 ** 20),
    );
  });

  it("receive secrets as files, and the Pulumi state does not hold the secrets in plain text", async () => {
    assert.equal(
      await run("docker", ["exec", `${name}-reader`, "cat", "/run/secrets/token"]),
      secret,
    );
    const state = readFileSync(
      join(work, ".pulumi", "stacks", identity.project, `${name}.json`),
      "utf8",
    );
    assert.ok(state.includes("/run/secrets/token"));
    assert.ok(!state.includes(secret));
  });

  it("can have a BridgeNetwork without a subnet, which outputs the subnet that the engine chose", async () => {
    const format = "{{(index .IPAM.Config 0).Subnet}}";
    const { subnet } = await stack.outputs();
    assert.equal(
      await run("docker", ["network", "inspect", "--format", format, `${name}-free`]),
      subnet?.value,
    );
  });

  it("cause no changes in a second update, or in a preview after a refresh", async () => {
    assert.doesNotMatch((await stack.up({ program, expectNoChanges: true })).stdout, /warning/);
    await unchanged({ stack }, { program, refresh: true });
    await stack.refresh();
    await unchanged({ stack }, { program });
  });
});
