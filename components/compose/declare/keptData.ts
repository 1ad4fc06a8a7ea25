import { posix } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { forTerminal } from "../../lib/util/controlCharacters.ts";
import type { ConnectedPlan } from "../connect/types.ts";
import { namedVolumesOf } from "../model/services.ts";
import { mayHoldData } from "../plan/holdings.ts";
import type { ComposePlan, PlannedSite } from "../plan/types.ts";

/** Returns a line for each host, with the volumes and folders that a destroy leaves there. */
export function keptDataNotice({ plan, connectionTo }: ConnectedPlan): pulumi.Output<string> {
  const lines = plan.sites.flatMap((site) => {
    const { ssh } = connectionTo(site.host);
    // A destroy deletes a host that the program has created.
    if (ssh?.resource) return [];
    return pulumi.output(ssh?.connection.user ?? "root").apply((user) => {
      const kept = keptOn(plan, site, Boolean(ssh?.sudo) || user === "root");
      const where = site.host === undefined ? "" : ` on ${site.host}`;
      return kept.length === 0 ? "" : `${forTerminal(`kept${where}: ${kept.join(", ")}`)}\n`;
    });
  });
  return pulumi.unsecret(pulumi.concat(...lines));
}

function keptOn(
  { project: { model } }: ComposePlan,
  { services }: PlannedSite,
  isRoot: boolean,
): string[] {
  // manifest.sh chooses the same folder.
  const managed = `${isRoot ? "/var/lib" : "~/.local/share"}/dockernet/compose/${model.name}/files`;
  const volumes = services.flatMap(({ declared }) => [...namedVolumesOf(model, declared).values()]);
  const paths = services
    .flatMap(({ binds }) => binds)
    .filter(({ readOnly, hostPath }) => !readOnly && mayHoldData(hostPath))
    .map(({ hostPath }) => (posix.isAbsolute(hostPath) ? hostPath : posix.join(managed, hostPath)));
  return [...new Set([...volumes.map((name) => `the volume ${name}`), ...paths])];
}
