import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { construct } from "../internal/pulumi/construct.ts";
import { gated } from "../internal/pulumi/gated.ts";
import { waitsForOthers } from "../internal/pulumi/independent.ts";
import {
  connection as pulumiConnection,
  refusal,
  unknown,
  valueIfKnown,
} from "../internal/pulumi/sdk.ts";
import { stripControlCharacters } from "../internal/util/controlCharacters.ts";
import { askHost } from "./access/ask.ts";
import { refuseRejectedLogin } from "./access/firstLogin.ts";
import { engineLoginOf } from "./access/hostSessions.ts";
import { recordedMachineOfEngine } from "./access/identity.ts";
import { planLogins } from "./access/plannedLogins.ts";
import {
  allMachinesAccepted,
  refuseChangedMachine,
  refuseMistakenIdentity,
} from "./access/refusals.ts";
import { sshOptionsOf } from "./access/sshOptionsOf.ts";
import { awaitsItsVm, holderOf, vmHolderOf } from "./access/vm.ts";
import { watchDeletions } from "./data/deletions.ts";
import { engineChainKey, lastInChain } from "./engine/dependencyChain.ts";
import { engineRecordOf } from "./engine/engineRecord.ts";
import { providerEnvironment, providerHosts } from "./engine/engineShell.ts";
import { type Installation, installationOn } from "./engine/installations.ts";
import { vmTriggers } from "./engine/vmTrigger.ts";
import type { SshHost } from "./machines/host.ts";

export interface RemoteEngineArgs {
  /**
   * The SSH login to the engine's host. Give the private key file unless the SSH agent has the key.
   * The SSH user must have access to the engine: root, or a member of the group docker.
   */
  readonly host: SshHost;
  /**
   * The address that identifies the engine's host. Set this argument if Pulumi knows the address
   * earlier than the address in the SSH connection. If the address changes, everything on the
   * engine is deleted from the old host and created on the new host. If `host` has a `resource` or
   * an `identity`, a change of that field triggers the move instead.
   * @default - the address of the connection
   */
  readonly address?: pulumi.Input<string>;
}

/**
 * The Docker engine of another host, reached over SSH with a pinned host key (dockerd(8),
 * `ssh://`). The remote host needs the `docker` command, and the workstation needs OpenSSH 8.5 or
 * newer. The user's own SSH client configuration is ignored.
 *
 * This package's containers, images and networks need only the argument `host`. Declare a
 * `RemoteEngine` for the plain resources of the Docker provider.
 *
 * @example
 * ```ts
 * import * as docker from "@pulumi/docker";
 * import { RemoteEngine } from "dockernet";
 *
 * const connection = { host: "10.0.0.11", hostKey: "ssh-ed25519 AAAA…" }; // user root, and the SSH agent's key
 * const engine = new RemoteEngine("node1", { host: { kind: "ssh", connection } });
 * new docker.Volume("uploads", { name: "uploads" }, engine.options);
 * ```
 */
export class RemoteEngine extends pulumi.ComponentResource {
  /** The Docker provider that connects to the remote engine. */
  readonly provider: docker.Provider;
  /**
   * Resource options to pass to every component and Docker provider resource on the remote engine.
   * Resources with these options are replaced if the host changes. If Pulumi deletes the host, or
   * the host's `storage`, Pulumi drops these resources from the state without connecting to the host.
   */
  readonly options: Pick<
    pulumi.CustomResourceOptions,
    "provider" | "deletedWith" | "replaceWith" | "replacementTrigger"
  >;

  constructor(name: string, args: RemoteEngineArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:RemoteEngine", name, {}, componentOptions(opts));
    watchDeletions();
    const { connection, identity, resource, storage } = args.host;
    const vm = vmHolderOf(args.host);
    const holder = holderOf(args.host);
    // Encode the user name for the URL, because the name of a domain user contains a backslash.
    const user = pulumi.output(connection.user ?? "root").apply(encodeURI);
    const machine = identity ?? args.address ?? connection.host;
    const accepted = checkMachine(this, name, args, opts);
    // The program may declare the host's `DockerEngine` in a later statement.
    const installation = Promise.resolve().then(() => installationOn(args.host));
    const hasEngine = accepted.then(async () =>
      unknownIfBare(this, name, args.host, await installation),
    );
    const address = gated(connection.host, hasEngine);
    const configuring = lastInChain(engineChainKey(args.host));
    const prepared = installation.then((found) => configuring.concat(found?.resource ?? []));

    this.provider = construct(
      docker.Provider,
      name,
      {
        host: pulumi.interpolate`ssh://${user}@${address}:${connection.port ?? 22}`,
        // The provider would take a context from DOCKER_CONTEXT, and a context overrides `host`.
        context: "",
        sshOpts: sshOptionsOf(args.host),
      },
      childOptions(opts, {
        parent: this,
        // Also wait for the last resource that configures the engine, because an engine restart
        // would interrupt the resources that use this provider.
        dependsOn: prepared,
        // Replace the provider when the engine moves to another machine, because Pulumi still needs
        // the old provider to delete the resources on the old host. A new SSH port or user is not a
        // move.
        ...(!resource && { replacementTrigger: machine }),
      }),
    );
    providerHosts.set(this.provider, args.host);
    this.options = {
      provider: this.provider,
      ...(holder ? { deletedWith: holder.resource } : { replacementTrigger: machine }),
      ...(storage && { replaceWith: [storage] }),
    };

    if (!vm) {
      // The trigger must stay if `resource` later takes the place of `identity`.
      this.registerOutputs({ vmTrigger: identity });
      return;
    }
    const onVm = {
      name,
      engine: this,
      parent: opts?.parent,
      host: args.host,
      plainTrigger: machine,
    };
    const record = vm.identity.then((identity) => engineRecordOf(onVm, identity));
    if (!storage)
      vmTriggers.set(this.provider, pulumi.output(record.then(({ trigger }) => trigger)));
    this.registerOutputs(record.then(({ outputs }) => outputs));
  }
}

async function checkMachine(
  engine: RemoteEngine,
  name: string,
  { host, address = host.connection.host }: RemoteEngineArgs,
  opts: pulumi.ComponentResourceOptions | undefined,
): Promise<void> {
  const ofProvider = host.resource ? undefined : await recordedMachineOfEngine(name, engine);
  if (ofProvider) {
    // A program cannot read the provider's former replacement trigger.
    const isKnownByAddress =
      host.identity === undefined &&
      (await valueIfKnown(address)) === (await valueIfKnown(host.connection.host));
    const recorded = { ...ofProvider, identity: isKnownByAddress ? ofProvider.address : undefined };
    await refuseMistakenIdentity(host, recorded);
    await refuseChangedMachine(host, recorded);
  }
  await allMachinesAccepted();
  await vmHolderOf(host)?.identity;
  await checkLogin(engine, host, opts);
}

/**
 * Returns an unknown value in a preview that has yet to install the engine. A provider connects
 * during a preview unless its address is unknown.
 */
async function unknownIfBare(
  engine: RemoteEngine,
  name: string,
  host: SshHost,
  installation: Installation | undefined,
): Promise<unknown> {
  if (!installation || !pulumi.runtime.isDryRun()) return undefined;
  if (await recordedMachineOfEngine(name, engine)) return undefined;
  await refuseOtherEngine(engine, name, host);
  if ((await valueIfKnown(installation.version)) !== undefined) return undefined;
  // The provider does not use sudo, and the installation adds its user to the group `docker`.
  const answer = await askHost({ ...host, sudo: false }, "docker version");
  return answer instanceof Error ? unknown : undefined;
}

/** The provider runs `docker` in the host's login, which may select another engine than the installed one. */
async function refuseOtherEngine(engine: RemoteEngine, name: string, host: SshHost): Promise<void> {
  const question = "env | grep -E '^DOCKER_(HOST|CONTEXT)=.' || :";
  const answer = await askHost({ ...host, sudo: false }, question);
  const ownEngine = /=(default|unix:\/\/(\/var)?\/run\/docker\.sock)$/;
  const lines = typeof answer === "string" ? answer.split("\n") : [];
  const [variable] = lines.find((line) => line !== "" && !ownEngine.test(line))?.split("=") ?? [];
  if (!variable) return;
  throw refusal(
    `${name}: the host's login sets ${stripControlCharacters(variable)}, so containers would go to another engine. ` +
      "Remove the variable from the host's /etc/environment, or from the user's shell profile",
    engine,
  );
}

async function checkLogin(
  engine: RemoteEngine,
  host: SshHost,
  opts: pulumi.ComponentResourceOptions | undefined,
): Promise<void> {
  if (!pulumiConnection() || (await awaitsItsVm(host))) return;
  await refuseRejectedLogin({
    host,
    name: host.name,
    login: await engineLoginOf(host, await providerEnvironment(engine)),
    runsScripts: false,
    waitsForOthers: waitsForOthers(opts),
    // A `ComposeProject` judges the keys of the engines that it declares.
    leavesHostKeyToCaller: opts?.parent !== undefined,
  });
  // The providers of a host share a connection.
  await planLogins(host, "the Docker provider", 1);
}
