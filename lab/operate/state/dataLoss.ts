import * as z from "zod";
import { errorTail, nameOf, run } from "../../../components/internal/index.ts";
import { parseJsonOrUndefined } from "../../hosts/readJson.ts";
import { recordedResources } from "./stackExport.ts";

/**
 * The kinds of resource that hold data. Each entry has a URN pattern, and a function that describes
 * the data to the user.
 */
const HOLDERS: readonly (readonly [urn: RegExp, label: (name: string) => string])[] = [
  [
    /:PracticeNode\$docker:index\/volume:Volume::/,
    (name) => `everything on the practice node ${name}`,
  ],
  [/:PracticeVm\$.*:Command::docker-node\d+$/, (name) => `everything on the practice node ${name}`],
  // Exclude the volumes of a Compose project, because Pulumi never deletes those volumes.
  [/(?<!:ComposeProject\$)docker:index\/volume:Volume::/, (name) => `the volume ${name}`],
  [
    /:EtcdMember\$.*:remote:Command::etcd-[^@]+@[^@]+$/,
    (name) => `etcd's data on ${name.split("@")[1]}`,
  ],
  [
    /:SwarmCluster\$.*:Command::swarm-([^@]+)@\1$/,
    (name) => `the swarm's data on ${name.split("@")[1]}`,
  ],
];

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

/**
 * Previews an update, and returns a warning that lists the data the update would delete, or reports
 * that the preview failed. Returns undefined if the update deletes no data.
 */
export async function dataLossWarning(environment: string): Promise<string | undefined> {
  const resources = await recordedResources({ stack: environment });
  if (!resources.some(({ urn }) => dataIn(urn) !== undefined)) return undefined;
  console.log("Checking that the update deletes no data...");
  try {
    const printed = await run("pulumi", [
      "preview",
      "--json",
      "--stack",
      environment,
      "--non-interactive",
    ]);
    const deleted = deletedBy(Preview.parse(JSON.parse(printed)).steps);
    return deleted.length === 0 ? undefined : ["This update deletes:", ...deleted].join("\n  ");
  } catch (error) {
    const reason = reasonOf(error);
    return `The preview failed, so it is unknown whether this update deletes data:\n${reason}`;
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
