import * as pulumi from "@pulumi/pulumi";
import { type Host, HostScript } from "../host/HostScript.ts";
import { isGone } from "../host/machines/host.ts";
import { checked } from "../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { gated, gatedExceptInPreview, withoutDependencies } from "../internal/pulumi/gated.ts";
import { ownLabels } from "../internal/pulumi/ownLabels.ts";
import { refusal } from "../internal/pulumi/sdk.ts";
import { recordedOfType } from "../internal/state/fromSdk.ts";
import { REMOTE_COMMAND } from "../internal/state/resource.ts";
import { networkNameProblem } from "../internal/util/dockerNames.ts";
import { labelLines, labelLinesProblem } from "../internal/util/labelLines.ts";
import { reservedProblem } from "../internal/util/ranges.ts";
import { childUrn, nameIn } from "../internal/util/urn.ts";
import { mtuProblem, mtuVariables } from "./network/mtu.ts";

/** A Docker engine that is configured with a cluster store and takes part in an overlay network. */
export interface OverlayEngine {
  /** The host on which the `docker` command runs to reach the engine. */
  readonly host: Host;
  /** URL of the engine's cluster store: {@link ClusterStoreEngine.store}. */
  readonly store: pulumi.Input<string>;
  /**
   * IPv4 address that the engine advertises. Set the address for all engines or for none. The
   * addresses enable two repairs. Stale endpoints that a lost host or engine left in the store are
   * released, so that containers can reuse the names and IP addresses. And after a host has changed
   * its address or was lost, engines that still send packets to the old address are restarted,
   * together with their containers on the network.
   * @default - none: stale endpoints are not released
   */
  readonly address?: pulumi.Input<string>;
}

export interface OverlayNetworkArgs {
  /** The network's name on every engine. */
  readonly networkName: pulumi.Input<string>;
  /**
   * IPv4 subnet of the network in CIDR notation, for example `10.10.0.0/24`. The subnet must not
   * overlap a route on any of the hosts.
   */
  readonly subnet: pulumi.Input<string>;
  /**
   * The engines that share the network; at least one. The network is created on the first engine,
   * and is replaced if a different host becomes the first in the list.
   */
  readonly engines: readonly OverlayEngine[];
  /**
   * Token of the etcd cluster that serves as the cluster store. A new token replaces the network.
   */
  readonly clusterToken: pulumi.Input<string>;
  /**
   * MTU of the path between the hosts, 576 to 65485 bytes. Containers get an MTU that is 50 bytes
   * smaller, to leave room for the VXLAN headers. Changing the MTU replaces the network.
   * @default - the smallest MTU of the hosts' interfaces when the network is created, at most 1500
   */
  readonly mtu?: pulumi.Input<number>;
  /**
   * Labels of the network, which must not contain spaces. If a network with the same name but
   * different labels exists, the update fails and leaves that network unchanged.
   * @default - `dockernet.project` and `dockernet.stack` of the program
   */
  readonly labels?: pulumi.Input<Record<string, pulumi.Input<string>>>;
}

/** Pattern of a Docker object id. */
const NETWORK_ID = "[0-9a-f]{64}";

/**
 * An overlay network on engines that share a cluster store, like `docker network create -d overlay`
 * on the first engine. Containers on the network reach each other across hosts through VXLAN (RFC
 * 7348).
 *
 * If a host may be lost, give the containers fixed addresses (`address` of {@link Container}). An
 * engine keeps sending the packets for an IP address to the first host that had the address, even
 * after a container on another host has taken the address over.
 *
 * The outputs resolve once the network is visible on every engine.
 *
 * @example
 * ```ts
 * import * as dockernet from "dockernet";
 *
 * const { networkName: lan } = new dockernet.BridgeNetwork("lan", { networkName: "lan", subnet: "192.168.174.0/24" });
 * const userKey = new dockernet.SshKey("key", { file: ".keys/id_ed25519" });
 * const { imageId: node } = new dockernet.ServiceImage("node", { source: dockernet.packagedImage("node") });
 * const { imageId: box } = new dockernet.ServiceImage("box", { source: dockernet.packagedImage("box") });
 *
 * // Two hosts. For your own, use { kind: "ssh", connection: { host: address, hostKey: "ssh-ed25519 AAAA…" } }.
 * const hosts = ["node1", "node2"].map((name, index) => {
 *   const address = `192.168.174.${141 + index}`;
 *   const args = { containerName: name, image: node, network: lan, address, userKey };
 *   return { name, address, host: new dockernet.PracticeNode(name, args).host };
 * });
 *
 * // Each host runs an etcd member, and an engine that stores its networks in etcd
 * const members = hosts.map(({ name, address, host }) => ({ memberName: name, address, host }));
 * const etcd = new dockernet.EtcdCluster("etcd", { members });
 * const { clientUrls, token: clusterToken, caCertificate, clientCertificate, clientKey } = etcd;
 * const peers = hosts.map(({ address }) => address);
 * const engines = hosts.map(({ name, address, host }) => {
 *   const endpoint = clientUrls.apply((urls) => urls[name] ?? "");
 *   const cluster = { endpoint, clusterToken, peers, caCertificate, clientCertificate, clientKey };
 *   return { host, address, store: new dockernet.ClusterStoreEngine(name, { host, address, ...cluster }).store };
 * });
 *
 * // A network across both engines, with a container on each
 * const demo = { networkName: "demo", subnet: "10.10.0.0/24", engines, clusterToken };
 * const { networkName: network } = new dockernet.OverlayNetwork("demo", demo);
 * for (const { name, host } of hosts) {
 *   const { imageId: image } = new dockernet.ImageCopy(name, { image: box, host });
 *   const { options } = new dockernet.RemoteEngine(name, { host });
 *   new dockernet.Container(`on-${name}`, { containerName: `on-${name}`, image, network }, options);
 * }
 * ```
 */
export class OverlayNetwork extends pulumi.ComponentResource {
  /** Id of the network, the same on every engine. */
  readonly networkId: pulumi.Output<string>;
  /** The network's name, to pass to a container on any of the engines. */
  readonly networkName: pulumi.Output<string>;
  /** IPv4 subnet of the network. */
  readonly subnet: pulumi.Output<string>;

  constructor(name: string, args: OverlayNetworkArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:OverlayNetwork", name, {}, componentOptions(opts));
    const overlay = validate(this, name, args, opts);
    const network = createOnFirstEngine(overlay);
    const idsOnOtherEngines = waitOnOtherEngines(overlay, network.stdout);

    const ready = pulumi.all([network.stdout, ...idsOnOtherEngines]);
    const { networkName, subnet } = withoutDependencies(overlay.settings);
    this.networkId = gatedExceptInPreview(network.stdout, ready);
    this.networkName = gatedExceptInPreview(gated(networkName, network.done), ready);
    this.subnet = gatedExceptInPreview(subnet, ready);
    this.registerOutputs({
      networkId: this.networkId,
      networkName: this.networkName,
      subnet: this.subnet,
    });
  }
}

type Overlay = ReturnType<typeof validate>;

function validate(
  component: pulumi.Resource,
  name: string,
  args: OverlayNetworkArgs,
  opts: pulumi.ComponentResourceOptions | undefined,
) {
  const { networkName, subnet, mtu = 0, labels = {}, engines, clusterToken } = args;
  const settings = checked(component, { networkName, subnet, mtu, labels }, overlayProblem);
  const [firstEngine, ...otherEngines] = engines;
  if (!firstEngine) throw refusal("expected at least one engine, got none", component);
  return { component, name, opts, settings, clusterToken, engines, firstEngine, otherEngines };
}

function createOnFirstEngine(overlay: Overlay): HostScript {
  const { component, name, opts, settings, engines } = overlay;
  const peers = overlay.otherEngines.map(({ host, store }) => ({ host, joined: store }));
  return new HostScript(
    name,
    {
      host: overlay.firstEngine.host,
      script: new URL("network/network.sh", import.meta.url),
      variables: {
        NAME: settings.networkName,
        SUBNET: settings.subnet,
        LABELS: ownLabels(settings.labels).apply(labelLines),
        // Depend on the cluster store URL of every engine, so that a destroy deletes the overlay
        // network before it disconnects any engine from the store.
        STORE: pulumi.all(engines.map(({ store }) => store)).apply(([store = ""]) => store),
        CLUSTER: overlay.clusterToken,
        ...addressVariables(overlay, 0),
        ...mtuVariables(name, settings.mtu, peers, childOptions(opts, { parent: component })),
      },
      identity: ["NAME", "SUBNET", "LABELS", "CLUSTER", "MTU"],
      livesOn: ["CLUSTER"],
      spansHosts: true,
      determinedBy: [],
      expected: NETWORK_ID,
    },
    childOptions(opts, { parent: component, aliases: [formerCreator(component, name)] }),
  );
}

function waitOnOtherEngines(
  overlay: Overlay,
  networkId: pulumi.Output<string>,
): pulumi.Output<string>[] {
  const { component, name, opts, settings } = overlay;
  const script = new URL("network/visible.sh", import.meta.url);
  return overlay.otherEngines.map(({ host, store }, index) => {
    const addresses = addressVariables(overlay, index + 1);
    const variables = { NAME: settings.networkName, ID: networkId, STORE: store, ...addresses };
    const args = { host, script, variables, expected: NETWORK_ID, spansHosts: true };
    const options = childOptions(opts, { parent: component });
    return new HostScript(`${name}-engine-${index + 2}`, args, options).stdout;
  });
}

function addressVariables({ engines }: Overlay, engineIndex: number) {
  const addresses = pulumi
    .all(engines.map(({ address = "" }) => address))
    .apply((all) => (all.includes("") ? [] : all));
  // Leave hosts that are marked as `gone` out of the script variable ADDRESSES. The scripts
  // delete the network endpoints of every unlisted address from the cluster store.
  const isAlive = engines.map(({ host }) => !isGone(host));
  return {
    ADDRESS: addresses.apply((all) => all[engineIndex] ?? ""),
    ADDRESSES: addresses.apply((all) => all.filter((_, index) => isAlive[index]).join(" ")),
  };
}

/**
 * Returns an alias to the network's creation script as recorded in the Pulumi state. The script's
 * resource name includes its host's name. Without the alias, a new host name would make Pulumi
 * delete the old script, and with it the network, at the end of the update. That fails because the
 * network is still in use.
 */
const formerCreator = (component: pulumi.Resource, name: string): pulumi.Output<pulumi.Alias> =>
  component.urn.apply(async (urn) => {
    const prefix = childUrn(urn, REMOTE_COMMAND, `${name}@`);
    const former = (await recordedOfType(REMOTE_COMMAND)).find((each) =>
      each.urn.startsWith(prefix),
    );
    return former ? { name: nameIn(former.urn) } : {};
  });

function overlayProblem({
  networkName,
  subnet,
  mtu,
  labels,
}: pulumi.Unwrap<Required<Omit<OverlayNetworkArgs, "engines" | "clusterToken">>>):
  | string
  | undefined {
  return (
    reservedProblem(subnet) ??
    networkNameProblem(networkName) ??
    mtuProblem(mtu) ??
    labelLinesProblem(labels)
  );
}
