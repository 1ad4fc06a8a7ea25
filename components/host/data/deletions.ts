import { AsyncLocalStorage } from "node:async_hooks";
import * as pulumi from "@pulumi/pulumi";
import {
  connection,
  hasUpdateEnded,
  isStartedByCli,
  perRun,
  prepareSdk,
  refusal,
  valueIfKnown,
} from "../../internal/pulumi/sdk.ts";
import { veto } from "../../internal/pulumi/veto.ts";
import { recordedState } from "../../internal/state/fromSdk.ts";
import { DOCKER_PROVIDER, LOCAL_COMMAND } from "../../internal/state/resource.ts";
import { childUrn, inheritedUrns, nameIn, typeIn } from "../../internal/util/urn.ts";
import { isAccepted, lossProblem } from "./acceptedLosses.ts";
import { holdersIn, lossesByRemoving, lossesByReplacing } from "./heldVms.ts";
import { knownLosses, ledger, noteResources, refusesAtEnd, warnOf } from "./ledger.ts";
import { isSameService, type Loss } from "./losses.ts";
import { isOnSameMachine } from "./stores.ts";
import { exportedResources, managedVolumes, VOLUME_TYPE } from "./volumes.ts";

// Keeps Pulumi from deleting a store. An error at the program's end stops a removal. That error would
// only postpone the deletion of a replaced resource, so each replacement gets a veto instead.

/**
 * Lets the ledger see every resource from now on. Call this from a constructor, because a transform
 * misses the resources that Pulumi has already received.
 */
export const watchDeletions = perRun((): void => {
  // A provider's callbacks end with each call, so a provider passes the transform to its component.
  if (!connection() || !pulumi.runtime.getStackResource()) return;
  prepareSdk();
  pulumi.runtime.registerResourceTransform(vetoingTransform());
  if (isStartedByCli()) refuseRemovalsAtEnd();
});

/** The present and former URNs of each resource, by its present URN. */
const knownUrns = perRun(() => new Map<string, readonly string[]>());

/** A transform gets an alias with its parent, and with empty texts for what the alias leaves out. */
async function urnsOf({ type, name, opts }: pulumi.ResourceTransformArgs): Promise<string[]> {
  const parent = (await valueIfKnown(opts.parent?.urn)) ?? "";
  const urnOf = async (alias: pulumi.Input<string | pulumi.Alias>): Promise<string> => {
    if (typeof alias === "string") return alias;
    const given = alias as { name?: string; type?: string; parent?: pulumi.Resource | undefined };
    const above = (await valueIfKnown(given.parent?.urn)) ?? "";
    const ownType = given.type || type;
    const ownName = given.name || name;
    if (above !== "" && typeIn(above) !== "pulumi:pulumi:Stack")
      return childUrn(above, ownType, ownName);
    return `urn:pulumi:${pulumi.getStack()}::${pulumi.getProject()}::${ownType}::${ownName}`;
  };
  const own = await Promise.all([{ parent: opts.parent }, ...(opts.aliases ?? [])].map(urnOf));
  const urns = [...own, ...inheritedUrns(own, knownUrns().get(parent) ?? [])];
  knownUrns().set(urns[0] ?? "", urns);
  return urns;
}

/** Pulumi calls the transform of an inline program outside of the run's context, which has the state. */
export const vetoingTransform = (): pulumi.ResourceTransform =>
  AsyncLocalStorage.bind(vetoLossyReplacement);

const vetoLossyReplacement: pulumi.ResourceTransform = async (resource) => {
  const { type, name, props, opts } = resource;
  const urns = await urnsOf(resource);
  noteResources(urns);
  if (!resource.custom) return undefined;

  const { losses, remedy } =
    type === VOLUME_TYPE
      ? await byReplacingVolume(resource, urns)
      : ((await byReplacingEtcdStep(urns)) ?? (await lossesByReplacing(urns)));
  const refused = losses.filter((loss) => !isAccepted(loss));
  if (refused.length === 0) return undefined;
  const refuse = veto(`${name} can be replaced`, () => {
    if (type !== VOLUME_TYPE || !refusesAtEnd()) return lossProblem(refused, remedy);
    ledger().replaced.push(...refused);
    return undefined;
  });
  return { props, opts: pulumi.mergeOptions(opts, refuse) };
};

interface Replacement {
  readonly losses: readonly Loss[];
  readonly remedy?: string;
}

/** A second resource for the same volume counts too, because the end of either deletes the volume. */
async function byReplacingVolume(
  { props, opts }: pulumi.ResourceTransformArgs,
  urns: readonly string[],
): Promise<Replacement> {
  const volumes = (await managedVolumes()).filter(({ isDoomed }) => !isDoomed);
  const own = volumes.find(({ urn }) => urns.includes(urn));
  if (own) return { losses: opts.retainOnDelete && !own.providerUrn ? [] : await own.losses };

  const state = await recordedState();
  if (state.some(({ urn }) => urns.includes(urn))) return { losses: [] };
  const providers = state.filter(({ type }) => type === DOCKER_PROVIDER).map(({ urn }) => urn);
  const defaultProvider = providers.find((urn) => nameIn(urn).startsWith("default"));
  const provider = (await valueIfKnown(opts.provider?.urn)) ?? defaultProvider;
  const name = await valueIfKnown(props.name);
  const soleProvider = providers.length === 1 ? providers[0] : "";
  const twin = volumes.find(
    (each) => each.name === name && (each.providerUrn ?? soleProvider) === provider,
  );
  return { losses: (await twin?.losses) ?? [] };
}

/**
 * A new token makes an empty cluster. And Pulumi would delete all members at once, so one member that
 * stays on its machine keeps the keys for the others.
 */
async function byReplacingEtcdStep(urns: readonly string[]): Promise<Replacement | undefined> {
  for (const former of await ledger().recorded) {
    const { ids, mounts, memberSteps } = former;
    const [cluster = ""] = ids;
    if (!memberSteps) continue;
    const contents = { kind: "unseen" } as const;
    const losses = mounts.map((store): Loss => ({ store, former, contents, cause: "deleted" }));
    if (urns.includes(childUrn(cluster, LOCAL_COMMAND, `${nameIn(cluster)}-creation`))) {
      const prefix = mounts[0]?.name.replace(/-[^-]+$/, "");
      const remedy = `A new token makes a new, empty cluster. To keep the keys, keep tokenPrefix at ${prefix}, and do not replace this step.`;
      return { losses, remedy };
    }
    const planned = ledger().services.find((each) => isSameService(each, former))?.mounts ?? [];
    const stays = (member: string) =>
      planned.some((each) =>
        mounts.some(
          (copy) =>
            copy.path === member &&
            each.path === member &&
            each.name === copy.name &&
            isOnSameMachine(each, copy),
        ),
      );
    const [keeper = ""] = Object.entries(memberSteps).find(([, member]) => stays(member)) ?? [];
    const remedy =
      "To keep the keys, do not replace this member's step. The other members then get the keys from this member.";
    if (urns.includes(keeper)) return { losses, remedy };
  }
  return undefined;
}

/** Pulumi begins to delete once the program has ended, so all looks come before that end. */
function refuseRemovalsAtEnd(): void {
  let findLosses: (() => Loss[]) | undefined;
  void lookAtRemovables().then((find) => {
    findLosses = find;
  });
  // A failed program deletes nothing, and lacks resources that it would have declared. An error that
  // the program has only logged does not stop Pulumi.
  let hasFailed = false;
  const noteFailure = (): void => {
    hasFailed = true;
  };
  process.on("uncaughtExceptionMonitor", noteFailure).on("unhandledRejection", noteFailure);
  process.prependOnceListener("beforeExit", () => {
    if (hasFailed || hasUpdateEnded()) return;
    if (!findLosses)
      throw refusal("cannot tell whether this update would delete data. Update again");
    const losses = findLosses();
    const refused = losses.filter((loss) => !isAccepted(loss));
    if (refused.length > 0) throw refusal(lossProblem(refused));
    void warnOf(losses.filter(({ successor }) => !successor));
  });
}

/** Returns a function that finds the losses by all that the program has not declared by then. */
async function lookAtRemovables(): Promise<() => Loss[]> {
  const { urns } = ledger();
  const recorded = await ledger().recorded;
  const exported = await exportedResources();
  const holders = holdersIn(await recordedState()).filter(
    ({ urn }) => !exported?.some((each) => each.urn === urn && each.retainOnDelete),
  );
  const volumes = await Promise.all(
    (await managedVolumes()).map(async (volume) => ({ ...volume, losses: await volume.losses })),
  );
  return () => {
    const removedVolumes = volumes.filter(({ urn, isDoomed }) => isDoomed || !urns.has(urn));
    const removedVms = holders.filter(({ urn }) => !urns.has(urn));
    return [
      ...ledger().replaced,
      ...removedVolumes.flatMap(({ losses }) => losses),
      ...removedVms.flatMap((vm) => lossesByRemoving(vm, recorded)),
      ...knownLosses(recorded),
    ];
  };
}
