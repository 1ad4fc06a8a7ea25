import { COMPOSE_SERVICE } from "../../../components/internal/index.ts";
import { statusOf } from "../../hosts/containers.ts";
import type { InspectedHost } from "../../verify/inspect/look.ts";
import { table } from "./table.ts";

type Rows = readonly (readonly string[])[];

/**
 * The tables of `lab inspect`. Each entry has a header and a function that returns one host's rows.
 */
const TABLES: Readonly<
  Record<string, readonly [header: string, rows: (found: InspectedHost) => Rows]>
> = {
  hosts: [
    "HOST, ADDRESS, ENGINE, CLUSTER STORE, ETCD MEMBER",
    ({ host, address, engine, store, member, missing }) => {
      const lost = missing.some(({ kind }) => kind === "member") ? "missing" : "-";
      const knownHealth = member?.healthy ? "healthy" : "without a quorum";
      const health = member?.healthy === undefined ? "quorum unknown" : knownHealth;
      return [
        [
          host,
          address,
          engine,
          store || "-",
          member ? `${member.name}, ${member.role}, ${health}` : lost,
        ],
      ];
    },
  ],
  machines: [
    "VIRTUAL MACHINE, HOST, STATE, REASON",
    ({ machines }) =>
      machines.map(({ name, host, state, what }) => [name, host, state, what || "-"]),
  ],
  networks: [
    "NETWORK, HOST, DRIVER, SUBNET, GATEWAY, BRIDGE, CONTAINERS, ID",
    (found) => [
      ...found.networks.map(({ name, driver, subnets, gateway, bridge, count, id }) => [
        name,
        found.host,
        driver + mark(found, "network", name),
        subnets.join(", "),
        gateway ?? "-",
        driver === "bridge" ? bridge : "-",
        String(count),
        id.slice(0, 12),
      ]),
      ...missingRows(found, "network", 8),
    ],
  ],
  containers: [
    "CONTAINER, HOST, STATE, ADDRESS, PUBLISHED",
    (found) => [
      ...found.containers.map((container) => {
        const { name, addresses, published } = container;
        const on = Object.entries(addresses).map(
          ([network, address]) => `${address || "none"} (${network})`,
        );
        const state = statusOf(container) + mark(found, "container", name);
        const service = container.labels[COMPOSE_SERVICE];
        return [
          service === undefined ? name : `${name} (${service})`,
          found.host,
          state,
          on.join(", "),
          published.join(", ") || "-",
        ];
      }),
      ...missingRows(found, "container", 5),
    ],
  ],
  undeclared: [
    "UNDECLARED LINK, HOST, NETWORK, ADDRESS, CONTAINER OF",
    ({ host, undeclared }) =>
      undeclared.map(({ container, network, address, isForeign }) => [
        container,
        host,
        network,
        address || "-",
        isForeign ? "somebody else" : "this environment",
      ]),
  ],
  namespaces: [
    "NAMESPACE, HOST, INTERFACE, STATE, ADDRESS",
    (found) => [
      ...found.namespaces.flatMap(({ name, interfaces }) =>
        interfaces.length === 0
          ? [[name, found.host, "needs root", "-", "-"]]
          : interfaces.map((each) => {
              const state = each.state + mark(found, "namespace", name);
              return [name, found.host, each.name, state, each.addresses.join(", ") || "-"];
            }),
      ),
      ...missingRows(found, "namespace", 5),
    ],
  ],
  volumes: ["VOLUME, HOST", ({ host, volumes }) => volumes.map((name) => [name, host])],
  overlays: [
    "OVERLAY, HOST, VXLAN NETWORK, ENTRY, LEADS TO",
    ({ host, networks }) =>
      networks.flatMap(({ name, overlay }) => {
        const row = (entry: string, to: string) => [
          name,
          host,
          `${overlay?.vni}, MTU ${overlay?.mtu}`,
          entry,
          to,
        ];
        return [
          ...(overlay?.neighbours ?? []).map(({ address, mac }) =>
            row(`neighbour ${address}`, mac),
          ),
          ...(overlay?.fdb ?? []).map((entry) =>
            row(`forwarding ${entry.mac}`, `host ${entry.host}`),
          ),
        ];
      }),
  ],
  // Ids inside the etcd keys are shortened to 12 characters, to match `docker network ls`.
  keys: [
    "KEY IN ETCD, WHAT IT IS",
    ({ keys }) =>
      keys.map(({ key, meaning }) => [
        key.replace(/[0-9a-f]{64}/g, (id) => id.slice(0, 12)),
        meaning,
      ]),
  ],
};

const missingRows = ({ host, missing }: InspectedHost, kind: string, columns: number): Rows =>
  missing
    .filter((each) => each.kind === kind)
    .map(({ name }) => [name, host, "missing", ...Array.from({ length: columns - 3 }, () => "-")]);

const mark = ({ unexpected }: InspectedHost, kind: string, name: string): string =>
  unexpected.some((each) => each.kind === kind && each.name === name) ? ", unexpected" : "";

export const containerTable = (found: readonly InspectedHost[]): string =>
  tables(found, ["containers"]);

/**
 * Formats every `lab inspect` table that has rows. All hosts report the same etcd keys, so the keys
 * of only one host are shown.
 */
export function inspectTables(found: readonly InspectedHost[]): string {
  const first = found.find(({ keys }) => keys.length > 0);
  return tables(
    found.map((each) => (each === first ? each : { ...each, keys: [] })),
    Object.keys(TABLES),
  );
}

function tables(found: readonly InspectedHost[], names: readonly string[]): string {
  const formatted: string[] = [];
  for (const name of names) {
    const [header = "", rowsOf = () => []] = TABLES[name] ?? [];
    const rows = found.flatMap(rowsOf);
    if (rows.length > 0) formatted.push(table([header.split(", "), ...rows]));
  }
  return formatted.join("\n\n");
}
