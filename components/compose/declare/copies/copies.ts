import { posix } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { HostScript, type SshHost } from "../../../host/HostScript.ts";
import { digest } from "../../../internal/util/digest.ts";
import { isWithin } from "../../model/paths.ts";
import type { ComposePlan, CopiedFile, PlannedCopies, PlannedService } from "../../plan/types.ts";
import { copyVariables } from "./copyVariables.ts";

/** The copies, on an engine's host, of the files that a Compose project mounts. */
export interface HostFileCopies {
  /** Returns the absolute path of a copy, once the files have been copied. */
  pathOf(projectPath: string): pulumi.Output<string>;
  /**
   * Returns a digest that changes whenever the copies that a service mounts change. Returns
   * undefined if the service mounts no copy.
   */
  versionFor(service: string): pulumi.Output<string> | undefined;
}

interface CopiesArgs {
  readonly plan: ComposePlan;
  readonly copies: PlannedCopies;
  /** Undefined for the workstation. */
  readonly host: SshHost | undefined;
  imageOf(service: PlannedService): pulumi.Input<string>;
}

export function declareCopies(
  name: string,
  args: CopiesArgs,
  opts: pulumi.CustomResourceOptions,
): HostFileCopies {
  const { plan, copies, host } = args;
  const contents = copies.files.map(({ content }) => content.toString("base64"));
  const script = new HostScript(
    name,
    {
      host,
      script: new URL("copies.sh", import.meta.url),
      variables: {
        ...copyVariables(plan, copies),
        USERS: userLines(args),
        // Encrypt the file contents in the Pulumi state, because a configuration file may contain a
        // password.
        CONTENTS: pulumi.secret(contents.join("\n")),
      },
      identity: ["PROJECT", "FOLDER"],
      determinedBy: [],
      expected: "[0-9a-f]{16} /.+",
    },
    opts,
  );
  const printed = pulumi.unsecret(script.stdout).apply((text) => {
    const [id = "", ...folder] = text.trim().split(" ");
    return { id, folder: folder.join(" ") };
  });
  return {
    pathOf: (projectPath) => printed.apply(({ folder }) => posix.join("/", folder, projectPath)),
    versionFor(service) {
      if (!copies.mounts.some((mount) => mount.service === service)) return undefined;
      const lines = copiedFileLines(copies, service);
      const version = printed.apply(({ id }) => digest([id, ...lines]));
      // If the service mounts a secret or config, make the digest of the mounted files a Pulumi
      // secret, because a short secret could be guessed from its hash.
      const mountsSecret = Boolean(plan.project.files.get(service)?.mounted.length);
      return mountsSecret ? pulumi.secret(version) : version;
    },
  };
}

/** Returns a line for each copied file that a service mounts. The line changes with the file. */
export const copiedFileLines = (copies: PlannedCopies, service: string): string[] =>
  filesOf(copies, service).map(({ sha256, mode, path }) => `${sha256} ${mode} ${path}`);

function filesOf({ mounts, files }: PlannedCopies, service: string): CopiedFile[] {
  const own = mounts.filter((mount) => mount.service === service);
  return files.filter(({ path }) => own.some((mount) => isWithin(mount.path, path)));
}

/** Returns the variable USERS of owners.sh. */
function userLines({ plan, copies, imageOf }: CopiesArgs): pulumi.Output<string> {
  const mustOwnCopies = ({ name }: PlannedService) =>
    copies.mounts.some(({ service, readOnly }) => service === name && !readOnly) ||
    filesOf(copies, name).some(({ isPrivate }) => isPrivate);
  const lines = plan.services.filter(mustOwnCopies).map((service) => {
    const user = (service.declared.user ?? "").replaceAll(/\s/g, "");
    // A numeric user needs no look-up in the image, so a new image need not rerun the script.
    const image = /^\d+(:|$)/.test(user) ? "-" : imageOf(service);
    return pulumi.interpolate`${service.name} ${image} ${user}`;
  });
  return pulumi.all(lines).apply((known) => known.join("\n"));
}
