import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { type PulumiFn, Stack, type UpOptions } from "@pulumi/pulumi/automation/index.js";
import type { SshHost } from "../../../components/host/HostScript.ts";
import { run } from "../../../components/internal/util/run.ts";
import { messageOf } from "../assertions.ts";
import { inlineStack } from "../stacks/inlineStack.ts";
import { acceptOffer } from "../stacks/losses.ts";
import { unchanged } from "../stacks/previews.ts";
import { testStack } from "../stacks/stack.ts";
import { scratchFolder } from "../workshop.ts";
import { nodesWithImages } from "./rig.ts";

export const NODE_NAMES = ["a", "b"] as const;
export type NodeName = (typeof NODE_NAMES)[number];
export type TwoHosts = Awaited<ReturnType<typeof makeTwoHosts>>;

/** Creates the practice nodes `a` and `b`, and a stack whose programs the test provides. */
export async function makeTwoHosts() {
  const { nodes, containers, hosts } = await nodesWithImages(NODE_NAMES);
  let stack = await inlineStack("own", "dev", scratchFolder());
  const hostOf = (name: NodeName): SshHost => {
    const { connection, keyFile } = hosts[NODE_NAMES.indexOf(name)] ?? assert.fail(name);
    const privateKey = readFileSync(keyFile, "utf8");
    return { kind: "ssh", connection: { ...connection, privateKey }, keyFile };
  };
  const asProgram =
    (declare: () => unknown): PulumiFn =>
    async () =>
      void declare();
  const up = (declare: () => unknown, options?: UpOptions) =>
    stack.up({ ...options, program: asProgram(declare) });

  return {
    get stack() {
      return stack;
    },
    async renameStack(name: string): Promise<void> {
      const { workDir: cwd, envVars: env } = stack.workspace;
      await run("pulumi", ["stack", "rename", "--stack", stack.name, name], { cwd, env });
      stack = testStack(await Stack.select(name, stack.workspace));
    },
    hosts: { a: hostOf("a"), b: hostOf("b") },
    addressOf: (name: NodeName) => `${nodes.addresses[NODE_NAMES.indexOf(name)]}`,
    /** Runs a script on a node, as root. */
    on: (name: NodeName, script: string) =>
      run("docker", ["exec", `${containers[NODE_NAMES.indexOf(name)]}`, "sh", "-euc", script]),
    onEach: nodes.onEach,
    up,
    unchanged: (declare: () => unknown) => unchanged({ stack }, { program: asProgram(declare) }),
    /** Asserts that both a preview and an update without a preview fail. Returns the preview's text. */
    async refusal(declare: () => unknown): Promise<string> {
      const message = await messageOf(stack.preview({ program: asProgram(declare) }));
      await assert.rejects(up(declare));
      return message;
    },
    /** Runs the command with which a refusal offers to accept a loss. */
    accept: (refusal: string) => acceptOffer(stack, refusal),
    remove: nodes.remove,
  };
}
