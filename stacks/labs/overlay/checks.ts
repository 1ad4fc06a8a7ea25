import type { MemberIdentity } from "../../../components/etcd/index.ts";
import { PORTS } from "../../../components/internal/index.ts";
import { type ContainerOnHost, DEMO, overlayNetworkChecks } from "../../checks/overlay.ts";
import type { LabCheck } from "../../checks/schema.ts";
import { etcdChecks } from "../etcd/checks.ts";

/**
 * Returns the checks of the lab `overlay`. Expects an etcd member and an overlay container on each
 * host, and the container `outsider`, which is not on the overlay network, on the first host.
 */
export function overlayChecks(
  members: readonly MemberIdentity[],
  containers: readonly ContainerOnHost[],
  outsider: string,
): LabCheck[] {
  const names = members.map(({ memberName }) => memberName);
  const [first, second] = containers;
  return [
    ...overlayNetworkChecks(
      members.map(({ memberName: name, address }) => ({ name, address })),
      containers,
      outsider,
    ),
    ...etcdChecks(members),
    ...members.map(storeCheck),
    ...names.map(
      (on): LabCheck => ({
        id: `9.6-stored-${on}`,
        title: `the key of ${DEMO} in ${on}'s etcd holds the id that its engine shows`,
        kind: "stored",
        on,
        network: DEMO,
      }),
    ),
    ...(first && second ? [duplicateCheck(first, second)] : []),
  ];
}

const storeCheck = ({ memberName: name, address }: MemberIdentity): LabCheck => ({
  id: `9.4-store-${name}`,
  title: `the engine of ${name} keeps its networks in etcd`,
  kind: "store",
  on: name,
  expect: { store: `etcd://${address}:${PORTS.etcdClient}`, advertise: `${address}:2375` },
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
