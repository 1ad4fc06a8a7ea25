export const PROJECT_TYPE = "dockernet:index:ComposeProject";

export const hostSuffix = (host: string | undefined): string =>
  host === undefined ? "" : `-${host}`;

/**
 * Returns the Pulumi resource name of a service's container, without the component's name. The name
 * includes the host, so a service that moves to another host is a new resource, and starts on the
 * new host before it stops on the old host.
 */
export const containerResource = (
  service: string,
  replica: number,
  host: string | undefined,
): string => `${service}-${replica + 1}${hostSuffix(host)}`;
