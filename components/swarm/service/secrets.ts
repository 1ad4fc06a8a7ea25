import * as pulumi from "@pulumi/pulumi";
import { secretsOf } from "../../container/args/secrets.ts";
import type { SwarmServiceArgs } from "./args.ts";

/** Returns the texts to mask in the output of a service's tasks, as for a container. */
export function secretsOfService(
  args: Omit<SwarmServiceArgs, "manager" | "clusterId">,
): Promise<string[]> {
  const { environment = {}, secrets = [], configs = [], command, entrypoint, healthcheck } = args;
  const envs = Object.entries(environment).map(
    ([key, value]) => pulumi.interpolate`${key}=${value}`,
  );
  const uploads = [
    ...secrets.map(({ name, content }) => ({ file: `/run/secrets/${name}`, content })),
    ...configs.map(({ name, content }) => ({ file: name, content })),
  ];
  return secretsOf({ envs, uploads }, { command, entrypoint, healthcheck });
}
