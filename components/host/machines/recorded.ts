import { parseSshOptions } from "../../internal/shell/providerShell.ts";
import { keyOf } from "../../internal/shell/sshOptions.ts";
import { ManagerRecord, StepIdRecord } from "../../internal/state/records/script.ts";
import { VmRecord } from "../../internal/state/records/vm.ts";
import {
  DOCKER_PROVIDER,
  hostNameOf,
  REMOTE_COMMAND,
  type StoredResource,
} from "../../internal/state/resource.ts";
import { type Login, scriptRunOf } from "../../internal/state/scriptRun.ts";
import { typeIn } from "../../internal/util/urn.ts";

// Reads from a Pulumi state which machine each resource dials. Both the Pulumi program and
// `dockernet recover` use this file, so the two agree on what a machine is called.

/** The SSH server that a resource dials. */
export interface Machine {
  readonly address: string;
  readonly port: number;
  /** Empty if the resource pins no key. */
  readonly hostKey: string;
  /** The name that the program has given to the host. */
  readonly name?: string | undefined;
  /** The value whose change replaces a script: the host's `identity`, or else its address. */
  readonly identity?: string | undefined;
  /** The id of the resource that has created the machine, if the program creates the machine. */
  readonly vmId?: string | undefined;
  /** Tells the machine from other machines that have had `vmId`. */
  readonly vmSerial?: string | undefined;
  readonly access:
    | { readonly login: Login; readonly sudo: boolean }
    | { readonly user: string; readonly sshOptions: readonly string[] };
}

export const endpointOf = ({ address, port }: Machine): string => `${address}:${port}`;

export const isSameMachine = (one: Machine, other: Machine): boolean =>
  one.hostKey === other.hostKey && endpointOf(one) === endpointOf(other);

/** Returns the machine of a remote command, or of a Docker provider that uses SSH. */
export function machineOf(resource: StoredResource): Machine | undefined {
  const type = typeIn(resource.urn);
  if (type === REMOTE_COMMAND) return machineOfCommand(resource);
  return type === DOCKER_PROVIDER ? machineOfProvider(resource) : undefined;
}

function machineOfCommand(resource: StoredResource): Machine | undefined {
  const { connection: login, triggers = [], usesSudo } = scriptRunOf(resource);
  if (typeof login?.host !== "string") return undefined;
  const vm = VmRecord.read(resource);
  // The triggers of a host that Pulumi manages do not begin with the host's identity.
  const identity = vm ? undefined : (ManagerRecord.read(resource)?.identity ?? triggers[0]);
  return {
    address: login.host,
    port: login.port ?? 22,
    hostKey: keyOf({ hostKey: login.hostKey ?? "" }),
    name: StepIdRecord.read(resource) && hostNameOf(resource),
    identity: typeof identity === "string" ? identity : undefined,
    vmId: vm?.id,
    vmSerial: vm?.serial,
    access: { login, sudo: usesSudo },
  };
}

function machineOfProvider({ outputs }: StoredResource): Machine | undefined {
  const url = /^ssh:\/\/(?:(.+)@)?\[?([^@]+?)\]?(?::(\d+))?\/?$/.exec(String(outputs?.host));
  if (!url) return undefined;
  const [, user = "", address = "", port = 22] = url;
  const options = outputs?.sshOpts ?? [];
  const sshOptions = Array.isArray(options) ? options : parseSshOptions(String(options));
  // The key of a jump host comes after the host's own key.
  const [hostKey = ""] = /ssh-ed25519 [\w+/=]+/.exec(sshOptions.join(" ")) ?? [];
  return { address, port: Number(port), hostKey, access: { user: decodeURI(user), sshOptions } };
}

export const resourcesOn = (machine: Machine, state: readonly StoredResource[]): StoredResource[] =>
  state.filter((resource) => {
    const dialled = machineOf(resource);
    return dialled !== undefined && isSameMachine(dialled, machine);
  });

/** Returns the word by which messages and `recover --lost` name a machine. */
export function nameOfMachine(machine: Machine, state: readonly StoredResource[]): string {
  const names = resourcesOn(machine, state).map((resource) => machineOf(resource)?.name);
  return names.find(Boolean) ?? (machine.port === 22 ? machine.address : endpointOf(machine));
}
