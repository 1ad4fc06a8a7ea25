import { assignments } from "../../../components/internal/shell/scriptText.ts";
import type { StoredResource } from "../../../components/internal/state/resource.ts";

const SWARM = "urn:pulumi:production::shop::dockernet:index:SwarmCluster";

export const nodeId = (number: number): string => String(number).repeat(25);
export const sshAddress = (number: number): string => `198.51.100.${number}`;
export const privateAddress = (number: number): string => `10.0.0.${number}`;

/** Returns a script of the component `swarm` on the host with the given number, in plain text. */
export const swarmScript = (
  name: string,
  number: number,
  variables: Record<string, string>,
  { stdout = "" } = {},
): StoredResource => ({
  urn: `${SWARM}$command:remote:Command::swarm-${name}`,
  type: "command:remote:Command",
  parent: `${SWARM}::swarm`,
  outputs: {
    connection: { host: sshAddress(number), hostKey: `ssh-ed25519 KEY${number}` },
    stdin: `${assignments(variables)}\n`,
    stdout,
  },
});

/** Returns the state of a swarm whose nodes node1, node2 and so on have the given roles. */
export function recordedSwarm(roles: readonly string[]): StoredResource[] {
  const nodes = roles.map((role, index) => ({ role, number: index + 1 }));
  const lines = nodes.map(({ role, number }) => `${nodeId(number)} node${number} ${role} active`);
  const scripts = nodes.flatMap(({ role, number }) => {
    const ADDRESS = privateAddress(number);
    const printed = { stdout: `node ${nodeId(number)}` };
    if (number === 1) return swarmScript("node1", 1, { ADDRESS, POOLS: "" }, printed);
    return [
      swarmScript(
        `node${number}`,
        number,
        { ADDRESS, POOLS: "", JOIN: privateAddress(1) },
        printed,
      ),
      swarmScript(`role-of-node${number}`, number, { ROLE: role }),
    ];
  });
  return [...scripts, swarmScript("roles", 1, { CLUSTER: "swarm", NODES: lines.join("\n") })];
}
