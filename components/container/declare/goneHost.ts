import type * as docker from "@pulumi/docker";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import { isLab, recoverCommand } from "../../internal/pulumi/commandLines.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { refuseInPreviewIfReplaced } from "../../internal/pulumi/veto.ts";
import type { ContainerContext } from "./context.ts";

/** The Docker provider dials even a host that is `gone` to delete a container. */
export async function reportGoneHost(
  { component, old }: ContainerContext,
  container: docker.Container,
): Promise<void> {
  const host = engineHostOf(component);
  if (!old || !host?.gone || isLab()) return;
  const hostName = (await valueIfKnown(host.connection.host)) ?? "HOST";
  const reason =
    `the host of ${old.name} is gone, so Pulumi can neither replace nor delete the container. ` +
    `To forget that machine, run: ${recoverCommand("--lost", hostName)}`;
  await refuseInPreviewIfReplaced(container, reason);
  await logWarning(reason, component);
}
