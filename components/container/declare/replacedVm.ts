import * as pulumi from "@pulumi/pulumi";
import { holderOf } from "../../host/access/vm.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { ContainerContext } from "./context.ts";

/** Warns in a preview that replaces the VM on which the container has volumes. */
export async function warnIfVolumesEndWithVm({ component, old }: ContainerContext): Promise<void> {
  const host = engineHostOf(component);
  const holder = host && holderOf(host);
  if (!pulumi.runtime.isDryRun() || !old || !holder || !(await holder.identity).isNew) return;
  const volumes = [
    ...(old.volumes ?? []).flatMap(({ volumeName }) => volumeName || []),
    ...(old.mounts ?? []).flatMap(({ type, source }) => (type === "volume" && source) || []),
  ];
  if (volumes.length === 0) return;
  const warning =
    `the container ${old.name} moves to a new VM without the data of its volumes: ` +
    `${volumes.join(", ")}. Back the data up before the update`;
  await logWarning(forTerminal(warning), component);
}
