import { Command } from "commander";
import { LabError } from "../../hosts/errors.ts";
import { type Removal, removeLeftovers } from "../../operate/orphans/remove.ts";
import { surveyOrphans } from "../../operate/orphans/survey.ts";
import { outliveReader } from "../terminal/pipe.ts";
import { removalLine, surveyJson, surveyTables } from "./report.ts";

interface Options {
  readonly all?: true;
  readonly yes?: true;
  readonly json?: true;
}

export const sweepCommand = (): Command =>
  new Command("sweep")
    .summary("list orphaned resources; --yes removes them")
    .description(
      "Lists orphaned resources that carry an environment's labels or owner marks, " +
        "on this host and on the environment's hosts: containers, virtual machines, " +
        "networks, volumes, namespaces, veth pairs, etcd members, cluster stores, " +
        "swarm nodes, receipts and key files. Images are kept as a cache. Changes nothing " +
        "without --yes. Exit codes: 0 no orphan is left, 1 orphans are left, 2 a " +
        "host could not be inspected.",
    )
    .argument(
      "[environment]",
      "stack of this project, even without local state (default: all with local state)",
    )
    .option("--yes", "remove the listed resources")
    .option("--all", "include environments that have no state here; another checkout may use them")
    .option("--json", "print JSON")
    .action(sweep);

async function sweep(environment: string | undefined, { all, yes, json }: Options): Promise<void> {
  if (environment !== undefined && all)
    throw new LabError("name an environment or pass --all, not both");
  outliveReader();
  const found = await surveyOrphans({ environment, all });
  if (!json) console.log(surveyTables(found));
  let removals: Removal[] = [];
  if (yes) {
    if (!json && found.leftovers.length > 0) console.log("");
    removals = await removeLeftovers(
      found.leftovers,
      (removal) => !json && console.log(removalLine(removal)),
    );
  } else if (!json && found.leftovers.length > 0) {
    const words = ["npx lab sweep"];
    if (all) words.push("--all");
    if (environment) words.push(environment);
    words.push("--yes");
    if (found.leftovers.some(({ kind }) => kind === "volume"))
      console.log("\nCaution: a volume may be the only copy of its data");
    console.log(`\nNothing removed. To remove: ${words.join(" ")}`);
  }
  if (json) console.log(surveyJson(found, removals));
  const done = removals.filter(({ outcome }) => outcome === "removed" || outcome === "gone").length;
  if (found.unseen.length > 0) process.exitCode = 2;
  else process.exitCode = done < found.leftovers.length ? 1 : 0;
}
