import * as pulumi from "@pulumi/pulumi";
import { engineOf } from "../../host/engine/engine.ts";
import { engineHostOf } from "../../host/engine/engineShell.ts";
import type { SshHost } from "../../host/machines/host.ts";
import { RemoteEngine } from "../../host/RemoteEngine.ts";
import { childOptions } from "../../internal/pulumi/childOptions.ts";
import { logInfo } from "../../internal/pulumi/log.ts";
import { unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { EngineShell } from "../../internal/shell/providerShell.ts";
import { MACHINE_LABEL, machineId, parseMachineId } from "../../internal/util/identity.ts";
import { abridged } from "../../internal/util/lists.ts";
import { planProject } from "../plan/plan.ts";
import type { ComposePlan, Site } from "../plan/types.ts";
import { type Project, throwIfComposeProblems } from "../read/readProject.ts";
import { leaveOutAbsentHosts } from "./absentHosts.ts";
import { membershipOf } from "./ask.ts";
import { askHostsEarly } from "./early.ts";
import { checkFormerMachines, recordedMachineOfHost } from "./formerMachines.ts";
import { refuseRejectedLogins, retryLogins } from "./logins.ts";
import { givenEngineOf, hostOfService, placementProblems, sshHostNamed } from "./names.ts";
import { mayBePreparedLater, mayHostsBeStartedFirst } from "./preview.ts";
import { findSwarm } from "./swarm.ts";
import type { ConnectedPlan, Connection, ProjectContext } from "./types.ts";

const DEFAULT_PUBLISH_ADDRESS = "127.0.0.1";

export async function planAndConnect(
  context: ProjectContext,
  project: Project,
): Promise<ConnectedPlan> {
  throwIfComposeProblems(placementProblems(project.model, context.args));
  const { component, args } = context;
  const connected = await (args.hosts ? onHosts(context, project) : onOwnEngine(context, project));
  // `up` runs a preview first, and should show the note once.
  if (args.publishAddress === undefined && !pulumi.runtime.isDryRun()) {
    const note = loopbackNote(connected.plan);
    if (note) await logInfo(note, component);
  }
  return connected;
}

/** Names the remote services that Compose would publish to other machines, but our default does not. */
function loopbackNote({ sites }: ComposePlan): string | undefined {
  const names = sites
    .filter(({ access }) => access !== "local")
    .flatMap(({ services }) => services)
    .filter(({ ports }) => ports.some(({ address }) => address === undefined))
    .map(({ name }) => name);
  if (names.length === 0) return undefined;
  return (
    `the ports of ${abridged(names)} listen only on ${DEFAULT_PUBLISH_ADDRESS} of the remote host. ` +
    'To serve other machines, begin a port with an address, as in "0.0.0.0:80:80"'
  );
}

/** The plan is stored in clear, so a secret value counts as unknown. */
async function publicValue(input: pulumi.Input<string>): Promise<string | undefined> {
  return (await pulumi.isSecret(pulumi.output(input))) ? undefined : valueIfKnown(input);
}

async function onOwnEngine(
  { component, args, opts, history }: ProjectContext,
  project: Project,
): Promise<ConnectedPlan> {
  const { publishAddress = DEFAULT_PUBLISH_ADDRESS, labels = {} } = args;
  const ssh = engineHostOf(component);
  const shell = ssh ? undefined : (await engineOf(component))?.shell;
  const connection: Connection = {
    ssh,
    options: childOptions(opts, {}),
    publishAddress,
    address: ssh?.connection.host ?? addressOfEngine(shell),
    labels,
  };
  const site: Site = {
    access: ssh ? "ssh" : accessOf(shell),
    publishAddress: await publicValue(publishAddress),
  };
  return { plan: planProject(project, () => site, args, history), connectionTo: () => connection };
}

const accessOf = (shell: EngineShell | undefined): Site["access"] =>
  shell?.isRemote ? "api" : "local";

function addressOfEngine(shell: EngineShell | undefined): pulumi.Input<string> {
  const endpoint = shell?.sshHost ?? shell?.environment.DOCKER_HOST?.split("://")[1];
  if (!shell?.isRemote || endpoint === undefined) return "127.0.0.1";
  const address = endpoint.replace(/:\d+\/?$/, "").replace(/^\[|\]$/g, "");
  return shell.isSecret ? pulumi.secret(address) : address;
}

async function onHosts(context: ProjectContext, project: Project): Promise<ConnectedPlan> {
  const { args, history } = context;
  const publishAddress = await publicValue(args.publishAddress ?? DEFAULT_PUBLISH_ADDRESS);
  const machines = new Map<string, string>();
  for (const host of Object.keys(args.hosts ?? {}))
    machines.set(host, await machineOf(context, host));
  const siteOf = (service: string): Site => {
    const host = hostOfService(args, service);
    return { host, machine: machines.get(host), access: "ssh", publishAddress };
  };
  const plan = planProject(project, siteOf, args, history);
  await checkFormerMachines(context, plan);
  const waitsForOthers = mayHostsBeStartedFirst(context);
  await refuseRejectedLogins(context, plan, waitsForOthers);
  const early = askHostsEarly(context, plan);

  const entries = plan.sites.map(
    async (site) => [site.host, await connect(context, site)] as const,
  );
  const connections = new Map(await Promise.all(entries));
  const connectionTo = (host: string | undefined): Connection => {
    const connection = connections.get(host);
    if (!connection) throw new Error(`the plan has no service on ${host}`);
    return connection;
  };
  if (waitsForOthers && !pulumi.runtime.isDryRun()) {
    await retryLogins(context);
    await refuseRejectedLogins(context, plan, false);
  }
  const gone = Object.keys(args.hosts ?? {}).filter((host) => sshHostNamed(args, host).gone);
  const absentHosts = [...gone, ...(await leaveOutAbsentHosts(context, { plan, connectionTo }))];
  const swarm = await findSwarm(context, plan, absentHosts, early);
  return { plan, connectionTo, absentHosts, swarm, early };
}

const recordedMachineOf = ({ history }: ProjectContext, name: string): string | undefined =>
  Object.values(history.record?.services ?? {}).find(({ host }) => host === name)?.machine;

async function machineOf(context: ProjectContext, name: string): Promise<string> {
  const { resource, identity, connection } = sshHostNamed(context.args, name);
  const recorded = recordedMachineOf(context, name);
  if (resource && context.history.record?.vms?.[name]) return recorded ?? machineId(name);
  const address = identity ?? (await publicValue(connection.host));
  if (address === undefined) return recorded ?? machineId(name);
  const byAddress = machineId(name, address);
  if (!resource || recorded === byAddress) return byAddress;
  // A host that has got its `resource` since the last update, also in place of its `identity`, is
  // still the same machine.
  const engine = await recordedMachineOfHost(context, name);
  const isAtRecordedAddress = engine?.address === (await valueIfKnown(connection.host));
  return recorded !== undefined && isAtRecordedAddress ? recorded : machineId(name);
}

async function connect(
  context: ProjectContext,
  { host = "", machine = "" }: Site,
): Promise<Connection> {
  const { args, opts } = context;
  const ssh = sshHostNamed(args, host);
  const engine = givenEngineOf(args, host) ?? (await declareEngine(context, host, ssh, machine));
  // The provider is registered after the project's dependencies, which may create the swarm.
  await valueIfKnown(engine.provider.urn);
  return {
    ssh,
    options: childOptions(opts, engine.options),
    publishAddress: args.publishAddress ?? DEFAULT_PUBLISH_ADDRESS,
    address: ssh.connection.host,
    labels: { ...args.labels, [MACHINE_LABEL]: machine },
    copiesImages: args.copyImages,
  };
}

async function declareEngine(
  context: ProjectContext,
  hostName: string,
  ssh: SshHost,
  machine: string,
): Promise<RemoteEngine> {
  const { component, name, args, opts } = context;
  await valueIfKnown(args.clusterId);
  // A provider connects during a preview unless its address is unknown.
  const host = (await mayGetEngineLater(context, hostName, ssh))
    ? { ...ssh, connection: { ...ssh.connection, host: pulumi.output(unknown as string) } }
    : ssh;
  const options = { parent: component, dependsOn: opts?.dependsOn };
  // The containers on a VM keep the replacement trigger that their host had without `resource`.
  const address = (ssh.resource && parseMachineId(machine).identity) ?? ssh.connection.host;
  return new RemoteEngine(`${name}-${hostName}`, { host, address }, options);
}

/** True in a preview for a new host without an engine, which a dependency may install. */
async function mayGetEngineLater(
  context: ProjectContext,
  name: string,
  ssh: SshHost,
): Promise<boolean> {
  const isNew = recordedMachineOf(context, name) === undefined;
  if (!isNew || !mayBePreparedLater(context)) return false;
  const membership = await membershipOf(context.component, ssh);
  if (!(membership instanceof Error)) return false;
  await logInfo(
    `the engine of ${name} will be checked during the update: ${membership.message}`,
    context.component,
  );
  return true;
}
