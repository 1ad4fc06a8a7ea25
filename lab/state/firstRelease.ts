import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { PROJECT } from "../../toolchain/environment.ts";
import { editState, type Resource, type StackOptions } from "./stackExport.ts";

/** A resource of an exported state, with the fields that change. */
interface Recorded extends Pick<Resource, "urn" | "type" | "parent"> {
  readonly inputs?: Readonly<Record<string, unknown>>;
  readonly outputs?: Readonly<Record<string, unknown>>;
}

interface Exported {
  readonly deployment?: { readonly resources?: readonly Recorded[] } | null;
}

/** What the first release stored of an etcd cluster: its token in a script on a host, and its members. */
const TOKEN = /^(.+EtcdCluster)\$dockernet:index:HostScript\$command:remote:Command::(.+-creation)@.+$/;
const MEMBER = /^(.+EtcdMember)\$dockernet:index:HostScript(\$command:.+)$/;

/**
 * Returns a state of the first release with its etcd clusters in today's form, in which Pulumi updates the members in place of
 * replacing them with their data. Aliases in the program cover everything else.
 */
export function upgraded<T extends Exported>(exported: T): T {
  const urns = new Map<string, string>();
  const resources = exported.deployment?.resources ?? [];
  const today = resources.map((each) => {
    const parent = resources.find(({ urn }) => urn === each.parent)?.parent;
    const change = changeOf(each);
    if (!change) return each;
    urns.set(each.urn, change.urn);
    return { ...each, ...change, parent };
  });
  const text = JSON.stringify({ ...exported, deployment: { ...exported.deployment, resources: today } });
  return JSON.parse(text, (_, value) => (typeof value === "string" ? (urns.get(value) ?? value) : value));
}

/** A host of the user's has its address before what identifies a script. */
function changeOf({ urn, inputs, outputs }: Recorded): (Partial<Recorded> & { readonly urn: string }) | undefined {
  const identified = (by: (triggers: readonly unknown[]) => readonly unknown[]) => {
    const triggers = by(Array.isArray(inputs?.triggers) ? inputs.triggers : []);
    return { inputs: { ...inputs, triggers }, outputs: { ...outputs, triggers } };
  };
  const [, owner, member] = MEMBER.exec(urn) ?? [];
  if (member !== undefined) return { urn: `${owner}${member}`, ...identified((triggers) => triggers.slice(0, -1)) };
  const [, cluster, name] = TOKEN.exec(urn) ?? [];
  if (name === undefined) return undefined;
  const { triggers } = identified((triggers) => triggers.slice(-3, -2)).inputs;
  // A script without a text does nothing. This one has run, and only its output matters.
  const script = { create: "sh", update: "sh", delete: "sh", stdin: "", triggers };
  return {
    urn: `${cluster}$command:local:Command::${name}`,
    type: "command:local:Command",
    inputs: script,
    outputs: { ...script, stdout: outputs?.stdout, stderr: "" },
  };
}

/** Changes the state of a stack that the first release has made, and keeps a copy of it as it was. */
export async function upgradeState(
  environment: string,
  resources: readonly Resource[],
  options: StackOptions,
): Promise<void> {
  if (!resources.some(({ urn }) => TOKEN.test(urn) || MEMBER.test(urn))) return;
  const folder = join(PROJECT, ".dockernet", "upgraded");
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  const file = join(folder, `${environment}-${new Date().toISOString()}.json`);
  await editState(options, (exported) => {
    writeFileSync(file, exported, { mode: 0o600 });
    return upgraded(JSON.parse(exported));
  });
  console.log(`the state of ${environment} is from an earlier release; it was changed, and is as it was in ${file}`);
}
