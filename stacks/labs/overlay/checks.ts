import { type OverlayObjects, overlayNetworkChecks } from "../../checks/overlay.ts";
import type { ContainerOnHost } from "../../checks/overlayNames.ts";
import type { LabCheck } from "../../checks/schema.ts";
import type { LabMember } from "../../topology/ofComponents.ts";
import { etcdChecks, memberFields } from "../etcd/checks.ts";

/** Returns the checks of the lab `overlay`, which has an etcd member on each host. */
export function overlayChecks(members: readonly LabMember[], objects: OverlayObjects): LabCheck[] {
  const { network } = objects;
  const [first, second] = objects.containers;
  const hosts = members.map(({ on, address }) => ({ name: on, address }));
  return [
    ...overlayNetworkChecks(hosts, objects),
    ...etcdChecks(members),
    ...members.map(storeCheck),
    ...members.map(
      (member): LabCheck => ({
        id: `9.6-stored-${member.on}`,
        title: `the key of ${network} in ${member.on}'s etcd holds the id that its engine shows`,
        kind: "stored",
        ...memberFields(member),
        network,
      }),
    ),
    ...(first && second ? [duplicateCheck(first.place, second.place, network)] : []),
  ];
}

const storeCheck = ({ on: name, address, clientPort }: LabMember): LabCheck => ({
  id: `9.4-store-${name}`,
  title: `the engine of ${name} keeps its networks in etcd`,
  kind: "store",
  on: name,
  expect: { store: `etcd://${address}:${clientPort}`, advertise: `${address}:2375` },
});

const duplicateCheck = (
  first: ContainerOnHost,
  second: ContainerOnHost,
  network: string,
): LabCheck => ({
  id: "9.7-duplicate",
  title: `a second ${first.container}, on ${second.on}, is refused: names are unique on the whole network`,
  kind: "duplicate",
  on: second.on,
  network,
  container: first.container,
  holder: first.on,
});
