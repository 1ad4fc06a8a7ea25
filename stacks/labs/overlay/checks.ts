import { type ContainerOnHost, DEMO, overlayNetworkChecks } from "../../checks/overlay.ts";
import type { LabCheck } from "../../checks/schema.ts";
import type { LabMember } from "../../topology/ofComponents.ts";
import { etcdChecks, memberFields } from "../etcd/checks.ts";

/**
 * Returns the checks of the lab `overlay`. Expects an etcd member and an overlay container on each
 * host, and the container `outsider`, which is not on the overlay network, on the first host.
 */
export function overlayChecks(
  members: readonly LabMember[],
  containers: readonly ContainerOnHost[],
  outsider: string,
): LabCheck[] {
  const [first, second] = containers;
  return [
    ...overlayNetworkChecks(
      members.map(({ on: name, address }) => ({ name, address })),
      containers,
      outsider,
    ),
    ...etcdChecks(members),
    ...members.map(storeCheck),
    ...members.map(
      (member): LabCheck => ({
        id: `9.6-stored-${member.on}`,
        title: `the key of ${DEMO} in ${member.on}'s etcd holds the id that its engine shows`,
        kind: "stored",
        ...memberFields(member),
        network: DEMO,
      }),
    ),
    ...(first && second ? [duplicateCheck(first, second)] : []),
  ];
}

const storeCheck = ({ on: name, address, clientPort }: LabMember): LabCheck => ({
  id: `9.4-store-${name}`,
  title: `the engine of ${name} keeps its networks in etcd`,
  kind: "store",
  on: name,
  expect: { store: `etcd://${address}:${clientPort}`, advertise: `${address}:2375` },
});

const duplicateCheck = (first: ContainerOnHost, second: ContainerOnHost): LabCheck => ({
  id: "9.7-duplicate",
  title: `a second ${first.container}, on ${second.on}, is refused: names are unique on the whole network`,
  kind: "duplicate",
  on: second.on,
  network: DEMO,
  container: first.container,
  holder: first.on,
});
