import { readFileSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { SshHost } from "../../../components/host/HostScript.ts";
import { SwarmService, type SwarmServiceArgs } from "../../../components/swarm/SwarmService.ts";
import type { HostAccess } from "../../../stacks/settings/access.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { inlineStack } from "./inlineStack.ts";

/**
 * A Pulumi stack that imitates a user's program, which deploys one `SwarmService` through a swarm
 * manager.
 */
export interface ServiceStack {
  /** Deploys the service with the given arguments, and returns the output of `pulumi up`. */
  readonly up: (args: Partial<SwarmServiceArgs>) => Promise<string>;
  /** Returns the raw content of the stack's state file. */
  readonly state: () => Promise<string>;
  readonly remove: () => Promise<void>;
}

/** Converts a host's SSH login details to the `SshHost` that a user's program would pass. */
export const hostOf = ({
  address,
  hostKey,
  user,
  port,
  keyFile = "",
  sudo,
}: HostAccess): SshHost => {
  const path = resolve(PROJECT, keyFile);
  const privateKey = readFileSync(path, "utf8");
  return {
    kind: "ssh",
    connection: { host: address, hostKey, user, port, privateKey },
    keyFile: path,
    sudo,
  };
};

/**
 * Creates a {@link ServiceStack}. By default, the service has one task that sleeps on a manager.
 */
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
