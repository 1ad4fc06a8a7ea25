import { assignments, readScript } from "../../components/internal/shell/scriptText.ts";
import { runOverSsh } from "../../lab/hosts/overSsh.ts";

/** A host that runs an etcd member in the benchmark. */
export interface EtcdHost {
  readonly name: string;
  readonly address: string;
  readonly hostKey: string;
}

const SCRIPT = new URL("member.sh", import.meta.url);

/**
 * Returns functions that add and remove an etcd member with plain shell commands, as the baseline
 * for Pulumi. Each step opens one SSH connection.
 */
export function shellMemberCommands(
  first: EtcdHost,
  member: EtcdHost,
  keyFile: string,
  signal: AbortSignal,
) {
  const on = ({ address, hostKey }: EtcdHost, verb: string, INITIAL = "") => {
    const access = { address, port: 22, user: "root", sudo: false, hostKey, keyFile };
    const variables = { NAME: member.name, ADDRESS: member.address, FIRST: first.address, INITIAL };
    return runOverSsh(access, [assignments(variables), readScript(SCRIPT), verb].join("\n"), {
      signal,
    });
  };
  return {
    async add() {
      await on(member, "start", await on(first, "add"));
    },
    /**
     * Waits until the new etcd member is part of the quorum, whether Pulumi or the shell commands
     * started the member.
     */
    healthy: () => on(member, "healthy"),
    async remove() {
      await on(first, "remove");
      await on(member, "stop");
    },
  };
}
