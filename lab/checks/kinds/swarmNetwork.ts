import * as z from "zod";
import { ProbeError } from "../../observe/probeError.ts";
import { readJson } from "../../observe/readJson.ts";
import { swarmNodes } from "../../observe/swarm.ts";
import type { ProbeResult } from "../from.ts";
import { checkKind } from "../kind.ts";

const Inspected = z.array(
  z.object({
    Scope: z.string(),
    Attachable: z.boolean(),
    IPAM: z.object({ Config: z.array(z.object({ Subnet: z.string() })).nullable() }),
  }),
);

export default checkKind("swarmNetwork", {
  how: "a manager is asked for the network: its scope must be the swarm, and its subnet and settings must match the lab's",
  mayBe: "a network that was removed by hand, or recreated with different settings",
  async probe({ on, network, expect }, sessions) {
    const none: ProbeResult = { passed: false, actual: `there is no network ${network}` };
    const { ok, text } = await sessions(on).outcome(["docker", "network", "inspect", network]);
    if (!ok && /no such network|not found/i.test(text)) {
      // An engine that is cut off from the managers says the same; then this throws.
      await swarmNodes(sessions(on));
      return none;
    }
    if (!ok) throw new ProbeError(`the manager does not answer: ${text.split("\n").at(-1)}`);
    const [found] = readJson(Inspected, text, "docker network inspect");
    if (!found) return none;
    const subnet = (found.IPAM.Config ?? []).map(({ Subnet }) => Subnet).join(", ");
    const passed = found.Scope === "swarm" && found.Attachable === expect.attachable && subnet === expect.subnet;
    const actual = `scope ${found.Scope}, ${found.Attachable ? "attachable" : "for tasks only"}, subnet ${subnet || "none"}`;
    return { passed, actual };
  },
});
