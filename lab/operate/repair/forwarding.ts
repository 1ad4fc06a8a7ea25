import { type Finding, hostOf } from "../../../components/internal/index.ts";
import { needsRoot } from "../../hosts/netnsExec.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { step } from "../../recovery/step.ts";
import type { Outputs } from "../../verify/declared/outputs.ts";

/**
 * Returns a step for each host that has bridge networks but has IPv4 forwarding turned off. Docker
 * enables forwarding only when the engine starts, and does not notice if forwarding is disabled
 * later.
 */
export async function forwardingSteps({ hosts, topology }: Outputs): Promise<Finding[]> {
  const sessions = hostSessions(hosts);
  const routers = new Set(
    topology.nodes.filter(({ facts }) => facts.driver === "bridge").map(({ id }) => hostOf(id)),
  );
  const perHost = [...routers].map(async (on) => {
    const session = sessions(on);
    if ((await session.readOrUndefined(["cat", "/proc/sys/net/ipv4/ip_forward"])) !== "0")
      return [];
    const command = ["sysctl", "-w", "net.ipv4.ip_forward=1"];
    const found = {
      id: "ip-forward",
      what: `IPv4 forwarding is off on ${on ?? "this host"}`,
      fix: command.join(" "),
    };
    return [step(needsRoot(session) ? found : { ...found, repair: () => session.run(command) })];
  });
  return (await Promise.all(perHost)).flat();
}
