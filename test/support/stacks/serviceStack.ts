import { readFileSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { SshHost } from "../../../components/host-script/HostScript.ts";
import {
  SwarmService,
  type SwarmServiceArgs,
} from "../../../components/swarm-service/SwarmService.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { inlineStack } from "./inlineStack.ts";

/** A service in a program of a user's own on the manager of a swarm. */
export interface ServiceStack {
  /** Returns what the run printed. */
  readonly up: (args: Partial<SwarmServiceArgs>) => Promise<string>;
  /** Its state, as the backend has it. */
  readonly state: () => Promise<string>;
  readonly remove: () => Promise<void>;
}

/** Its host, as a user's program names it. */
const hostOf = ({ address, hostKey, user, port, keyFile = "", sudo }: HostAccess): SshHost => {
  const privateKey = readFileSync(resolve(PROJECT, keyFile), "utf8");
  return { kind: "ssh", connection: { host: address, hostKey, user, port, privateKey }, sudo };
};

/** Without a command, its only task sleeps on a manager. */
export async function makeServiceStack(
  access: HostAccess,
  common: Pick<SwarmServiceArgs, "serviceName" | "clusterId" | "image">,
): Promise<ServiceStack> {
  const work = await mkdtemp(join(tmpdir(), "dockernet-service-"));
  const stack = await inlineStack("service", "test", work);
  const sleeps = {
    command: ["sleep", "2147483647"],
    replicas: 1,
    constraints: ["node.role==manager"],
  };
  return {
    up: async (args) => {
      const program = async () => {
        new SwarmService("service", { ...common, ...sleeps, manager: hostOf(access), ...args });
      };
      const { stdout, stderr } = await stack.up({ program, diff: true });
      return stdout + stderr;
    },
    state: () => readFile(join(work, ".pulumi", "stacks", "service", "test.json"), "utf8"),
    remove: async () => {
      await stack.destroy();
      await rm(work, { recursive: true });
    },
  };
}
