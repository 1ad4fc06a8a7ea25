import assert from "node:assert/strict";
import * as command from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import type { PulumiFn } from "@pulumi/pulumi/automation/index.js";
import { DEFAULT_ENGINE } from "../../../components/internal/util/dockerNames.ts";
import { defaultSubnet } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { BridgeNetwork } from "../../../components/network/BridgeNetwork.ts";
import { NetworkNamespace } from "../../../components/network/NetworkNamespace.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";

const NETWORK = "docker:index/network:Network";
const COMMAND = "command:local:Command";

/** The fields of a resource in the Pulumi state that these tests read. */
interface Recorded {
  readonly type: string;
  readonly urn: string;
  readonly protect?: boolean;
  readonly provider?: string;
  readonly inputs?: { readonly environment?: unknown };
}

interface Settings {
  /** @default "net" */
  readonly name?: string;
  /** True if the components are children of a parent component. */
  readonly nested?: boolean;
  /** The value of the network's `team` label. */
  readonly team: string;
  readonly options?: pulumi.ComponentResourceOptions;
}

/** A user-defined component that serves as a parent. */
class Home extends pulumi.ComponentResource {
  constructor(name: string) {
    super("test:index:Home", name);
  }
}

/** Adds `ignoreChanges` to the components' child resources. */
const ignoring: pulumi.ResourceTransform = ({ type, props, opts }) =>
  type === NETWORK || type === COMMAND
    ? { props, opts: pulumi.mergeOptions(opts, { ignoreChanges: ["labels", "environment"] }) }
    : undefined;

describe("Pulumi's resource options on components", function () {
  this.timeout(120_000);
  const name = uniqueName("test");
  const subnet = defaultSubnet({ project: "options", stack: name }, 0);
  const work = scratchFolder();
  const env = { PULUMI_BACKEND_URL: `file://${work}`, PULUMI_CONFIG_PASSPHRASE: "test" };
  let stack: TestStack;
  let made: string;
  /** The components' child resources, as recorded in the Pulumi state after the first update. */
  let first: Recorded[];

  /** Returns a program that declares a network and a namespace with explicit providers. */
  const program =
    ({ name: resource = "net", nested = false, team, options = {} }: Settings): PulumiFn =>
    async () => {
      const providers = [
        new docker.Provider("engine", { host: process.env.DOCKER_HOST ?? DEFAULT_ENGINE }),
        new command.Provider("commands"),
      ];
      const opts = { providers, ...(nested && { parent: new Home("home") }), ...options };
      new BridgeNetwork(resource, { networkName: name, subnet, labels: { team } }, opts);
      new NetworkNamespace(resource, { namespace: name }, opts);
    };
  const preview = async (settings: Settings) =>
    (await stack.preview({ program: program(settings) })).changeSummary;
  const inspect = (format: string) =>
    run("docker", ["network", "inspect", "--format", format, name]);
  const namespace = () => run("stat", ["--format", "%i", `/run/netns/${name}`]);
  const identity = async () => [await inspect("{{.Id}}"), await namespace()].join();
  const children = async (): Promise<Recorded[]> => {
    const { resources } = (await stack.exportStack()).deployment as {
      readonly resources: Recorded[];
    };
    return resources.filter(({ type }) => type === NETWORK || type === COMMAND);
  };

  before(async () => {
    stack = await inlineStack("options", name, work, env);
    const labels = [{ label: "team", value: "changed" }];
    const transforms: pulumi.ResourceTransform[] = [
      ({ type, props, opts }) =>
        type === NETWORK ? { props: { ...props, labels }, opts } : undefined,
    ];
    const transformations: pulumi.ResourceTransformation[] = [
      ({ type, props, opts }) =>
        type === COMMAND
          ? { props: { ...props, environment: { TEAM: "changed" } }, opts }
          : undefined,
    ];
    await stack.up({
      program: program({ team: "a", options: { transforms, transformations, protect: true } }),
    });
    first = await children();
    made = await identity();
  });
  after(async () => {
    await runOrUndefined("pulumi", ["state", "unprotect", "--all", "--yes", "--stack", name], {
      cwd: work,
      env,
    });
    await stack.destroy();
    assert.equal(await runOrUndefined("docker", ["network", "inspect", name]), undefined);
    assert.equal(await runOrUndefined("stat", [`/run/netns/${name}`]), undefined);
  });

  it("applies `transforms` and `transformations` to the child resources", async () => {
    assert.equal(await inspect('{{index .Labels "team"}}'), "changed");
    const [environment] = first.flatMap(({ inputs }) => inputs?.environment ?? []);
    assert.deepEqual(environment, { TEAM: "changed" });
  });

  it("gives each child resource the entry of `providers` that matches its package", () => {
    const used = first.map(({ type, provider = "" }) => [type, provider.split("::").at(-2)]);
    assert.deepEqual(Object.fromEntries(used), { [NETWORK]: "engine", [COMMAND]: "commands" });
  });

  it("fails a destroy and deletes nothing when `protect` is set", async () => {
    assert.deepEqual(
      first.map(({ protect }) => protect),
      [true, true],
    );
    await assert.rejects(stack.destroy(), /protect/);
    assert.equal(await identity(), made);
  });

  it("previews no changes when a transform adds `ignoreChanges`, and an update without that transform", async () => {
    assert.deepEqual(
      Object.keys(await preview({ team: "a", options: { transforms: [ignoring], protect: true } })),
      ["same"],
    );
    const changed = await preview({ team: "a" });
    assert.equal(changed.update, 1, JSON.stringify(changed));
  });

  it("keeps the network and the namespace when `aliases` covers a new name and a new parent", async () => {
    const aliases = [{ name: "net", parent: pulumi.rootStackResource }];
    const settings = {
      name: "lan",
      nested: true,
      team: "a",
      options: { transforms: [ignoring], aliases },
    };
    await stack.up({ program: program(settings) });
    assert.equal(await identity(), made);
    assert.deepEqual(
      (await children()).map(({ urn, protect = false }) => [urn.split("::").at(-1), protect]),
      [
        ["lan", false],
        ["lan", false],
      ],
    );
    const later = { ...settings, options: { transforms: [ignoring] } };
    assert.deepEqual(Object.keys(await preview(later)), ["same"]);
  });
});
