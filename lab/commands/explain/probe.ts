import { needsRoot } from "../../hosts/netnsExec.ts";
import { observe } from "../../hosts/observe.ts";
import { type Diagnosis, notProbed, reach } from "../../network/diagnosis/reach.ts";
import { atlasOf } from "../../network/trace/atlas.ts";
import { endAt } from "../../network/trace/ends.ts";
import type { Context } from "../../verify/findings/context.ts";

/** Probes an address from this host; `owner` is the id of the object that has it. */
export function fromHere(
  context: Context,
  address: string,
  port: number | undefined,
  owner?: string,
): Promise<Diagnosis> {
  const atlas = atlasOf(context);
  const probe = async () => {
    const netns = owner === undefined ? undefined : (await endAt(atlas, owner)).netns;
    return reach(atlas, (await atlas.census(context.here)).root, { address, port, netns });
  };
  return probe().catch(notProbed);
}

/** The port that an object serves according to the state. */
export const servedPort = ({ outputs }: Context, id: string | undefined): number | undefined =>
  Number.parseInt(outputs.topology.nodes.find((node) => node.id === id)?.facts.listens ?? "", 10) || undefined;

/** A row that lists what a non-root user cannot inspect of the environment on this host; none for root. */
export async function unseenRows({ here, hosts }: Pick<Context, "here" | "hosts">): Promise<string[][]> {
  const { session } = here;
  if (!hosts.includes(here) || !needsRoot(session)) return [];
  const namespaces = (await observe(session).namespaces()).length > 0 ? " and the network namespaces" : "";
  return [["not probed", `the firewall's rules${namespaces}: needs root`]];
}
