import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, globSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { StoredResource } from "../../../components/internal/state/resource.ts";
import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";
import { CAPABILITIES } from "../../../components/practice/PracticeNode.ts";
import { composeProgram, writeFiles } from "../compose/projects.ts";
import { PUBLIC_SUBNET } from "../hosts/publicSide.ts";
import { bringImages } from "../images/bring.ts";
import { preparedImage, type Release, stockedImage } from "../images/hosts.ts";
import { serveImages } from "../online/hostRegistry.ts";
import { installPackage } from "../package/built.ts";
import { writeProject } from "../package/installed.ts";
import { conclusivePreview } from "../stacks/previews.ts";
import { objectsNamedLike, scratchFolder, uniqueName, workshop } from "../workshop.ts";
import type { Plan, PlannedVm } from "./program.ts";

export const ETCD_VMS = ["e1", "e2"] as const;
export const SWARM_VMS = ["s1", "s2"] as const;
export const ALL_PARTS = ["overlay", "floating address", "on swarm"] as const;
export const STACK = "vms";
export const PASSPHRASE = "test";

/** The time from a VM's start until its sshd listens. */
const BOOT_SEC = 20;
export const SMALL_MTU = 1450;

/** A bare host has no `ip`, so the command calls the ioctl SIOCSIFMTU. */
const lowerMtu = (vm = "") =>
  `[ "$(uname -n)" != "${vm}" ] ||
  perl -e 'socket S, 2, 2, 0; ioctl S, 0x8922, $r = pack "a16 i x20", "eth0", ${SMALL_MTU} or die'`;

export const composeFileOf = (source: { image: string } | { build: string }) => {
  const database = (volume: string) => ({
    ...source,
    command: "redis-server --appendonly yes --appendfsync always --protected-mode no",
    environment: { PASSWORD: "$PASSWORD" },
    volumes: [`${volume}:/data`],
    restart: "always",
  });
  return {
    services: { db1: database("first"), db2: database("second") },
    volumes: { first: null, second: null },
  };
};

/**
 * The id that the cloud gives to a VM's successor. Paths share their beginning, and a VM with a
 * reused id also gets its address back.
 */
export type IdKind = "unique" | "path" | "reused";

const pathOf = (instance: string) =>
  `projects/acme-shop/zones/europe-west3-a/instances/${instance}`;

/** The CLI starts this program for a dynamic resource, and a CLI built from source lacks it. */
const DYNAMIC_PROVIDER = `#!/bin/sh
exec node node_modules/@pulumi/pulumi/cmd/dynamic-provider "$@"
`;

export type VmProject = Awaited<ReturnType<typeof makeVmProject>>;
type Options = Pick<Plan, "parts" | "lacksResource" | "hasIdentity" | "bootSec"> & {
  /** True to put a resource whose id is a path between each VM and its host. */
  readonly hasCloudIds?: boolean;
  readonly hasPublicAddresses?: boolean;
  /** True for VMs that boot at once, and already have their packages. */
  readonly isPrepared?: boolean;
  /** The system of etcd's VMs. The default is Debian 12, whose engine has a cluster store. */
  readonly etcdOn?: Release;
  /** The VM whose interface has {@link SMALL_MTU}. */
  readonly smallMtuOn?: string;
  /** A released commit, whose package is installed instead of this checkout's. */
  readonly release?: string;
};

/** Provides the project of program.ts, not yet deployed, for the duration of the calling suite. */
export function vmProjectOfSuite(names: readonly string[], options?: Options): () => VmProject {
  let project: VmProject;
  before(async () => {
    project = await makeVmProject(names, options);
  });
  after(() => project?.remove());
  return () => project;
}

/** Creates a project in which the packed package runs program.ts, with the named VMs. */
export async function makeVmProject(names: readonly string[], options: Options = {}) {
  const { release, smallMtuOn, hasCloudIds, hasPublicAddresses, isPrepared, ...rest } = options;
  const { etcdOn = "bookworm", ...settings } = rest;
  const { name: lan, subnet: privateSubnet, work } = workshop("dockernet-vms");
  const subnet = hasPublicAddresses ? PUBLIC_SUBNET : privateSubnet;
  const folder = join(work, "shop");
  const backend = scratchFolder();
  const stateFile = join(backend, `.pulumi/stacks/package/${STACK}.json`);
  const vms: Plan["vms"] = {};
  let lastNumber = 10;
  for (const name of names) {
    const hasEtcd = name.startsWith("e");
    const system = hasEtcd ? etcdOn : "trixie";
    const tag = await (isPrepared
      ? preparedImage(system, hasEtcd ? "etcd" : "docker")
      : stockedImage(system));
    const image = await run("docker", ["image", "inspect", "--format", "{{.Id}}", tag]);
    lastNumber += 1;
    const cloudId = hasCloudIds ? pathOf(name) : undefined;
    vms[name] = { image, number: lastNumber, isOldFirst: true, cloudId };
  }
  await run("docker", ["network", "create", "--subnet", subnet, lan]);
  const registry = await serveImages(hostAddress(subnet, 1));
  const { tiny = "", redis = "", web = "" } = registry.hostImages;
  const [localImage = ""] = await bringImages(["tiny"]);
  let plan: Plan = {
    lan,
    block: subnet.replace(/\.0\/24$/, ""),
    capabilities: CAPABILITIES,
    userData: [registry.connect, lowerMtu(smallMtuOn), `sleep ${isPrepared ? 0 : BOOT_SEC}`].join(
      "\n",
    ),
    images: { tiny, redis, web },
    localImage,
    vms,
    members: names.filter((name) => name.startsWith("e")),
    nodes: names.filter((name) => name.startsWith("s")),
    ...settings,
  };

  const edit = (changes: Partial<Plan>): void => {
    plan = { ...plan, ...changes };
    writeFiles(folder, { "plan.json": JSON.stringify(plan) });
  };
  const install = async (commit?: string): Promise<void> => {
    const { program } = await installPackage(scratchFolder(), commit);
    await run("ln", ["-sfn", join(program, "node_modules"), join(folder, "node_modules")]);
  };
  const source = readFileSync(join(import.meta.dirname, "program.ts"), "utf8");
  writeFiles(folder, {
    "index.ts": source.replace("../../../components/index.ts", "dockernet"),
    "package.json": JSON.stringify({ type: "module" }),
    "compose.yaml": composeFileOf({ image: redis }),
  });
  writeProject(folder, "index.ts");
  copyFileSync(join(import.meta.dirname, "../hosts/file.sh"), join(folder, "file.sh"));
  edit({});
  await install(release);
  symlinkSync(await composeProgram(), join(work, "docker-compose"));
  writeFileSync(join(work, "pulumi-resource-pulumi-nodejs"), DYNAMIC_PROVIDER, { mode: 0o755 });

  const env = {
    PATH: `${process.env.PATH}:${dirname(folder)}`,
    PULUMI_BACKEND_URL: `file://${backend}`,
    PULUMI_CONFIG_PASSPHRASE: PASSPHRASE,
  };
  /** Runs shell commands in the project's folder, and returns their exit code and output. */
  const tries = (commands: string): Promise<{ code: unknown; printed: string }> =>
    run("sh", ["-ec", `exec 2>&1\n${commands}`], { cwd: folder, env }).then(
      (printed) => ({ code: 0, printed }),
      ({ code, stdout }) => ({ code, printed: String(stdout) }),
    );
  const runs = async (commands: string): Promise<string> => {
    const { code, printed } = await tries(commands);
    assert.equal(code, 0, `${commands}\n${printed}`);
    return printed;
  };
  await runs(`pulumi stack init ${STACK}`);

  const vmNamed = (name: string) => plan.vms[name] ?? assert.fail(name);
  const container = (name: string) => `${lan}-${name}-${vmNamed(name).number}`;
  const editVm = (name: string, changes: Partial<PlannedVm>): void =>
    edit({ vms: { ...plan.vms, [name]: { ...vmNamed(name), ...changes } } });
  return {
    folder,
    env,
    lan,
    plan: () => plan,
    edit,
    editVm,
    vmNamed,
    install,
    tries,
    runs,
    /** Asserts that commands fail, and returns their output. */
    async refusal(commands: string): Promise<string> {
      const { code, printed } = await tries(commands);
      assert.notEqual(code, 0, printed);
      return printed;
    },
    /** Runs a script on a VM, as root. */
    on: (name: string, script: string) =>
      run("docker", ["exec", container(name), "sh", "-euc", script]),
    containerOf: container,
    addressOf: (name: string) => `${plan.block}.${vmNamed(name).number}`,
    cutPower: (name: string) => run("docker", ["kill", container(name)]),
    /** Edits the program, so that the next update replaces a VM. */
    replace(name: string, isOldFirst: boolean, id: IdKind = "unique"): void {
      const { generation = 0, cloudId } = vmNamed(name);
      editVm(name, { generation: generation + 1, isOldFirst });
      if (id === "reused") return;
      lastNumber += 1;
      const nextId = id === "path" ? pathOf(`${name}-${lastNumber}`) : uniqueName("i");
      editVm(name, { number: lastNumber, cloudId: cloudId && nextId });
    },
    /** Runs an update, and presses Ctrl-C once the update has printed a match for `moment`. */
    async interrupt(moment: RegExp): Promise<void> {
      const options = { cwd: folder, env: { ...process.env, ...env }, detached: true };
      const update = spawn("pulumi", ["up", "--yes", "--skip-preview"], options);
      let printed = "";
      let isInterrupted = false;
      update.stdout.on("data", (part) => {
        printed += part;
        if (isInterrupted || !moment.test(printed)) return;
        isInterrupted = true;
        process.kill(-Number(update.pid), "SIGINT");
      });
      update.stderr.resume();
      await once(update, "exit");
      assert.ok(isInterrupted, printed);
    },
    resources: async (): Promise<StoredResource[]> =>
      JSON.parse(await runs("pulumi stack export")).deployment.resources ?? [],
    isLocked: () => globSync(join(backend, ".pulumi/locks/**/*.json")).length > 0,
    hasPendingOperations: () => readFileSync(stateFile, "utf8").includes('"pending_operations"'),
    isUnchanged: () => conclusivePreview(() => runs("pulumi preview --expect-no-changes")),
    /** Destroys the stack, and asserts that nothing is left but the LAN, which the test has made. */
    async leavesNothing(): Promise<void> {
      await runs("pulumi destroy --yes --skip-preview");
      assert.deepEqual(await objectsNamedLike(`${lan}-`), []);
      assert.equal(await runs("pulumi stack export | grep -c urn:pulumi || :"), "0");
    },
    async remove(): Promise<void> {
      registry.close();
      const ids = await run("docker", ["ps", "--all", "--quiet", "--filter", `name=${lan}-`]);
      if (ids) await run("docker", ["rm", "--force", "--volumes", ...ids.split("\n")]);
      await run("docker", ["network", "rm", lan]);
    },
  };
}
