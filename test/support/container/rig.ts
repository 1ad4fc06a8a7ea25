import assert from "node:assert/strict";
import { rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { EngineEvent, UpOptions } from "@pulumi/pulumi/automation/index.js";
import * as current from "../../../components/index.ts";
import { run } from "../../../components/internal/util/run.ts";
import { nameIn } from "../../../components/internal/util/urn.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { containerOf, makePracticeNodes } from "../hosts/practiceNodes.ts";
import { buildImage } from "../images/build.ts";
import { imagesFrom } from "../images/origin.ts";
import { releasedSources } from "../released/checkout.ts";
import { inlineStack } from "../stacks/inlineStack.ts";
import { unchanged } from "../stacks/previews.ts";
import { scratchFolder, uniqueName, workshop } from "../workshop.ts";

/** The two test images. Both declare the volume /data, and the second also declares /more. */
export const IMAGES = ["dockernet-test/keeper:data", "dockernet-test/keeper:more"] as const;

export type EngineKind = "local" | "remote";
type Components = Pick<
  typeof current,
  "BridgeNetwork" | "ComposeProject" | "Container" | "HostScript" | "RemoteEngine"
>;

/**
 * Describes a test's Pulumi program, which declares the container under test (resource name `it`)
 * and an unrelated component (resource name `other`).
 */
export interface Program {
  readonly args?: Partial<current.ContainerArgs>;
  readonly opts?: pulumi.ComponentResourceOptions;
  /**
   * If set, the container joins a new bridge network with these arguments. The container also gets
   * a parent component, which Pulumi registers only after the network exists.
   */
  readonly network?: Partial<current.BridgeNetworkArgs>;
  readonly resource?: string;
  readonly components?: Components;
  /** Declares a resource on which the container under test depends. */
  readonly dependency?: () => pulumi.Resource;
  /** Declares other resources instead of the container under test. */
  readonly instead?: (
    defaults: current.ContainerArgs,
    opts: pulumi.ComponentResourceOptions,
  ) => void;
  readonly beside?: (it: current.Container, opts: pulumi.ComponentResourceOptions) => void;
}

/** Loads the components as they were at a released commit, from the Git history. */
export async function released(commit: string): Promise<Components> {
  const folder = await releasedSources(commit);
  symlinkSync(join(PROJECT, "node_modules"), join(folder, "node_modules"));
  const load = (name: string) => import(join(folder, "components", `${name}.ts`));
  if (commit !== "81c5658") return load("index");
  const [network, { PublishedService }] = await Promise.all([
    load("BridgeNetwork"),
    load("PublishedService"),
  ]);
  return { ...network, Container: PublishedService };
}

async function buildImages(): Promise<void> {
  const context = join(PROJECT, "test/support/images/keeper");
  const BASE = debianImage(imagesFrom());
  for (const tag of IMAGES)
    await buildImage(tag, context, { BASE, VOLUME: `/${tag.split(":")[1]}` });
}

/** Creates practice nodes whose engines have the test images, and returns how to reach the nodes. */
export async function nodesWithImages(names: readonly string[]) {
  await buildImages();
  const shop = workshop("host");
  const nodes = await makePracticeNodes(shop, { names });
  const containers = names.map((_, index) => containerOf(shop.name, index + 1));
  for (const node of containers)
    await run("sh", ["-c", `docker save ${IMAGES.join(" ")} | docker exec -i ${node} docker load`]);
  const hosts = nodes.addresses.map((host, index) => {
    const connection = { host, hostKey: `${nodes.hostKeys[index]}` };
    return { kind: "ssh", connection, keyFile: shop.keyFile } as const;
  });
  return { nodes, containers, hosts };
}

/** Builds the test images on this machine's engine. For a remote engine, also creates a node. */
async function engineAt(place: EngineKind) {
  if (place === "local") {
    await buildImages();
    return {};
  }
  const { nodes, containers, hosts } = await nodesWithImages(["node"]);
  return { node: containers[0], nodes, host: hosts[0] };
}

export type Rig = Awaited<ReturnType<typeof makeRig>>;

/**
 * Creates a rig: a Pulumi stack that runs a {@link Program}, with helpers that inspect the
 * program's container.
 */
export async function makeRig(place: EngineKind) {
  const { node, host, nodes } = await engineAt(place);
  const via = node ? ["exec", node, "docker"] : [];
  const name = uniqueName("test");
  const programs = scratchFolder();
  const stack = await inlineStack("rig", name, scratchFolder());
  stack.workspace.envVars.PATH = `${programs}:${process.env.PATH}`;
  const docker = (...words: string[]) => run("docker", [...via, ...words]);
  const inspect = (format: string) => docker("container", "inspect", "--format", format, name);
  const image = await docker("image", "inspect", "--format", "{{.Id}}", IMAGES[0]);
  const volumes = new Set<string>();

  const select = ({
    args,
    opts,
    network,
    resource = "it",
    components = current,
    dependency,
    instead,
    beside,
  }: Program) => {
    stack.workspace.program = async () => {
      const there = host ? new components.RemoteEngine("engine", { host }).options : {};
      const joined =
        network &&
        new components.BridgeNetwork("net", { networkName: name, ...network }, there).networkName;
      const parent =
        joined && new pulumi.ComponentResource("test:index:App", "app", { network: joined });
      const defaults = { containerName: name, image, network: joined ?? "bridge", stayUpSec: 0 };
      new pulumi.ComponentResource("test:index:Other", "other");
      if (instead) return instead(defaults, there);
      const options = { ...there, parent, ...(dependency && { dependsOn: dependency() }), ...opts };
      const it = new components.Container(resource, { ...defaults, ...args }, options);
      beside?.(it, there);
    };
  };
  const noteVolumes = async () => {
    const mounts = await docker(
      "ps",
      "--all",
      "--no-trunc",
      "--filter",
      `name=${name}`,
      "--format",
      "{{.Mounts}}",
    );
    for (const volume of mounts.match(/[0-9a-f]{64}/g) ?? []) volumes.add(volume);
  };
  const up = (program: Program, options?: UpOptions) => {
    select(program);
    return stack.up(options).finally(noteVolumes);
  };
  /**
   * Runs `work` with a wrapper on PATH that executes the shell code `line` before each call of the
   * engine's client. The client is `docker` for a local engine and `ssh` for a remote engine.
   */
  const withClient = async (line: string, work: () => Promise<unknown>) => {
    const program = node ? "ssh" : "docker";
    const file = join(programs, program);
    writeFileSync(file, `#!/bin/sh\n${line}\nPATH=\${PATH#*${programs}:} exec ${program} "$@"\n`, {
      mode: 0o755,
    });
    await work().finally(() => rmSync(file));
  };

  return {
    name,
    image,
    stack,
    docker,
    inspect,
    up,
    /**
     * Previews the program, and returns the printed text and the planned steps, such as
     * `create it-ready`. Steps of component resources are omitted.
     */
    async preview(
      program: Program,
      options?: Pick<UpOptions, "target" | "exclude" | "refresh" | "plan">,
    ) {
      select(program);
      const steps: string[] = [];
      const onEvent = ({ resourcePreEvent }: EngineEvent) => {
        const { op = "same", urn = "", provider } = resourcePreEvent?.metadata ?? {};
        if (provider && /^(create|update|replace|delete)$/.test(op))
          steps.push(`${op} ${nameIn(urn)}`);
      };
      const { stdout } = await stack.preview({ ...options, onEvent });
      return { steps, message: stdout };
    },
    unchanged(program: Program, refresh = false) {
      select(program);
      return unchanged({ stack }, { refresh });
    },
    refresh(program?: Program) {
      if (program) select(program);
      return stack.refresh({ runProgram: program !== undefined, clearPendingCreates: true });
    },
    /** Starts an update, and interrupts it like Ctrl-C once `after` resources have changed. */
    async interrupt(program: Program, after: number) {
      const pressed = new AbortController();
      let ended = 0;
      const onEvent = ({ resOutputsEvent }: EngineEvent) => {
        if (
          resOutputsEvent?.metadata.provider &&
          resOutputsEvent.metadata.op !== "same" &&
          ++ended === after
        )
          pressed.abort();
      };
      await up(program, { signal: pressed.signal, onEvent }).catch((error) =>
        assert.ok(pressed.signal.aborted, error),
      );
    },
    /** Destroys the stack, deploys the program, and writes test data to the container's volume. */
    async begin(program: Program) {
      await stack.destroy();
      await up(program);
      await docker("exec", name, "sh", "-c", `echo ${name} >/data/file`);
    },
    hasData: async () => assert.equal(await docker("exec", name, "cat", "/data/file"), name),
    /** Asserts that `work` does not replace, stop, restart, connect or disconnect the container. */
    async untouched(work: () => Promise<unknown>) {
      const look = () =>
        inspect("{{.Id}} {{.State.Status}} {{.State.StartedAt}} {{len .NetworkSettings.Networks}}");
      const before = await look();
      await work();
      assert.equal(await look(), before);
    },
    withClient,
    /**
     * Runs `work` with a wrapper that executes the shell code `line` before each docker command on
     * the engine's host.
     */
    async withDocker(line: string, work: () => Promise<unknown>) {
      if (!node) return withClient(line, work);
      const file = "/usr/local/bin/docker";
      const input = `#!/bin/sh\n${line}\nexec /usr/bin/docker "$@"\n`;
      await run("docker", ["exec", "-i", node, "sh", "-c", `cat >${file} && chmod 755 ${file}`], {
        input,
      });
      await work().finally(() => run("docker", ["exec", node, "rm", file]));
    },
    async remove() {
      try {
        await stack.destroy();
        if (volumes.size > 0) await docker("volume", "rm", "--force", ...volumes);
        assert.equal(await docker("ps", "--all", "--quiet", "--filter", `name=${name}`), "");
      } finally {
        await nodes?.remove();
      }
    },
  };
}
