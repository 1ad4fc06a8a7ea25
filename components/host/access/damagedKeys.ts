import type * as pulumi from "@pulumi/pulumi";
import { connection, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { keyDamage } from "../../internal/shell/hostKey.ts";
import { isHostKey } from "../../internal/shell/sshOptions.ts";
import type { SshHost } from "../machines/host.ts";
import { checkOnce } from "./checkOnce.ts";

/**
 * Refuses a truncated or wrapped key of a host or its jump host, which the command provider would
 * reject only in the update. A recorded login is not checked, so that the user can correct the key.
 */
export async function refuseDamagedKeys(host: SshHost): Promise<void> {
  // Nothing logs in under Pulumi's mocks, so users' tests may have a placeholder for a key.
  if (host.gone || !connection()) return;
  if (host.jump) await refuseDamagedKey(host.jump.address, host.jump.hostKey);
  await refuseDamagedKey(host.connection.host, host.connection.hostKey);
}

async function refuseDamagedKey(
  address: pulumi.Input<string>,
  hostKey: pulumi.Input<string>,
): Promise<void> {
  const key = await valueIfKnown(hostKey);
  // `loginProblem` refuses a key of another type.
  const damage = key !== undefined && isHostKey(key) && keyDamage(key);
  if (!damage) return;
  const problem = `hostKey of ${(await valueIfKnown(address)) ?? "a new machine"}: ${damage}`;
  await checkOnce(problem, async () => problem);
}
