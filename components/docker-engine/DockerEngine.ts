import * as pulumi from "@pulumi/pulumi";
import { type Host, HostScript } from "../host-script/HostScript.ts";
import { childOptions, componentOptions } from "../lib/pulumi/childOptions.ts";
import { ownIdentity } from "../lib/pulumi/ownLabels.ts";
import { urlVariable } from "../lib/pulumi/urlVariable.ts";
import { ownerOf } from "../lib/util/identity.ts";
import { peersProblem, peerVariables } from "./peers.ts";
import { type DockerArchive, engineSourceProblem, engineVariables } from "./source.ts";

export interface DockerEngineArgs {
  /**
   * The host. To install an engine it needs systemd, and the script needs root. With `sudo`, its
   * user joins the group `docker`.
   */
  readonly host: Host;
  /**
   * Whether the engine is for a {@link ClusterStoreEngine}, which needs Docker 20.10. That version
   * is unmaintained: use it for labs only.
   * @default false
   */
  readonly clusterStore?: boolean;
  /**
   * Whether the distribution's package fits from 20.10 on, as it does for the labs on one host.
   * @internal
   */
  readonly anyVersion?: boolean;
  /**
   * The archive to install if the distribution's package `docker.io` does not fit: it must be 20.10
   * for a cluster store, and else 25 or newer.
   * @default - Docker's own
   */
  readonly archive?: DockerArchive;
  /**
   * IPv4 addresses of machines that the host must still reach, in addition to the one that logs in.
   * If Docker's default subnets would take one, a new engine gets others in its daemon.json. An
   * engine whose bridge has taken one already is refused.
   * @default - none
   */
  readonly peers?: readonly string[];
  /**
   * Owner mark of an engine that is installed here.
   * @default - `PROJECT/STACK` of the program
   */
  readonly owner?: pulumi.Input<string>;
}

/** Time limit, in seconds: cloud-init, another apt process and a download may each take minutes. */
const INSTALL_SEC = 1800;

/**
 * Installs a Docker engine on a host that has none, with what it needs: iptables, AppArmor's
 * parser, a unit and the group `docker`. An existing engine of any version is never changed, and
 * one installed here is never upgraded. Deleting this resource removes an engine that it has
 * installed, with its images and packages; one that still has containers or volumes stays, with a
 * message.
 *
 * List it in `dependsOn` of what uses the engine.
 *
 * @example
 * ```ts
 * import { DockerEngine, SwarmCluster } from "dockernet";
 *
 * const address = "10.0.0.11";
 * const host = { kind: "ssh", connection: { host: address, hostKey: "ssh-ed25519 AAAA…" } } as const;
 * const engine = new DockerEngine("node1", { host });
 * new SwarmCluster("swarm", { nodes: [{ nodeName: "node1", address, role: "manager", host }] }, { dependsOn: engine });
 * ```
 */
export class DockerEngine extends pulumi.ComponentResource {
  /**
   * Version of the engine when the script last ran; `unknown` if the host has no program `dockerd`.
   */
  readonly version: pulumi.Output<string>;

  constructor(name: string, args: DockerEngineArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:DockerEngine", name, {}, componentOptions(opts));
    const { url, ...archive } = args.archive ?? {};
    const { peers = [] } = args;
    const source = { clusterStore: args.clusterStore, anyVersion: args.anyVersion, archive };
    const problem = engineSourceProblem(source) ?? peersProblem(peers);
    if (problem) throw new pulumi.ResourceError(problem, this, true);

    const script = new HostScript(
      name,
      {
        host: args.host,
        script: new URL("engine.sh", import.meta.url),
        variables: {
          OWNER: pulumi.output(args.owner).apply((owner) => owner || ownerOf(ownIdentity())),
          ...engineVariables(source),
          ...peerVariables(peers),
          ...urlVariable(this, "Docker", url),
        },
        determinedBy: [],
        timeoutSec: INSTALL_SEC,
        expected: "[A-Za-z0-9.+~:_-]+",
        // After a move to another host, the old engine is removed last, when nothing is left on it.
        overlaps: true,
      },
      childOptions(opts, { parent: this }),
    );

    // A secret URL makes the whole script secret, but its output is not.
    this.version = pulumi.unsecret(script.stdout);
    this.registerOutputs({ version: this.version });
  }
}
