import * as pulumi from "@pulumi/pulumi";
import { hasUpdateEnded, valueIfKnown } from "./sdk.ts";

// All of dockernet's messages go through this file.

type Level = "info" | "warn" | "error";

/**
 * Sends a message to Pulumi, unless the update has ended. After a failed step, late messages would
 * only bury the step's error.
 *
 * The message is held back until its resource is registered. Pulumi's SDK would hold back all later
 * messages too, and after a failed registration would report each of them as undeliverable.
 */
async function send(level: Level, message: string, resource?: pulumi.Resource): Promise<void> {
  const registered = resource && (await ifRegistered(resource));
  if (!hasUpdateEnded()) await pulumi.log[level](message, registered);
}

const ifRegistered = (resource: pulumi.Resource): Promise<pulumi.Resource | undefined> =>
  valueIfKnown(resource.urn).then(
    () => resource,
    () => undefined,
  );

export const logInfo = (message: string, resource?: pulumi.Resource): Promise<void> =>
  send("info", message, resource);

export const logWarning = (message: string, resource?: pulumi.Resource): Promise<void> =>
  send("warn", message, resource);

export const logError = (message: string, resource?: pulumi.Resource): Promise<void> =>
  send("error", message, resource);
