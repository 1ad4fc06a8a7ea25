import { posix } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { HostScript, type SshHost } from "../host-script/HostScript.ts";
import { digest } from "../lib/util/digest.ts";
import { isWithin, type MountedFiles, mountedPaths, pathInProject } from "./mountedFiles.ts";
import type { Project } from "./readProject.ts";

/** The copies, on a remote host, of the files that a Compose project mounts. */
export interface HostFileCopies {
  /** Returns the path on the remote host to use as the source of a bind mount. */
  sourceOnHost(source: string): pulumi.Input<string>;
  /**
   * Returns a digest of the files that were copied to the remote host and that a Compose service
   * mounts. The digest changes whenever those files change. Returns undefined if the service mounts
   * no copied file.
   */
  versionFor(service: string): pulumi.Output<string> | undefined;
}

/** Declares the script that copies a Compose project's mounted files to a remote host. */
export function declareCopies(
  name: string,
  project: Project,
  { mounts, files }: MountedFiles,
  host: SshHost,
  opts: pulumi.CustomResourceOptions,
): HostFileCopies {
  const script = new HostScript(
    name,
    {
      host,
      script: new URL("copies.sh", import.meta.url),
      variables: {
        PROJECT: project.model.name,
        MOUNTS: mounts.join("\n"),
        FILES: files.map(({ sha256, mode, path }) => `${sha256} ${mode} ${path}`).join("\n"),
        // Encrypt the file contents in the Pulumi state, because a configuration file may contain a
        // password.
        CONTENTS: pulumi.secret(files.map(({ content }) => content.toString("base64")).join("\n")),
      },
      identity: ["PROJECT"],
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
    sourceOnHost(source) {
      const path = pathInProject(project, source);
      return path === undefined
        ? source
        : printed.apply(({ folder }) => posix.join("/", folder, path));
    },
    versionFor(service) {
      const serviceMounts = mountedPaths(project, service);
      if (serviceMounts.length === 0) return undefined;
      const mounted = files.filter(({ path }) =>
        serviceMounts.some((mount) => isWithin(mount, path)),
      );
      const version = printed.apply(({ id }) =>
        digest([id, ...mounted.map(({ sha256, mode, path }) => `${sha256} ${mode} ${path}`)]),
      );
      // If the service mounts a secret or config, make the digest of the mounted files a Pulumi
      // secret, because a short secret could be guessed from its hash.
      const mountsSecret = Boolean(project.files.get(service)?.mounted.length);
      return mountsSecret ? pulumi.secret(version) : version;
    },
  };
}
