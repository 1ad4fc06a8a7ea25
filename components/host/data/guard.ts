import { local } from "@pulumi/command";
import type * as pulumi from "@pulumi/pulumi";
import { isLab } from "../../internal/pulumi/commandLines.ts";
import { commandOptions } from "../../internal/pulumi/commandProvider.ts";
import { construct } from "../../internal/pulumi/construct.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { connection, perRun, refusal } from "../../internal/pulumi/sdk.ts";
import { DataRecord, type KeptData } from "../../internal/state/records/data.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { manualPage } from "../../internal/util/manualPage.ts";
import {
  acceptingCommand,
  DISCARD_SETTING,
  isLossAccepted,
  warnOfStandingAcceptance,
} from "./acceptedLosses.ts";

// The one guard for the data of all components (docs/internals/design.md#data-on-hosts).

/**
 * False under Pulumi's mocks, which have no state, and in the labs. Their settings move a lab and
 * replace practice nodes on purpose, and `npm start` asks before it deletes a lab's data.
 */
export const guardsData = (): boolean => connection() !== undefined && !isLab();

export interface DataChange {
  /** The data that the component had before this update. */
  readonly former: readonly KeptData[];
  /** The data without which the component would start. */
  readonly lost: readonly KeptData[];
  /** A sentence that says how to keep the data, if a backup is not the only way. */
  readonly remedy?: string | undefined;
}

/** Each command replaces the setting, so a run's later commands also cover its earlier losses. */
const earlierLosses = perRun((): KeptData[] => []);

/** Throws if the update loses data, unless a person has accepted that very loss. */
export async function guardData(component: pulumi.Resource, change: DataChange): Promise<void> {
  const { former, lost } = change;
  const problem = lossProblem(change, earlierLosses());
  earlierLosses().push(...lost);
  if (problem) throw refusal(problem, component);
  if (lost.length === 0) return warnOfStandingAcceptance(component, former);
  const warning = [`as ${DISCARD_SETTING} allows, this data is given up:`, ...linesOf(lost)];
  await logWarning(forTerminal(warning.join("\n")), component);
}

/** Returns undefined if nothing is lost, or if the whole loss is accepted. */
export function lossProblem(
  { former, lost, remedy }: DataChange,
  lostEarlier: readonly KeptData[] = [],
): string | undefined {
  if (lost.every(isLossAccepted)) return undefined;
  const lines = ["this update would go on without this data:", ...linesOf(lost)];
  if (remedy) lines.push(remedy);
  lines.push(
    "To give the data up, first make a backup if the machine still exists " +
      `(${manualPage("docs/guides/data-on-hosts.md")}). Then accept the loss, and update again:`,
    `  ${acceptingCommand([...lostEarlier, ...lost], former)}`,
  );
  return forTerminal(lines.join("\n"));
}

const linesOf = (data: readonly KeptData[]): string[] => [
  ...new Set(data.map(({ host, what }) => `  on ${host}: ${what}`)),
];

/** Declares the step `NAME-data`, which runs nothing. */
export function recordData(
  component: pulumi.Resource,
  name: string,
  record: Parameters<typeof DataRecord.write>[0],
  dependsOn: pulumi.Resource[] = [],
): pulumi.Resource {
  const inputs = { environment: DataRecord.write(record) };
  const options = { ...commandOptions(component), parent: component, protect: false, dependsOn };
  return construct(local.Command, `${name}-data`, inputs, options);
}
