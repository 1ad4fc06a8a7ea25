import assert from "node:assert/strict";
import { randomBytes, randomInt } from "node:crypto";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { PulumiFn, Stack } from "@pulumi/pulumi/automation/index.js";
import { run } from "../../../components/internal/util/run.ts";
import { uniqueName } from "../../../test/support/workshop.ts";
import { engineHost } from "../../engine.ts";
import { runOrUndefined } from "../../run.ts";
import { VERSIONS } from "../../versions.ts";
import { assertMatchesSdk, type Schema, shapeFromSchema, shapeFromSdk } from "./dockerShape.ts";
import { installTestedProvider, type TestedProvider } from "./harness.ts";

describe("the docker provider", function () {
  this.timeout(120_000);

  const prefix = uniqueName("dockernet-docker");
  const image = `${prefix}:1`;
  const subnet = (host: string) => `10.${SECOND_BYTE}.${THIRD_BYTE}.${host}`;
  const work = join(tmpdir(), prefix);
  let provider: TestedProvider;

  before(async function () {
    this.timeout(900_000);
    provider = await installTestedProvider("docker", prefix);
    await makeImage(work, image);
  });

  after(async () => {
    const mine = (
      await run("docker", ["ps", "--all", "--quiet", "--filter", `name=${prefix}`])
    ).split("\n");
    await runOrUndefined("docker", ["rm", "--force", "--volumes", ...mine]);
    for (const kind of ["network", "volume"]) {
      const left = await run("docker", [kind, "ls", "--quiet", "--filter", `name=${prefix}`]);
      await runOrUndefined("docker", [kind, "rm", ...left.split("\n")]);
    }
    for (const filter of [`label=of=${prefix}`, `reference=${prefix}*`]) {
      const left = await run("docker", ["image", "ls", "--quiet", "--filter", filter]);
      await runOrUndefined("docker", ["image", "rm", "--force", ...left.split("\n")]);
    }
    provider.close();
  });

  const makeStack = (name: string): Promise<Stack> => provider.makeStack(name);

  const inspect = async (name: string, format: string): Promise<string> =>
    run("docker", ["inspect", "--format", format, name]);

  describe("has a schema that matches the @pulumi/docker SDK", () => {
    let schema: Schema;

    before(async () => {
      schema = JSON.parse(await provider.schema());
    });

    it("reports the version of the npm package", () => {
      assert.deepEqual([schema.name, schema.version], ["docker", VERSIONS.docker]);
    });

    for (const name of ["Container", "Network", "RemoteImage", "Volume"]) {
      it(`${name} has only properties that the SDK declares, with the same types`, () => {
        const module = name.charAt(0).toLowerCase() + name.slice(1);
        const spec = schema.resources[`docker:index/${module}:${name}`];
        assertMatchesSdk(
          shapeFromSchema(schema, spec?.inputProperties, spec?.requiredInputs),
          shapeFromSdk(`${module}.d.ts`, `${name}Args`, "types/input.d.ts"),
        );
        assertMatchesSdk(
          // The schema uses one type for a nested value in both inputs and outputs, so compare
          // optionality only for top-level outputs.
          shapeFromSchema(schema, spec?.properties, spec?.required),
          shapeFromSdk(`${module}.d.ts`, name, "types/output.d.ts"),
          (key) => !key.includes("."),
        );
      });
    }

    it("Provider has only properties that the SDK declares, with the same types", () => {
      assertMatchesSdk(
        shapeFromSchema(schema, schema.provider.inputProperties),
        shapeFromSdk("provider.d.ts", "ProviderArgs", "types/input.d.ts"),
      );
    });

    for (const name of ["getNetwork", "getRemoteImage"]) {
      it(`${name} has only properties that the SDK declares, with the same types`, () => {
        const { inputs, outputs } = schema.functions[`docker:index/${name}:${name}`] ?? {};
        const type = name.charAt(0).toUpperCase() + name.slice(1);
        assertMatchesSdk(
          shapeFromSchema(schema, inputs?.properties, inputs?.required),
          shapeFromSdk(`${name}.d.ts`, `${type}Args`, "types/input.d.ts"),
        );
        assertMatchesSdk(
          shapeFromSchema(schema, outputs?.properties, outputs?.required),
          shapeFromSdk(`${name}.d.ts`, `${type}Result`, "types/output.d.ts"),
          (key) => !key.includes("."),
        );
      });
    }
  });

  describe("over the life cycle of a container with networks, a volume and a health check", () => {
    const name = (suffix: string) => `${prefix}-${suffix}`;
    const password = randomBytes(12).toString("hex");
    const checked = (retries: number) => ({
      tests: ["CMD", "wget", "-qO", "/dev/null", "http://127.0.0.1:8080/page"],
      interval: "1s",
      retries,
    });
    let stack: Stack;

    const lab =
      (changes: Partial<docker.ContainerArgs> = {}): PulumiFn =>
      async () => {
        const labels = [{ label: "of", value: prefix }];
        const network = new docker.Network("network", {
          name: name("network"),
          ipamConfigs: [
            {
              subnet: `${subnet("0")}/24`,
              gateway: subnet("1"),
              auxAddress: { router: subnet("2") },
            },
          ],
          labels,
        });
        const second = new docker.Network(name("second"), { internal: true });
        const volume = new docker.Volume("volume", { name: name("volume"), labels });
        const { imageId } = new docker.RemoteImage("image", { name: image, keepLocally: true });
        const web = new docker.Container("web", {
          name: name("web"),
          image: imageId,
          command: ["httpd", "-f", "-p", "8080", "-h", "/srv"],
          networksAdvanced: [
            { name: network.name, aliases: ["web"], ipv4Address: subnet("10") },
            { name: second.id },
          ],
          ports: [{ internal: 8080, ip: "127.0.0.1" }],
          uploads: [{ file: "/srv/page", content: "hello" }],
          volumes: [{ containerPath: "/data", volumeName: volume.name }],
          mounts: [{ type: "tmpfs", target: "/scratch", tmpfsOptions: { sizeBytes: 65536 } }],
          tmpfs: { "/run": "exec" },
          capabilities: { adds: ["CAP_NET_ADMIN"], drops: ["CAP_MKNOD"] },
          devices: [{ hostPath: "/dev/zero", containerPath: "/dev/nought" }],
          sysctls: { "net.ipv4.ip_forward": "1" },
          envs: ["PLAIN=plain", pulumi.secret(`PASSWORD=${password}`)],
          healthcheck: checked(3),
          wait: true,
          labels,
          ...changes,
        });
        const plain = new docker.Container("plain", {
          name: name("plain"),
          image: imageId,
          destroyGraceSeconds: 1,
        });
        return {
          id: web.id,
          port: web.ports.apply((ports) => ports?.[0]?.external),
          networks: web.networkDatas,
          plainAddress: plain.networkDatas.apply(([first]) => first?.ipAddress),
        };
      };

    before(async () => {
      stack = await makeStack("life");
    });

    const page = async () => {
      const { port } = await stack.outputs();
      return (await fetch(`http://127.0.0.1:${port?.value}/page`)).text();
    };
    const state = async (container: string) =>
      JSON.parse(
        await inspect(name(container), '{"id": "{{.Id}}", "running": {{.State.Running}}}'),
      );

    it("finishes the update once the container is healthy, and then previews no change", async () => {
      const { summary, outputs } = await stack.up({ program: lab() });
      assert.deepEqual(summary.resourceChanges, { create: 7 });
      assert.equal(await page(), "hello");
      const [first, second] = (outputs.networks?.value ?? []).toSorted((a: Named, b: Named) =>
        a.networkName < b.networkName ? -1 : 1,
      );
      assert.equal(first.networkName, name("network"));
      assert.equal(first.ipAddress, subnet("10"));
      assert.match(first.macAddress, /^02:42:/);
      assert.match(second.networkName, new RegExp(`^${name("second")}-[0-9a-f]{7}$`));
      await stack.preview({ program: lab(), expectNoChanges: true });
      await stack.preview({ program: lab(), expectNoChanges: true, refresh: true });
    });

    it("passes a secret variable to the container without storing it in plain text in the state", async () => {
      const text = readFileSync(
        join(work, ".pulumi", "stacks", "docker-provider", "life.json"),
        "utf8",
      );
      assert.ok(text.includes(name("web")));
      assert.equal(text.includes(password), false);
      assert.ok((await inspect(name("web"), "{{.Config.Env}}")).includes(`PASSWORD=${password}`));
    });

    it("changes the memory limit and restart policy without replacing the container", async () => {
      const before = await state("web");
      const { summary } = await stack.up({
        program: lab({ memory: 64, memorySwap: 128, restart: "unless-stopped" }),
      });
      assert.deepEqual(summary.resourceChanges, { same: 6, update: 1 });
      assert.equal((await state("web")).id, before.id);
      assert.equal(
        await inspect(name("web"), "{{.HostConfig.Memory}} {{.HostConfig.RestartPolicy.Name}}"),
        "67108864 unless-stopped",
      );
    });

    it("replaces the container when `cpus` changes", async () => {
      const before = await state("web");
      const { summary } = await stack.up({ program: lab({ cpus: "1" }) });
      assert.deepEqual(summary.resourceChanges, { same: 6, replace: 1 });
      assert.notEqual((await state("web")).id, before.id);
    });

    it("reads `cpus` 1 back as 1.0, and previews a replacement for the difference", async () => {
      const { changeSummary } = await stack.preview({ program: lab({ cpus: "1" }) });
      assert.deepEqual(changeSummary, { same: 6, replace: 1 });
      await stack.preview({ program: lab({ cpus: "1.0" }), expectNoChanges: true });
    });

    it("reads NET_RAW back as CAP_NET_RAW, and previews a replacement for the difference", async () => {
      const program = lab({ capabilities: { adds: ["NET_RAW"] } });
      await stack.up({ program });
      assert.deepEqual((await stack.preview({ program, refresh: true })).changeSummary, {
        same: 6,
        replace: 1,
      });
      await stack.up({ program: lab({ cpus: "1.0" }) });
    });

    const drifted = () => lab({ cpus: "1.0", healthcheck: checked(5) });

    it("reports a changed health check as an update, but does not apply it", async () => {
      const { summary } = await stack.up({ program: drifted() });
      assert.deepEqual(summary.resourceChanges, { same: 6, update: 1 });
      assert.equal(await inspect(name("web"), "{{.Config.Healthcheck.Retries}}"), "3");
    });

    it("starts a manually stopped container again, but replaces it if it publishes ports", async () => {
      const web = await state("web");
      const plain = await state("plain");
      await run("docker", ["stop", "--time", "0", name("web"), name("plain")]);
      const { summary, outputs } = await stack.up({ program: drifted(), refresh: true });
      assert.deepEqual(summary.resourceChanges, { same: 5, update: 1, replace: 1 });
      assert.deepEqual(await state("plain"), plain);
      assert.equal(outputs.plainAddress?.value, "", "an update reads nothing back");
      assert.notEqual((await state("web")).id, web.id);
      assert.equal(await page(), "hello");
      await stack.preview({ program: drifted(), expectNoChanges: true });
    });

    it("recreates containers, a volume and a network that were removed manually", async () => {
      await run("docker", ["rm", "--force", name("web"), name("plain")]);
      await run("docker", ["volume", "rm", name("volume")]);
      await run("docker", ["network", "rm", name("network")]);
      const { summary } = await stack.up({ program: drifted(), refresh: true });
      assert.deepEqual(summary.resourceChanges, { same: 3, create: 4 });
      assert.equal(await page(), "hello");
    });

    it("destroys the stack without a refresh although a container was already removed", async () => {
      await run("docker", ["rm", "--force", name("web")]);
      const { summary } = await stack.destroy();
      assert.deepEqual(summary.resourceChanges, { delete: 7 });
      assert.equal(
        await run("docker", ["ps", "--all", "--quiet", "--filter", `name=${prefix}`]),
        "",
      );
      assert.equal(
        await run("docker", ["network", "ls", "--quiet", "--filter", `name=${prefix}`]),
        "",
      );
      assert.equal(
        await run("docker", ["volume", "ls", "--quiet", "--filter", `name=${prefix}`]),
        "",
      );
      assert.notEqual(await run("docker", ["image", "ls", "--quiet", image]), "");
    });
  });

  it("fails the update for a container that does not start, and keeps the container until destroy", async () => {
    const stack = await makeStack("failing");
    const attempts: [Partial<docker.ContainerArgs>, RegExp][] = [
      [{ command: ["/no/such/program"] }, /Unable to start container: .*\/no\/such\/program/],
      [{ wait: true }, /wait.* healthcheck/],
      [
        {
          command: ["sh", "-c", "exit 7"],
          wait: true,
          waitTimeout: 2,
          healthcheck: { tests: ["CMD", "false"] },
        },
        /failed to be in healthy state/,
      ],
    ];
    const lab = (args: Partial<docker.ContainerArgs>) => async () => {
      new docker.Container(
        "c",
        { name: `${prefix}-failing`, image, ...args },
        { replaceOnChanges: ["#initerror"] },
      );
    };
    for (const [args, words] of attempts) {
      assert.match(await failure(stack.up({ program: lab(args) })), words);
      assert.equal(await inspect(`${prefix}-failing`, "{{.Name}}"), `/${prefix}-failing`);
    }
    await stack.destroy();
    assert.equal(await run("docker", ["ps", "--all", "--quiet", "--filter", `name=${prefix}`]), "");
  });

  it("builds an image from a folder, and rebuilds it when its triggers change", async () => {
    const stack = await makeStack("building");
    const name = `${prefix}-built:1`;
    const context = join(work, "context");
    mkdirSync(context);
    const dockerfile =
      "ARG BASE\nFROM $BASE\nARG SUFFIX\nCOPY word /srv/\nRUN echo $SUFFIX >>/srv/word\n";
    writeFileSync(join(context, "Dockerfile"), dockerfile);
    const word = (text: string) => async () => {
      writeFileSync(join(context, "word"), text);
      const build = {
        context,
        buildArgs: { BASE: image, SUFFIX: "suffix" },
        label: { of: prefix },
      };
      // Without keepLocally, deleting the old image would remove the tag from the new one.
      const built = new docker.RemoteImage("image", {
        name,
        build,
        triggers: { text },
        keepLocally: true,
      });
      return { id: built.imageId };
    };
    for (const text of ["first", "second"]) {
      const { outputs } = await stack.up({ program: word(text) });
      assert.equal(
        await inspect(name, "{{.Id}} {{.Config.Labels.of}}"),
        `${outputs.id?.value} ${prefix}`,
      );
      assert.equal(
        await run("docker", ["run", "--rm", name, "busybox", "cat", "/srv/word"]),
        `${text}suffix`,
      );
      await stack.preview({ program: word(text), expectNoChanges: true, refresh: true });
    }
    await stack.destroy();
  });

  it("imports an existing network, but refuses to import a container that it would have to replace", async () => {
    const stack = await makeStack("importing");
    const name = `${prefix}-taken-over`;
    const network = await run("docker", ["network", "create", "--label", "a=b", name]);
    const container = await run("docker", [
      "run",
      "--detach",
      "--name",
      name,
      "--network",
      "bridge",
      image,
    ]);
    const withNetwork = (opts: pulumi.CustomResourceOptions) => async () => {
      new docker.Network("network", { name, labels: [{ label: "a", value: "b" }] }, opts);
    };
    const { summary } = await stack.up({ program: withNetwork({ import: network }) });
    assert.deepEqual(summary.resourceChanges, { create: 1, import: 1 });
    await stack.preview({ program: withNetwork({}), expectNoChanges: true });
    const program = async () =>
      void new docker.Container("container", { name, image }, { import: container });
    await stack.destroy();
    assert.match(await failure(stack.up({ program })), /may not be replaced.* envs/);
    assert.equal(await run("docker", ["rm", "--force", container]), container);
  });

  it("fails if the engine is unreachable, and drops a network from the state if inspecting it fails", async () => {
    const stack = await makeStack("outage");
    const name = `${prefix}-outage`;
    const socket = join(work, "engine.sock");
    const program = async () => {
      const there = new docker.Provider("engine", { host: `unix://${socket}`, sshOpts: ["-4"] });
      new docker.Network("network", { name }, { provider: there });
    };
    let engine = await startEngineProxy(socket);
    await stack.up({ program }).finally(engine.close);
    for (const act of [() => stack.preview({ program }), () => stack.refresh()]) {
      assert.match(await failure(act()), /connect to .*docker daemon/i);
    }
    engine = await startEngineProxy(socket);
    engine.failing = true;
    const { summary } = await stack.refresh().finally(engine.close);
    assert.equal(summary.resourceChanges?.delete, 1);
    assert.equal(await run("docker", ["network", "rm", name]), name);
  });

  it("previews successfully although the ssh:// engine is unreachable", async () => {
    const program = async () => {
      const there = new docker.Provider("engine", { host: "ssh://127.0.0.1:1" });
      new docker.Network("network", {}, { provider: there });
    };
    assert.deepEqual((await (await makeStack("unreachable")).preview({ program })).changeSummary, {
      create: 3,
    });
  });

  it("does not remove a container that stops during a refresh", async () => {
    const stack = await makeStack("stopping");
    const name = `${prefix}-stopping`;
    const engine = await startEngineProxy(join(work, "late.sock"));
    try {
      const program = async () => {
        const there = new docker.Provider("engine", { host: `unix://${engine.socket}` });
        new docker.Container("stopping", { name, image }, { provider: there });
      };
      await stack.up({ program });
      engine.afterInspection = () => run("docker", ["stop", "--time", "0", name]);
      await stack.refresh();
      assert.equal(await inspect(name, "{{.State.Status}}"), "exited");
      await stack.destroy();
    } finally {
      engine.close();
    }
  });
});

describe("the docker provider built from source", function () {
  this.timeout(900_000);
  let provider: TestedProvider;
  before(async () => {
    provider = await installTestedProvider("docker", uniqueName("dockernet-docker"), true);
  });
  after(() => provider.close());

  it("refuses top-level and nested properties that the SDK has but the provider lacks", async () => {
    const stack = await provider.makeStack("refused");
    const refusal = (of: string, property: string) =>
      `${of}: property "${property}" is not available in the docker provider built from source, ` +
      "which stands on terraform-provider-docker 2.23.0";
    const program = async () => {
      new docker.Container("c", {
        image: "none",
        cgroupnsMode: "private",
        networksAdvanced: [{ name: "a" }, { name: "b", macAddress: "02:00:00:00:00:01" }],
      });
    };
    const words = await failure(stack.preview({ program }));
    assert.ok(words.includes(refusal("docker:index/container:Container", "cgroupnsMode")), words);
    assert.ok(
      words.includes(refusal("docker:index/container:Container", "networksAdvanced[1].macAddress")),
      words,
    );

    const context = async () => {
      const other = new docker.Provider("p", {
        context: "other",
        registryAuth: [{ address: "a", authDisabled: true }],
      });
      new docker.Network("n", {}, { provider: other });
    };
    const configuration = await failure(stack.preview({ program: context }));
    assert.ok(configuration.includes(refusal("pulumi:providers:docker", "context")), configuration);
    assert.ok(
      configuration.includes(refusal("pulumi:providers:docker", "registryAuth[0].authDisabled")),
      configuration,
    );
  });
});

type Named = Pick<docker.types.output.ContainerNetworkData, "networkName">;

// Use a random 10.x.y.0/24 subnet, to avoid Docker's default pools (172.17 to 172.31, 192.168) and
// the subnets of other test runs.
const SECOND_BYTE = randomInt(200, 250);
const THIRD_BYTE = randomInt(256);

/** Asserts that a Pulumi operation fails, and returns its error message on one line. */
const failure = async (operation: Promise<unknown>): Promise<string> => {
  const error = await operation.then(
    () => assert.fail("it did not fail"),
    (reason: Error) => reason,
  );
  return error.message.replaceAll(/\s+/g, " ");
};

/** Creates an image that contains only busybox and runs `sleep infinity` by default. */
async function makeImage(work: string, image: string): Promise<void> {
  await run("apt-get", ["download", "-qq", "busybox-static"], { cwd: work });
  const script = `
    dpkg-deb --fsys-tarfile busybox-static_*.deb | tar --extract --strip-components 2 ./bin/busybox
    mkdir -p root/bin root/srv
    mv busybox root/bin/
    for applet in sh httpd wget sleep; do ln -s busybox "root/bin/$applet"; done
    tar --create --directory root . | docker import --change 'CMD ["sleep", "infinity"]' - "$1"`;
  await run("sh", ["-euc", script, "sh", image], { cwd: work });
}

/**
 * Starts a proxy for the Docker API on a Unix socket. A test can set `failing` to make network
 * requests fail, or `afterInspection` to act before the response to a container inspection is
 * delivered.
 */
async function startEngineProxy(socket: string) {
  const engine = {
    socket,
    failing: false,
    afterInspection: async () => "",
    close: () => server.close(),
  };
  const socketPath = (await engineHost()).replace("unix://", "");
  const server = createServer((incoming, outgoing) => {
    if (engine.failing && incoming.url?.includes("/networks/")) {
      outgoing.writeHead(500).end(JSON.stringify({ message: "out of order" }));
      return;
    }
    const { method, url, headers } = incoming;
    const forwarded = request({ socketPath, method, path: url, headers }, async (answer) => {
      if (/containers\/\w+\/json/.test(url ?? "")) await engine.afterInspection();
      outgoing.writeHead(answer.statusCode ?? 500, answer.headers);
      answer.pipe(outgoing);
    });
    incoming.pipe(forwarded);
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
  return engine;
}
