import { readFacts } from "../../internal/shell/facts.ts";
import { readScript } from "../../internal/shell/scriptText.ts";

/** What a node's engine says about its swarm. */
export interface Standing {
  /** Such as `active`, or `inactive` for an engine that is in no swarm. */
  readonly state: string;
  readonly nodeId: string;
  readonly managers: readonly { readonly id: string; readonly address: string }[];
  readonly isManager: boolean;
  /** Only a manager with a quorum knows the swarm's id. */
  readonly clusterId: string | undefined;
}

export const STANDING = readScript(new URL("standing.sh", import.meta.url));

/** For the state `locked`, in which a manager's data is intact. */
export const lockedManagerAdvice = (name: string): string =>
  `the manager ${name} has restarted with autolock, and is locked. On ${name}, run: docker swarm unlock`;

/** Parses the output of standing.sh. A newer `docker info` succeeds without an engine. */
export function parseStanding(printed: string): Standing | Error {
  const facts = readFacts(printed);
  const state = facts.get("state");
  if (!state) return new Error("the engine does not answer");
  const managers = facts.all("manager").map((line) => {
    const [id = "", endpoint = ""] = line.split(" ");
    return { id, address: endpoint.replace(/:\d+$/, "") };
  });
  return {
    state,
    nodeId: facts.get("node") ?? "",
    managers,
    isManager: facts.get("manages") !== undefined,
    clusterId: facts.get("cluster") || undefined,
  };
}
