import * as z from "zod";
import { DISCARD_SETTING } from "../../../components/host/index.ts";
import { errorTail, nameOf, run } from "../../../components/internal/index.ts";
import { parseJsonOrUndefined } from "../../hosts/readJson.ts";
import { recordedResources } from "./stackExport.ts";

/**
 * What an update may delete although the program refuses no such update. Each entry has a URN
 * pattern, and a function that describes the data to the user.
 */
const HOLDERS: readonly (readonly [urn: RegExp, label: (name: string) => string])[] = [
  [
    /:PracticeNode\$docker:index\/volume:Volume::/,
    (name) => `everything on the practice node ${name}`,
  ],
  [/:PracticeVm\$.*:Command::docker-node\d+$/, (name) => `everything on the practice node ${name}`],
  [
    /:SwarmCluster\$.*:Command::swarm-([^@]+)@\1$/,
    (name) => `the swarm's data on ${name.split("@")[1]}`,
  ],
];

/** Matches the resources of the labs whose data the program itself guards. */
const WITH_STORES = /:(Volume|EtcdCluster|ComposeProject)::/;

/** Describes the data that a resource holds. Returns undefined if the resource holds no data. */
const dataIn = (urn: string): string | undefined =>
  HOLDERS.find(([pattern]) => pattern.test(urn))?.[1](nameOf({ urn }));

const Step = z.object({ op: z.string(), urn: z.string() });
const Preview = z.object({
  steps: z.array(Step).default([]),
  diagnostics: z.array(z.object({ message: z.string(), severity: z.string() })).default([]),
});

/**
 * Returns a description of each piece of data that the steps of a `pulumi preview` would delete.
 */
export function deletedBy(steps: readonly z.infer<typeof Step>[]): string[] {
  const deleting = steps.filter(({ op }) => ["delete", "replace", "delete-replaced"].includes(op));
  return [...new Set(deleting.flatMap(({ urn }) => dataIn(urn) ?? []))].sort();
}

export interface DataLoss {
  readonly warning: string;
  /** The value of `discardData` with which the program offers to accept the loss. */
  readonly acceptance?: string | undefined;
}

/** Matches the last word of the command that a refusal prints. */
const OFFER = new RegExp(` ${DISCARD_SETTING} '?(.+?)'?$`, "m");

/** Previews an update. Returns undefined if the update loses no data. */
export async function previewDataLoss(environment: string): Promise<DataLoss | undefined> {
  const resources = await recordedResources({ stack: environment });
  if (!resources.some(({ urn }) => WITH_STORES.test(urn) || dataIn(urn))) return undefined;
  console.log("Checking that the update deletes no data...");
  try {
    const words = ["preview", "--json", "--stack", environment, "--non-interactive"];
    const deleted = deletedBy(Preview.parse(JSON.parse(await run("pulumi", words))).steps);
    if (deleted.length === 0) return undefined;
    return { warning: ["This update deletes:", ...deleted].join("\n  ") };
  } catch (error) {
    const reason = reasonOf(error);
    const [, acceptance] = OFFER.exec(reason) ?? [];
    if (acceptance !== undefined) return { warning: reason, acceptance };
    return {
      warning: `The preview failed, so it is unknown whether this update deletes data:\n${reason}`,
    };
  }
}

/**
 * Extracts the error message of a failed preview. With `--json`, Pulumi writes the errors of the
 * program and the providers into the JSON on standard output.
 */
function reasonOf(error: unknown): string {
  const { diagnostics = [] } =
    Preview.safeParse(parseJsonOrUndefined((error as { stdout?: string }).stdout)).data ?? {};
  return (
    diagnostics.find(({ severity }) => severity === "error")?.message.trim() ?? errorTail(error, 3)
  );
}
