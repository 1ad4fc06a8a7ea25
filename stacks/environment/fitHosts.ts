import * as pulumi from "@pulumi/pulumi";
import { askHost, probesOn, recordedState, refuseRejectedHost } from "../../components/forLabs.ts";
import { forTerminal } from "../../components/internal/index.ts";
import { findClashes } from "../settings/clashes.ts";
import { settingsError } from "../settings/config.ts";
import { type AskOwnHost, diskLossMessage, findDiskLoss } from "../settings/emptiedHosts.ts";
import { labsOn } from "../settings/placement.ts";
import type { Config } from "../settings/resolved.ts";
import { ownLabHost } from "./labHosts.ts";

const ask: AskOwnHost = (host, script) => askHost(ownLabHost(host).ssh, script);

/**
 * Throws if one of the user's hosts rejects its login, has lost its disk, or cannot be shared under
 * these settings. No resource is declared yet, so Pulumi prints the message once, and nothing else.
 */
export async function refuseUnfitHosts(config: Config): Promise<void> {
  const hosts = config.hosts.filter(({ name, gone }) => !gone && labsOn(config, name).length > 0);
  // Without probes, a job can preview without the hosts' keys.
  if (hosts.length === 0 || (!probesOn() && pulumi.runtime.isDryRun())) return;
  const logins = await Promise.allSettled(
    hosts.map((host) => refuseRejectedHost(ownLabHost(host).ssh)),
  );
  const rejections = logins.flatMap((each) =>
    each.status === "rejected" ? each.reason.message : [],
  );
  if (rejections.length > 0) throw new pulumi.RunError(rejections.join("\n"));

  const { identity } = config;
  const state = await recordedState();
  const [loss, clashes] = await Promise.all([
    findDiskLoss(identity.stack, config.hosts, state, ask),
    findClashes(config, state, ask),
  ]);
  if (loss) throw new pulumi.RunError(forTerminal(diskLossMessage(identity.stack, loss)));
  if (clashes.length > 0) throw settingsError(identity, clashes.map(forTerminal));
}
