import * as pulumi from "@pulumi/pulumi";
import { endpointProblem } from "../etcd/args/settings.ts";
import { type Credentials, credentialsProblem } from "../etcd/certificates/certificateText.ts";
import { awaitAddresses } from "../host/access/lateAddresses.ts";
import { appendToChain, engineChainKey } from "../host/engine/dependencyChain.ts";
import { PortGuard } from "../host/guard/PortGuard.ts";
import { type Host, HostScript } from "../host/HostScript.ts";
import { isGone } from "../host/machines/host.ts";
import { type Change, changedSettings, interruptionLines } from "../host/script/change.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated, gatedExceptInPreview } from "../internal/pulumi/gated.ts";
import { logWarning } from "../internal/pulumi/log.ts";
import { stackOwner } from "../internal/pulumi/ownLabels.ts";
import { refusal } from "../internal/pulumi/sdk.ts";
import { readScript } from "../internal/shell/scriptText.ts";
import { StoreEngineRecord } from "../internal/state/records/etcd.ts";
import { OwnerRecord } from "../internal/state/records/script.ts";
import { isAddress } from "../internal/util/cidr.ts";
import { socketProblem } from "../internal/util/dockerNames.ts";
import { portProblem } from "../internal/util/numbers.ts";
import { isPublic } from "../internal/util/ranges.ts";
import { acceptsClearTraffic, clearTrafficProblem } from "./clearTraffic.ts";

export interface ClusterStoreEngineArgs {
  /**
   * The engine's host. The host must run Docker as the systemd unit docker.service and have etcdctl
   * installed. Docker 20.10 is the last version that supports cluster stores. The setup script
   * needs root on the host.
   */
  readonly host: Host;
  /**
   * Client URL of an etcd member that serves the v2 API, for example
   * `https://192.168.174.141:2379`.
   */
  readonly endpoint: pulumi.Input<string>;
  /**
   * The CA certificates of the etcd cluster, in PEM. An https endpoint needs `caCertificate`,
   * `clientCertificate` and `clientKey`. A missing or damaged value is refused, because Docker
   * would silently connect without TLS (`kv.cacertfile`, `kv.certfile` and `kv.keyfile` of
   * `--cluster-store-opt`).
   * @default "" (without TLS)
   */
  readonly caCertificate?: pulumi.Input<string>;
  /**
   * The engine's client certificate for etcd, in PEM.
   * @default "" (without TLS)
   */
  readonly clientCertificate?: pulumi.Input<string>;
  /**
   * The private key of `clientCertificate`, in PEM; a secret. On the host, only root can read the
   * key.
   * @default "" (without TLS)
   */
  readonly clientKey?: pulumi.Input<string>;
  /**
   * The token that identifies the etcd cluster (`EtcdCluster.token`). A new token means a new
   * cluster, so the Docker engine is configured again.
   */
  readonly clusterToken: pulumi.Input<string>;
  /**
   * IPv4 address at which the other engines reach this host. The address must be assigned to an
   * interface of the host. A public address needs the setting `dockernet:acceptClearTraffic`.
   */
  readonly address: pulumi.Input<string>;
  /**
   * TCP port that the engine advertises together with `address`. Nothing needs to listen on this
   * port.
   * @default 2375
   */
  readonly advertisePort?: pulumi.Input<number>;
  /**
   * Sockets for the engine to listen on in addition to the sockets in docker.service, for example
   * `tcp://0.0.0.0:2375`. Any client of a Docker socket has root access to the host, so a TCP
   * socket causes a warning.
   * @default - none: the engine is reached over SSH
   */
  readonly listen?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * True to drop the packets that strangers send to the engine's ports 7946 and 4789
   * (docs/guides/security.md).
   * @default true
   */
  readonly guardPorts?: boolean;
  /**
   * IPv4 addresses or subnets of the other engines, such as `10.0.0.0/24`. `guardPorts` admits
   * nobody else. For an engine that stays alone, pass an empty list.
   * @default - none, which is refused unless `guardPorts` is false
   */
  readonly peers?: pulumi.Input<pulumi.Input<string>[]>;
  /**
   * Owner mark to write into the systemd drop-in. If the engine's cluster store was configured by a
   * different owner, the update fails and leaves that configuration unchanged.
   * @default - `PROJECT/STACK` of the program
   */
  readonly owner?: pulumi.Input<string>;
}

/**
 * Configures a Docker engine to keep its global networks in etcd (`--cluster-store`,
 * `--cluster-advertise`), by adding a systemd drop-in to docker.service.
 *
 * Creating or deleting this resource restarts the engine. Running containers survive the restart;
 * if daemon.json sets live-restore to false, the containers are started again afterwards. If the
 * engine does not start, the previous configuration is restored. On every later start of the
 * engine, stale endpoints that a host crash left in etcd are removed, so that the affected
 * containers can start.
 *
 * The update fails without changing the host if the engine is newer than 20.10 or in Swarm mode, if
 * etcd does not serve the v2 API, or if the host does not have `address`.
 *
 * If Docker is later upgraded beyond 20.10, the engine starts without the cluster store. Updates
 * then fail with an error that names the upgrade, but this resource can still be deleted.
 *
 * @example
 * ```ts
 * import { ClusterStoreEngine, EtcdCluster } from "dockernet";
 *
 * const address = "10.0.0.11";
 * const host = { kind: "ssh", connection: { host: address, hostKey: "ssh-ed25519 AAAA…" } } as const;
 * const etcd = new EtcdCluster("etcd", { members: [{ memberName: "node1", address, host }] });
 * const { clientUrls, token: clusterToken, caCertificate, clientCertificate, clientKey } = etcd;
 * const endpoint = clientUrls.apply((urls) => urls.node1 ?? "");
 * const peers = ["10.0.0.12"];
 * const credentials = { caCertificate, clientCertificate, clientKey };
 * export const { store } = new ClusterStoreEngine("engine", { host, endpoint, clusterToken, address, peers, ...credentials });
 * ```
 */
export class ClusterStoreEngine extends pulumi.ComponentResource {
  /**
   * The cluster store's URL, for example `etcd://192.168.174.141:2379`. Resolves once the engine
   * has registered itself in the store.
   */
  readonly store: pulumi.Output<string>;

  constructor(name: string, args: ClusterStoreEngineArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:ClusterStoreEngine", name, {}, componentOptions(opts));
    const { address: validAddress, port, store, listen } = validate(this, args);
    const { host, guardPorts = true, peers } = args;
    if (guardPorts && peers === undefined) throw refusal(MISSING_PEERS, this);
    const address = gated(validAddress, awaitAddresses(host, [validAddress]));
    // The guard waits for etcd, whose installation brings iproute2 to a host that lacks it.
    const addresses = [gatedExceptInPreview(address, args.endpoint)];
    const guard = guardPorts
      ? new PortGuard(
          `${name}-guard`,
          { host, kind: "store", addresses, nodes: [], peers: peers ?? [] },
          childOptions(opts, { parent: this }),
        )
      : undefined;
    const script = new HostScript(
      name,
      {
        host,
        script: new URL("engine/engine.sh", import.meta.url),
        variables: {
          ENDPOINT: store.endpoint,
          CA: store.caCertificate,
          CERTIFICATE: store.certificate,
          KEY: store.key,
          ...StoreEngineRecord.write({ token: args.clusterToken }),
          ADDRESS: address,
          BOOT_SEC: bootSecondsOf(args.host),
          PORT: port.apply(String),
          LISTEN: listen.apply((sockets) => {
            warnOfTcpSockets(this, name, sockets);
            return sockets.join(" ");
          }),
          ...OwnerRecord.write({
            owner: pulumi.output(args.owner).apply((owner) => owner || stackOwner()),
          }),
          LAUNCH,
          STARTED,
        },
        identity: StoreEngineRecord.variables("token"),
        determinedBy: ["ENDPOINT"],
        timeoutSec: WAITING_SEC,
        expected: "etcd://[A-Za-z0-9.-]+:[0-9]+",
        describeChange,
      },
      childOptions(opts, { parent: this, dependsOn: guard }),
    );

    if (args.host.kind === "ssh") appendToChain(engineChainKey(args.host), script.command);

    // Pulumi marks the output of engine.sh as secret because the etcd client key is an input, but
    // the output is only the cluster store's URL, which is public.
    this.store = pulumi.unsecret(script.stdout);
    this.registerOutputs({ store: this.store });
  }
}

/** The variables of engine.sh that are part of the engine's drop-in, by their arguments. */
const RESTARTING = {
  endpoint: ["ENDPOINT"],
  certificates: ["CA", "CERTIFICATE", "KEY"],
  address: ["ADDRESS"],
  advertisePort: ["PORT"],
  listen: ["LISTEN"],
};

function describeChange(change: Change): string[] {
  const causes =
    change.operation === "update"
      ? changedSettings(change, RESTARTING)
      : [{ text: "a new cluster store", isCertain: true }];
  const consequence = "its containers keep running, unless daemon.json turns live-restore off";
  return interruptionLines(change, "restart the Docker engine", causes, consequence);
}

const MISSING_PEERS =
  "the argument peers is missing. List the addresses of the other engines, or their subnet, such as " +
  '["10.0.0.0/24"]. If your own firewall closes the ports 7946 and 4789, set guardPorts to false';

function validate(component: pulumi.Resource, args: ClusterStoreEngineArgs) {
  const isAlone = Array.isArray(args.peers) && args.peers.every((peer) => peer === args.address);
  const mayBePublic = isAlone || isGone(args.host) || acceptsClearTraffic();
  const address = checked(
    component,
    args.address,
    (known) => addressProblem(known) ?? (mayBePublic ? undefined : exposureProblem(known)),
  );
  const { caCertificate = "", clientCertificate: certificate = "", clientKey: key = "" } = args;
  const secure = args.clientKey !== undefined;
  const store = checked(
    component,
    { endpoint: args.endpoint, caCertificate, certificate, key, secure },
    storeProblem,
  );
  const listen = checked(component, args.listen ?? [], (sockets) =>
    sockets.map(socketProblem).find(Boolean),
  );
  // Engines only publish this port in the store, so 0 works too.
  const port = checked(component, args.advertisePort ?? 2375, (known) =>
    known === 0 ? undefined : portProblem("advertisePort", known),
  );
  return { address, port, store, listen };
}

function warnOfTcpSockets(
  component: pulumi.Resource,
  name: string,
  sockets: readonly string[],
): void {
  for (const socket of sockets.filter((each) => each.startsWith("tcp:"))) {
    const warning = `engine ${name}: every client of ${socket} has root access to its host`;
    logWarning(warning, component);
  }
}

function bootSecondsOf(host: Host): pulumi.Output<string> {
  const slowness = pulumi.output((host.kind === "ssh" && host.slowness) || 1);
  return slowness.apply((factor) => String(Math.ceil(BOOT_SEC * factor)));
}

/** The wrapper script through which docker.service starts dockerd (ExecStart). */
const LAUNCH = readScript(new URL("engine/launch.sh", import.meta.url));
/** The script that docker.service runs after each start of the engine (ExecStartPost). */
const STARTED = readScript(new URL("engine/started.sh", import.meta.url));

/**
 * Timeout, in seconds, of the script that configures the cluster store (engine.sh). Before
 * restarting Docker, the script may have to wait for a running image load, which may take half of
 * this time.
 */
const WAITING_SEC = 600;

/**
 * How long the engine waits at boot for etcd to have a quorum, in seconds. After this time the
 * engine starts anyway.
 */
const BOOT_SEC = 45;

interface StoreSettings extends Credentials {
  readonly endpoint: string;
  /**
   * True if the caller passed a client key. The key's value cannot be used to decide this, because
   * credentials are empty when a program is unit-tested with Pulumi's mocks.
   */
  readonly secure: boolean;
}

function storeProblem({ endpoint, secure, ...credentials }: StoreSettings): string | undefined {
  const problem = endpointProblem(endpoint) ?? credentialsProblem(credentials);
  if (problem) return problem;
  if (endpoint.startsWith("https:") && !secure) {
    return (
      `the endpoint ${endpoint} needs caCertificate, clientCertificate and clientKey, ` +
      "which are outputs of EtcdCluster"
    );
  }
  if (endpoint.startsWith("http:") && credentials.key !== "") {
    return (
      `the endpoint ${endpoint} does not use TLS; ` +
      "caCertificate, clientCertificate and clientKey are only for https"
    );
  }
  return undefined;
}

const addressProblem = (address: string) =>
  isAddress(address)
    ? undefined
    : `expected an IPv4 address to advertise, got ${JSON.stringify(address)}`;

/** Only a swarm has the keys to encrypt an overlay. */
function exposureProblem(address: string): string | undefined {
  if (!isPublic(address)) return undefined;
  return clearTrafficProblem(
    `the address ${address} is public, and the overlays of a cluster store cannot be encrypted`,
    ["Give the engines addresses of a private network or VPN", "Use a SwarmCluster instead"],
  );
}
