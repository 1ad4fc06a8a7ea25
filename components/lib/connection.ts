import * as pulumi from "@pulumi/pulumi";

/** gRPC's state of an open connection. */
const READY = 2;

/** The program's connection to Pulumi. Undefined with Pulumi's mocks: a test that uses them must not reach a state or a host. */
export function connection(): { readonly run: object; isOpen(): boolean } | undefined {
  const monitor = pulumi.runtime.getMonitor() as
    | { getChannel?: () => { getConnectivityState(connect: boolean): number } }
    | undefined;
  if (!monitor?.getChannel) return undefined;
  return { run: monitor, isOpen: () => monitor.getChannel?.().getConnectivityState(false) === READY };
}

/** A value that is created once in each run of the program: with the Automation API one process has many runs. */
export function perRun<T>(create: () => T): () => T {
  const values = new WeakMap<object, T>();
  return () => {
    const run = connection()?.run;
    if (!run) return create();
    if (!values.has(run)) values.set(run, create());
    return values.get(run) as T;
  };
}
