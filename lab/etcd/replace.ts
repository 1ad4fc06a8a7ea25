import type { Facts } from "../../components/internal/index.ts";
import { type EtcdHost, etcdScript } from "../hosts/etcd/script.ts";

export const REPLACE_SCRIPT = new URL("replace.sh", import.meta.url);

/** One replacement of members' data. */
export interface Replacement {
  /** The time that names the folders with the former data. */
  readonly stamp: string;
  /** The size of the new data. */
  readonly bytes: number;
  /** The id of the restore that replaces the data, if a restore does. */
  readonly runId?: string;
}

export const describeAside = (facts: Facts): string =>
  facts.get("aside") ? `its former data is in ${facts.get("aside")}` : "it had no data";

/** Lets a stopped member join the cluster of `sponsor`. Returns a line that reports the result. */
export async function joinAnew(
  joiner: EtcdHost,
  sponsor: EtcdHost,
  { stamp, bytes, runId: RUN = "" }: Replacement,
): Promise<string> {
  const script = REPLACE_SCRIPT;
  const entry = { JOINER: joiner.name, PEER: joiner.peer, RUN };
  const added = await etcdScript(sponsor, { script, verb: "add", variables: entry });
  const variables = { STAMP: stamp, INITIAL: added.get("initial") ?? "", RUN };
  const joined = await etcdScript(joiner, { script, verb: "join", variables, bytes });
  return `${joiner.name} has joined; ${describeAside(joined)}`;
}
