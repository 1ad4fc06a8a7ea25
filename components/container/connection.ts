import * as pulumi from "@pulumi/pulumi";

/** gRPC's state of an open connection. */
const READY = 2;

/** The program's connection to Pulumi. Undefined with Pulumi's mocks: a test that uses them must not reach a state or an engine. */
export function connection(): { readonly run: object; isOpen(): boolean } | undefined {
  const monitor = pulumi.runtime.getMonitor() as
    | { getChannel?: () => { getConnectivityState(connect: boolean): number } }
    | undefined;
  if (!monitor?.getChannel) return undefined;
  return { run: monitor, isOpen: () => monitor.getChannel?.().getConnectivityState(false) === READY };
}
