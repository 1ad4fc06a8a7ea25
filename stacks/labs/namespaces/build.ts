import { NetworkNamespace, VethPair } from "../../../components/index.ts";
import { ownerOf, withoutPrefix } from "../../../components/internal/index.ts";
import { interfaceAbsentCheck, interfaceUpCheck, ping } from "../../checks/lines.ts";
import type { LabCheck, LabOutputs } from "../../checks/schema.ts";
import type { Lab } from "../../environment/lab.ts";
import type { SharedResources } from "../../environment/shared.ts";
import { namespaceNames, VETH_END_NAMES } from "../../environment/unlabelled.ts";
import { type NamespaceEnd, vethPairPart } from "../../topology/ofComponents.ts";
import type { LabSettings } from "../index.ts";

type Pair = readonly [string, string];

/**
 * Builds rows 3.2 to 3.5 of the tutorial: two network namespaces connected by a veth pair, which is
 * how Docker connects a container.
 */
export function buildNamespaces(
  lab: Lab,
  settings: LabSettings["namespaces"],
  { identity, reservation }: SharedResources,
): LabOutputs {
  const { addresses } = settings;
  const { host, on } = lab.site;
  const names = namespaceNames(identity);
  const end = (index: 0 | 1) => ({
    namespace: names[index],
    interface: VETH_END_NAMES[index],
    address: addresses[index],
  });
  const createNamespace = (base: string, { namespace, ...rest }: NamespaceEnd) => {
    const args = { host, namespace, owner: ownerOf(identity) };
    const created = new NetworkNamespace(base, args, { parent: lab, dependsOn: reservation });
    return { namespace: created.namespace, ...rest };
  };
  new VethPair(
    "veth-test",
    { host, ends: [createNamespace("test1", end(0)), createNamespace("test2", end(1))] },
    { parent: lab },
  );
  lab.record(vethPairPart([end(0), end(1)], on));

  const checks = ([0, 1] as const).flatMap((index) => endChecks(names, addresses, index));
  return {
    urls: {},
    checks: checks.sort((a, b) => (a.id < b.id ? -1 : 1)),
  };
}

/** Returns the checks for one end of the veth pair and for the namespace that contains that end. */
function endChecks(names: Pair, addresses: Pair, end: 0 | 1): LabCheck[] {
  const namespace = names[end];
  const name = VETH_END_NAMES[end];
  const address = addresses[end];
  const other = withoutPrefix(addresses[end === 0 ? 1 : 0]);
  const at = { namespace };
  return [
    interfaceUpCheck(
      `3.2-loopback-${end + 1}`,
      `the loopback of namespace ${namespace} is up`,
      at,
      "lo",
      "127.0.0.1/8",
    ),
    interfaceUpCheck(
      `3.3-end-${end + 1}`,
      `${name} is in namespace ${namespace}, up, with address ${address}`,
      at,
      name,
      address,
    ),
    interfaceAbsentCheck(
      `3.4-moved-${end + 1}`,
      `${name} is not among the host's own interfaces`,
      "host",
      name,
    ),
    ping(
      `3.5-ping-${end + 1}`,
      `namespace ${namespace} reaches ${other} through the veth pair`,
      at,
      {
        address: other,
      },
    ),
  ];
}
