import manifest from "../package.json" with { type: "json" };

/**
 * The versions of the Pulumi CLI and providers to install. Each version equals that of the matching
 * npm package in package.json.
 */
export const VERSIONS = {
  pulumi: manifest.devDependencies["@pulumi/pulumi"],
  docker: manifest.devDependencies["@pulumi/docker"],
  command: manifest.devDependencies["@pulumi/command"],
};

/**
 * The Docker Compose version to install. Keep this version equal to the one in
 * offline/compose/go.mod.
 */
export const COMPOSE_VERSION = "5.5.1";
