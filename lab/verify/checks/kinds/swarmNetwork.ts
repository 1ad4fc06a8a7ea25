import * as z from "zod";
import { InspectedNetwork } from "../../../../components/internal/index.ts";
import { readJson } from "../../../hosts/readJson.ts";
import { inspectAsJson } from "../../../hosts/sessions.ts";
import { swarmNodes } from "../../../hosts/swarm.ts";
import { checkKind } from "../kind.ts";

export default checkKind("swarmNetwork", {
  how:
    "a manager is asked for the network: " +
    "its scope must be the swarm, and its subnet and settings must match the lab's",
  mayBe: "a network that was removed by hand, or recreated with different settings",
  async probe({ on, network, expect }, sessions) {
    const described = await inspectAsJson(on, sessions(on).run, "network", [network]);
    const [found] = readJson(z.array(InspectedNetwork), described, "docker network inspect");
    if (!found) {
      // An engine that cannot reach the swarm's managers also reports that the network does not
      // exist. In that case, listing the nodes throws the real error.
      await swarmNodes(sessions(on));
      return { passed: false, actual: `there is no network ${network}` };
    }
    const subnet = (found.IPAM.Config ?? []).map(({ Subnet }) => Subnet).join(", ");
    const passed =
      found.Scope === "swarm" && found.Attachable === expect.attachable && subnet === expect.subnet;
    const usage = found.Attachable ? "attachable" : "for tasks only";
    const actual = `scope ${found.Scope}, ${usage}, subnet ${subnet || "none"}`;
    return { passed, actual };
  },
});
