import manifest from "../package.json" with { type: "json" };

/**
 * Versions of the Pulumi CLI and of the providers: those of the npm packages that package.json
 * pins.
 */
export const VERSIONS = {
  pulumi: manifest.devDependencies["@pulumi/pulumi"],
  docker: manifest.devDependencies["@pulumi/docker"],
  command: manifest.devDependencies["@pulumi/command"],
};

/** As in offline/compose/go.mod. */
export const COMPOSE_VERSION = "5.5.1";
