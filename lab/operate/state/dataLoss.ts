import * as z from "zod";
import { errorTail, run } from "../../../components/lib/util/run.ts";
import { parsed } from "../../hosts/readJson.ts";
import { nameOf, recordedResources } from "./stackExport.ts";

/** The resources that hold data: a pattern for the URN, and what users call it. */
const HOLDERS: readonly (readonly [urn: RegExp, label: (name: string) => string])[] = [
  [
    /:PracticeNode\$docker:index\/volume:Volume::/,
    (name) => `everything on the practice node ${name}`,
  ],
  [/:PracticeVm\$.*:Command::docker-node\d+$/, (name) => `everything on the practice node ${name}`],
  // The volumes of a Compose project are never deleted.
  [/(?<!:ComposeProject\$)docker:index\/volume:Volume::/, (name) => `the volume ${name}`],
  [/:EtcdMember\$.*:Command::etcd-([^@]+)@\1$/, (name) => `etcd's data on ${name.split("@")[1]}`],
  [
    /:SwarmCluster\$.*:Command::swarm-([^@]+)@\1$/,
    (name) => `the swarm's data on ${name.split("@")[1]}`,
  ],
];

/** The data that a resource holds, in words; undefined if it holds none. */
const dataIn = (urn: string): string | undefined =>
  HOLDERS.find(([pattern]) => pattern.test(urn))?.[1](nameOf({ urn }));

const Step = z.object({ op: z.string(), urn: z.string() });
const Preview = z.object({
  steps: z.array(Step).default([]),
  diagnostics: z.array(z.object({ message: z.string(), severity: z.string() })).default([]),
});

/** The data that these steps of a preview delete. */
export function deletedBy(steps: readonly z.infer<typeof Step>[]): string[] {
  const deleting = steps.filter(({ op }) => ["delete", "replace", "delete-replaced"].includes(op));
  return [...new Set(deleting.flatMap(({ urn }) => dataIn(urn) ?? []))].sort();
}

/**
 * Previews an update, and says what data it would delete, or why that is unknown. Undefined if it
 * deletes none.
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
    return `The preview failed, so it is unknown whether this update deletes data:\n${reasonOf(error)}`;
  }
}

/** With `--json`, the errors of the program and of providers are in the JSON. */
function reasonOf(error: unknown): string {
  const { diagnostics = [] } =
    Preview.safeParse(parsed((error as { stdout?: string }).stdout)).data ?? {};
  return (
    diagnostics.find(({ severity }) => severity === "error")?.message.trim() ?? errorTail(error, 3)
  );
}
