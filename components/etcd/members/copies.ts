import type * as pulumi from "@pulumi/pulumi";
import { declareServices, recordedMountsOf } from "../../host/data/ledger.ts";
import { placeOfHost } from "../../host/data/places.ts";
import { isOnVm, mountsAt, PRACTICE_MACHINE } from "../../host/data/stores.ts";
import { isGone } from "../../host/machines/host.ts";
import { connection, possibleUrns, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import type { MountedStore } from "../../internal/state/records/data.ts";
import type { Cluster } from "../args/validate.ts";
import { recordedRoster } from "./recordedRoster.ts";
import { asHostId, copiesIn } from "./rosterRules.ts";

/** Tells the ledger the members' data, and so throws if the update replaces every copy of the keys. */
export async function declareCopies(cluster: Cluster, token: pulumi.Output<string>): Promise<void> {
  if (!connection()) return;
  const { component, name, members, continueFrom } = cluster;
  const ids = await possibleUrns(component);
  const recorded = await recordedMountsOf(ids);
  const knownToken = await valueIfKnown(token);
  const store = { kind: "etcd", name: knownToken ?? recorded[0]?.name ?? "" } as const;
  const ofMembers = members.map(async ({ memberName, host }) => {
    const place = await placeOfHost(host, memberName);
    const folder = place.folder && asHostId(place.folder);
    return isGone(host) ? [] : mountsAt({ ...place, folder }, [{ ...store, path: memberName }]);
  });
  const mounts = (await Promise.all(ofMembers)).flat();

  // The roster knows which VMs have joined, also after a refresh has dropped their members' steps.
  const last = await recordedRoster(store.name, members);
  const onVms = (last?.mayHaveData ? copiesIn(last, continueFrom) : [])
    .filter(({ made }) => made)
    .map(
      ({ memberName: path, hostId }): MountedStore => ({
        ...store,
        path,
        host: path,
        machine: hostId,
      }),
    );
  const isPractice = mounts.some(({ machine }) => machine === PRACTICE_MACHINE);
  const elsewhere = recorded.filter((each) => !isOnVm(each) || !last);
  const formerMounts = isPractice ? recorded : [...elsewhere, ...onVms];

  const service = { ids, component: name, title: `the etcd cluster ${name}`, names: [] };
  await declareServices(component, [{ ...service, mounts, formerMounts }]);
}
