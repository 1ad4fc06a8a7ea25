import * as pulumi from "@pulumi/pulumi";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { noteHarmless } from "../internal/pulumi/independent.ts";
import { stackOwner } from "../internal/pulumi/ownLabels.ts";
import { refusal } from "../internal/pulumi/sdk.ts";
import { urlVariable } from "../internal/pulumi/urlVariable.ts";
import { readScriptWithoutComments } from "../internal/shell/scriptText.ts";
import { DockerEngineRecord } from "../internal/state/records/host.ts";
import { formerOwnerOf } from "../internal/state/records/script.ts";
import { lastRunOf } from "./access/lastRun.ts";
import { peersProblem, peerVariables } from "./docker/peers.ts";
import { type DockerArchive, engineSourceProblem, engineVariables } from "./docker/source.ts";
import { noteInstallation } from "./engine/installations.ts";
import { type Host, HostScript } from "./HostScript.ts";
import { type Change, harmlessLines } from "./script/change.ts";

export interface DockerEngineArgs {
  /**
   * The host that needs a Docker engine. Installing an engine requires systemd and root. If the
   * host has `sudo` set, the SSH user is added to the group `docker`.
   */
  readonly host: Host;
  /**
   * True if the engine is for a {@link ClusterStoreEngine}, which needs Docker 20.10. That version
   * is unmaintained, so use this option only for labs.
   * @default false
   */
  readonly clusterStore?: boolean;
  /**
   * True if the distribution's Docker package is acceptable in any version from 20.10 on, which is
   * enough for the single-host labs.
   * @internal
   */
  readonly anyVersion?: boolean;
  /**
   * The archive to install if the distribution's package `docker.io` has the wrong version. The
   * package must be 20.10 for a cluster store, and 25 or newer otherwise.
   * @default - Docker's official static archive
   */
  readonly archive?: DockerArchive;
  /**
   * IPv4 addresses that the host must still be able to reach, in addition to the SSH client's
   * address. If Docker's default subnets would cover one of these addresses, a newly installed
   * engine gets different address pools in daemon.json. An existing engine whose bridge already
   * covers one of the addresses is refused.
   * @default - none
   */
  readonly peers?: readonly string[];
  /**
   * Owner mark to record on the host if this resource installs the engine.
   * @default - `PROJECT/STACK` of the program
   */
  readonly owner?: pulumi.Input<string>;
}

/** Time limit, in seconds: cloud-init, another apt process and a download may each take minutes. */
const INSTALL_SEC = 1800;

const RESTORE = readScriptWithoutComments(new URL("docker/filterRestore.sh", import.meta.url));

/**
 * Installs a Docker engine on a host that has none, together with the engine's prerequisites:
 * iptables, the AppArmor parser, a systemd unit and the group `docker`. An existing engine of any
 * version is left unchanged, and an engine that this resource installed is never upgraded.
 *
 * A new engine keeps at most 100 MB of logs for each container, unless the host already has a
 * daemon.json, or the engine is for a cluster store on a host without python3.
 *
 * If the installed engine is older than 28, the iptables chain `dockernet-bridges` drops the IPv4
 * connections that other machines route to a container's own address or to 127.0.0.1. To admit a
 * sender, insert an `ACCEPT` rule into `DOCKER-USER`.
 *
 * Deleting this resource removes the engine, with its images and packages, if this resource
 * installed the engine. An engine that still has containers or volumes stays installed, and a
 * message says so. If several stacks declare the engine, the last of them removes the engine.
 *
 * Containers, images and networks with the same `host` wait for this resource, and so do a
 * {@link RemoteEngine} and a later {@link SwarmCluster}. Any other resource that
 * uses the engine must list this resource in `dependsOn`.
 *
 * @example
 * ```ts
 * import { DockerEngine, SwarmCluster } from "dockernet";
 *
 * const connection = { host: "10.0.0.11", hostKey: "ssh-ed25519 AAAA…" };
 * const node1 = { kind: "ssh", connection } as const;
 * new DockerEngine("node1", { host: node1 });
 * new SwarmCluster("swarm", { hosts: { node1 } });
 * ```
 */
export class DockerEngine extends pulumi.ComponentResource {
  /**
   * The engine's version when the setup script last ran, or `unknown` if the host has no `dockerd`.
   */
  readonly version: pulumi.Output<string>;

  constructor(name: string, args: DockerEngineArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:DockerEngine", name, {}, componentOptions(opts));
    const { url, ...archive } = args.archive ?? {};
    const { peers = [] } = args;
    const source = { clusterStore: args.clusterStore, anyVersion: args.anyVersion, archive };
    const problem = engineSourceProblem(source) ?? peersProblem(peers);
    if (problem) throw refusal(problem, this);
    noteHarmless(this, opts);

    const owner = pulumi.output(args.owner).apply((given) => given || stackOwner());
    const last = lastRunOf(name, args.host, this).then(DockerEngineRecord.read);
    const formerOwner = owner.apply(async (known) => formerOwnerOf(known, await last));
    const script = new HostScript(
      name,
      {
        host: args.host,
        script: new URL("docker/engine.sh", import.meta.url),
        variables: {
          ...DockerEngineRecord.write({ owner, formerOwner }),
          ...engineVariables(source),
          ...peerVariables(peers),
          ...urlVariable(this, "Docker", url),
        },
        // A host has only one engine.
        identity: [],
        determinedBy: [],
        timeoutSec: INSTALL_SEC,
        expected: "[A-Za-z0-9.+~:_-]+",
        // When this DockerEngine moves to another host, uninstall Docker from the old host at the
        // end of the update, after the containers and networks on that host are gone.
        overlaps: true,
        helpers: { RESTORE },
        describeChange,
      },
      childOptions(opts, { parent: this }),
    );

    // A secret archive URL makes Pulumi mark the script's output as secret, but the version is
    // public.
    this.version = pulumi.unsecret(script.stdout);
    noteInstallation(args.host, { name, resource: this, version: this.version });
    this.registerOutputs({ version: this.version });
  }
}

function describeChange(change: Change): string[] {
  if (change.operation !== "replace") return harmlessLines(change);
  return ["may remove Docker from the former host, if this stack has installed that engine"];
}
