import * as pulumi from "@pulumi/pulumi";
import { configRemoveCommand, configSetCommand } from "../../internal/pulumi/commandLines.ts";
import { perRun } from "../../internal/pulumi/sdk.ts";
import type { Store } from "../../internal/state/records/data.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { digest } from "../../internal/util/digest.ts";
import { manualPage } from "../../internal/util/manualPage.ts";
import { nameIn, typesIn } from "../../internal/util/urn.ts";
import type { Loss } from "./losses.ts";
import { DISCARD_SETTING, DISCARD_VARIABLE, isAnonymous, isOnVm, type Service } from "./stores.ts";

// A person accepts a loss in a setting. An entry names the data that exists now, and so covers
// neither other data nor the data's successor.

function acceptedEntries(): string[] {
  const texts = [new pulumi.Config("dockernet").get("discardData"), process.env[DISCARD_VARIABLE]];
  return texts.flatMap((text) => (text ? text.split(",") : []));
}

/** The serial of an adopted VM is a cloud's id, which may contain the separator. */
const entry = (name = "", serial = ""): string => `${name}@${serial}`.replaceAll(",", "%2C");

/** True if a person has given up all that a component has on the store's machine. */
export const isMachineGivenUp = ({ component }: Service, { machine }: Store): boolean =>
  acceptedEntries().includes(entry(component, machine));

function entryOf({ store, former, cause, contents }: Loss): string {
  const isOfMachine = cause === "machine left" && (isOnVm(store) || store.kind === "etcd");
  if (isOfMachine) return entry(former?.component, store.machine);
  if (store.kind === "etcd") return entry(former?.component, store.name);
  return entry(store.name, digest(contents.created ?? store.machine ?? ""));
}

export function isAccepted(loss: Loss): boolean {
  const entries = acceptedEntries();
  if (entries.includes(entryOf(loss))) return true;
  // A refused update may have replaced the provider, which was the only way to the former host.
  const { store, contents } = loss;
  const isOutOfSight =
    store.kind === "volume" && !isOnVm(store) && contents.kind === "unseen" && !contents.created;
  return isOutOfSight && entries.some((each) => each.startsWith(entry(store.name)));
}

const hostOf = ({ store, contents }: Loss): string => store.host || contents.foundOn || "its host";

function lineOf(loss: Loss): string {
  const { former } = loss;
  const { kind, name } = loss.store;
  const what = isAnonymous(name) ? `the anonymous volume ${name}` : `the ${kind} ${name}`;
  const owned = [kind === "etcd" ? "the keys" : what, ...(former ? [former.title] : [])];
  return `  on ${hostOf(loss)}: ${owned.join(" of ")}`;
}

const linesOf = (losses: readonly Loss[]): string[] => [...new Set(losses.map(lineOf))];

/** The name of a component's child is not the name that the user has changed. */
function aliasAdvice(former: Service | undefined): string {
  const [urn = ""] = former?.ids ?? [];
  const isUsersOwn = typesIn(urn).filter((type) => type.startsWith("dockernet:")).length === 1;
  const example = isUsersOwn ? `, as in [{ name: ${JSON.stringify(nameIn(urn))} }]` : "";
  return `If you renamed a resource, give its former name in the option aliases${example}.`;
}

function remedyFor(loss: Loss): string {
  const { store, former, successor, cause, isProvisional } = loss;
  if (successor?.remedy) return successor.remedy;
  if (cause === "deleted") return `To keep the data, undo the edit. ${aliasAdvice(former)}`;
  if (store.kind === "etcd")
    return "To keep the keys, replace one machine in each update, and let its member join before the next.";
  const keeping =
    cause === "machine left" ? `keep the service on ${hostOf(loss)}` : "mount it again";
  const remedy = `To keep the data, ${keeping}, or first copy it to the new place.`;
  if (!isProvisional) return remedy;
  return (
    `The program no longer has ${former?.title}, and ${successor?.title} would start empty. ` +
    `${aliasAdvice(former)} ${remedy} ` +
    "If the two are unrelated, remove one and add the other in separate updates."
  );
}

/** Each command replaces the setting, so a run's later commands also cover its earlier losses. */
const offeredEntries = perRun(() => new Set<string>());

/** Returns the error message for losses that nobody has accepted. */
export function lossProblem(all: readonly Loss[], remedy?: string): string {
  // A volume's deletion and its service's loss often have one entry, and then need one line.
  const deleted = all.filter(({ cause }) => cause === "deleted");
  const losses = all.filter(
    (loss) => deleted.includes(loss) || !deleted.map(entryOf).includes(entryOf(loss)),
  );
  const unclear = losses.filter(({ contents }) => contents.kind === "silent");
  if (unclear.length > 0) {
    const lines = unclear.map((loss) => `${lineOf(loss)}: ${loss.contents.silence}`);
    const advice = "Update again when the host answers, or undo the edit.";
    const heading = "cannot tell whether this update would lose this data:";
    return forTerminal([heading, ...new Set(lines), advice].join("\n"));
  }
  const entries = new Set([...acceptedEntries(), ...offeredEntries(), ...losses.map(entryOf)]);
  const isDeleted = losses.every(({ cause }) => cause === "deleted");
  const lines = [
    `this update would ${isDeleted ? "delete" : "go on without"} this data:`,
    ...linesOf(losses),
    ...(remedy ? [remedy] : new Set(losses.map(remedyFor))),
    "To give the data up, first make a backup if the machine still exists " +
      `(${manualPage("docs/guides/data-on-hosts.md")}). Then accept the loss, and update again:`,
    `  ${configSetCommand(DISCARD_SETTING, [...entries].join(","))}`,
  ];
  for (const loss of losses) offeredEntries().add(entryOf(loss));
  return forTerminal(lines.join("\n"));
}

export const acceptanceWarning = (losses: readonly Loss[]): string =>
  [`as ${DISCARD_SETTING} allows, this data is given up:`, ...linesOf(losses)].join("\n");

/** An entry that is a cloud's id or a token may be left over from an earlier loss. */
export function standingAcceptanceWarning(staying: Service): string | undefined {
  const possible = staying.mounts.flatMap((store) =>
    (["machine left", "unmounted"] as const).map((cause) =>
      entryOf({ store, former: staying, cause, contents: { kind: "unseen" } }),
    ),
  );
  const standing = acceptedEntries().filter((each) => possible.includes(each));
  if (standing.length === 0) return undefined;
  return (
    `${DISCARD_SETTING} accepts the loss of data that this update keeps: ${standing.join(", ")}. ` +
    `Unless you are about to give that data up, run: ${configRemoveCommand(DISCARD_SETTING)}`
  );
}
