import { type EtcdPorts, portsInWords } from "../../../components/host/index.ts";
import { PORTS, problem, sh } from "../../../components/internal/index.ts";
import { engineStoreKeys, engineStorePorts } from "../../hosts/etcd.ts";
import { interfacesOf } from "../../hosts/interfaces.ts";
import { observe } from "../../hosts/observe.ts";
import { netnsExecOfOverlay } from "../../hosts/overlayFacts.ts";
import { ignoreProbeError } from "../../hosts/probeError.ts";
import { addressRows, containerRows, type Driver } from "./driver.ts";
import { missingCable } from "./veth.ts";

/**
 * Returns the rows that describe an overlay network, by its scope (`global` for etcd, `swarm` for swarm
 * mode): where the network is stored, which ports must be open, and what happens if the store is
 * lost.
 */
const rowsByScope = (etcd: EtcdPorts): Readonly<Record<string, string[][]>> => ({
  global: [
    ["kept by", "etcd, the cluster store of every engine, so every engine shows it"],
    ["ports", portsInWords("overlay", etcd)],
    [
      "without etcd",
      "containers still reach each other; no network or container can be created on it",
    ],
  ],
  swarm: [
    [
      "kept by",
      "the managers of the swarm, in their own store; " +
        "another node shows it while a container is on it",
    ],
    ["ports", portsInWords("swarm")],
    [
      "without managers",
      "containers still reach each other; " +
        "nothing can be created, and tasks that end are not replaced",
    ],
  ],
});

export const overlay: Driver = {
  what: "an overlay network that spans hosts, as seen",

  async findings({ name: on, session }, { id, name }) {
    const enter = await netnsExecOfOverlay(session, id);
    if (!enter) return [];
    const loose = (await interfacesOf(session, enter)).filter(
      ({ kind, master }) => kind === "vxlan" && !master,
    );
    return loose.map((tunnel) => {
      const what = `${tunnel.name}, the tunnel of ${name} on ${on}, is not a port of the network's bridge`;
      return problem(
        "tunnel-unplugged",
        what,
        sh`${enter} ip link set dev ${tunnel.name} master br0`,
      );
    });
  },

  // For a container on an overlay network, check only that the container has a veth pair. The peer
  // is in the overlay network's own namespace, so it is not among the host's interfaces.
  wiring: (_, wired) => missingCable(wired),

  async look({ session }, network) {
    const seen = observe(session);
    const facts = await seen.overlay(network);
    const isInEtcd = network.scope === "global";
    const keys = isInEtcd ? await ignoreProbeError(engineStoreKeys(session)) : [];
    const etcdPorts = isInEtcd ? await engineStorePorts(session) : {};
    const vxlan =
      facts && `network ${facts.vni}, MTU ${facts.mtu}, in UDP packets to port ${PORTS.vxlan}`;
    return [
      ...addressRows(network),
      ...(rowsByScope(etcdPorts)[network.scope] ?? []),
      ...containerRows(await seen.containers(), network),
      ["VXLAN", vxlan ?? "none of its containers runs here"],
      ...(facts?.neighbours ?? []).map((each) => ["ARP", `${each.address} is ${each.mac}`]),
      ...(facts?.fdb ?? []).map(({ mac, host: at }) => ["FDB", `${mac} is behind the host ${at}`]),
      ...(keys ? [] : [["etcd", "its keys could not be read"]]),
      ...(keys ?? [])
        .filter(({ key }) => key.includes(network.id))
        .map(({ key, meaning }) => [
          "etcd",
          `${key.replaceAll(network.id, network.id.slice(0, 12))}: ${meaning}`,
        ]),
    ];
  },
};
