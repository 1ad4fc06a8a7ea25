import { posix } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import type { ContainerArgs } from "../../container/args/args.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import type { ConnectedPlan, Connection } from "../connect/types.ts";
import { holdsData } from "../plan/stores.ts";
import type { ComposePlan, PlannedService, PlannedSite, Site } from "../plan/types.ts";

const keptLine = ({ host }: Site, what: string): string =>
  forTerminal(host === undefined ? `kept: ${what}` : `kept on ${host}: ${what}`);

/** A destroy deletes a host that the program has created. */
const outlivesStack = ({ ssh }: Connection): boolean => !ssh?.resource;

/** Each container names its own anonymous volumes, which get their names after the record. */
export function anonymousVolumeNotice(
  { name, site }: PlannedService,
  connection: Connection,
): ContainerArgs["keptVolumeNotice"] {
  if (!outlivesStack(connection)) return undefined;
  return ({ source, target }) =>
    keptLine(site, `the anonymous volume ${source} (${target} of ${name})`);
}

/** Returns a line for each host, with the volumes and folders that a destroy leaves there. */
export function keptDataNotice({ plan, connectionTo }: ConnectedPlan): pulumi.Output<string> {
  const lines = plan.sites.flatMap((site) => {
    const connection = connectionTo(site.host);
    if (!outlivesStack(connection)) return [];
    const { ssh } = connection;
    return pulumi.output(ssh?.connection.user ?? "root").apply((user) => {
      const kept = keptOn(plan, site, Boolean(ssh?.sudo) || user === "root");
      return kept.length === 0 ? "" : `${keptLine(site, kept.join(", "))}\n`;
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
  const kept = services
    .flatMap(({ stores }) => stores.filter(holdsData))
    .toSorted((one, other) => Number(one.kind === "folder") - Number(other.kind === "folder"))
    .map(({ kind, value }) => {
      if (kind === "volume") return `the volume ${value}`;
      return posix.isAbsolute(value) ? value : posix.join(managed, value);
    });
  return [...new Set(kept)];
}
