import * as z from "zod";
import { stackLabels } from "../../components/lib/identity.ts";
import { attempt, run } from "../../toolchain/run.ts";
import { labelFilters } from "../observe/labels.ts";
import { identityOf } from "./environments.ts";

const Inspected = z.array(
  z.object({
    Id: z.string(),
    NetworkSettings: z.object({
      Networks: z.record(
        z.string(),
        z.object({
          NetworkID: z.string(),
          Aliases: z.array(z.string()).nullish(),
          IPAMConfig: z.object({ IPv4Address: z.string().optional() }).nullish(),
        }),
      ),
    }),
  }),
);

const words = (text = ""): string[] => text.split("\n").filter((word) => word !== "");

/**
 * Connects stopped containers of an environment again, by name, to networks that are gone (`docker network prune`). A container
 * looks for its network by id, and would not find the one that the next `up` creates.
 */
export async function rejoinNetworks(environment: string): Promise<void> {
  const own = labelFilters(stackLabels(identityOf(environment)));
  const filters = ["--filter", "status=exited", "--filter", "status=created", ...own];
  const stopped = words(await attempt("docker", ["ps", "--all", "--quiet", ...filters]));
  if (stopped.length === 0) return;
  const networks = words(await run("docker", ["network", "ls", "--quiet", "--no-trunc"]));
  for (const { Id, NetworkSettings } of Inspected.parse(JSON.parse(await run("docker", ["inspect", ...stopped])))) {
    for (const [name, { NetworkID, Aliases, IPAMConfig }] of Object.entries(NetworkSettings.Networks)) {
      if (NetworkID === "" || networks.includes(NetworkID)) continue;
      const aliases = (Aliases ?? []).filter((alias) => !Id.startsWith(alias)).map((alias) => `--alias=${alias}`);
      const address = IPAMConfig?.IPv4Address ? [`--ip=${IPAMConfig.IPv4Address}`] : [];
      await run("docker", ["network", "disconnect", "--force", name, Id]);
      await run("docker", ["network", "connect", ...aliases, ...address, name, Id]);
    }
  }
}
