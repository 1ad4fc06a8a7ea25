import manifest from "../package.json" with { type: "json" };

/**
 * The versions of Pulumi's SDK and providers. A provider has the version of its npm package in
 * package.json.
 */
export const VERSIONS = {
  pulumi: manifest.devDependencies["@pulumi/pulumi"],
  docker: manifest.devDependencies["@pulumi/docker"],
  command: manifest.devDependencies["@pulumi/command"],
};

/** The Pulumi CLI to download or build. Keep this version equal to the one in offline/go.mod. */
export const CLI_VERSION = "3.281.0";

/** The oldest Pulumi CLI on PATH that the set-up accepts. */
export const OLDEST_CLI_VERSION = "3.259.0";

/**
 * The Docker Compose version to install. Keep this version equal to the one in
 * toolchain/offline/compose/go.mod.
 */
export const COMPOSE_VERSION = "5.5.1";
