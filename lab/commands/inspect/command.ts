import { Command } from "commander";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { inspect, inspectExitCode } from "../../verify/inspect/inspect.ts";
import { inspectTables } from "../terminal/inspectTables.ts";
import { indentedJson } from "../terminal/json.ts";

export const inspectCommand = (): Command =>
  new Command("inspect")
    .summary("show hosts, engines, networks and containers of an environment")
    .description(
      "Shows hosts, engines, etcd members, networks, containers, network " +
        "namespaces, volumes and the tables of an overlay. Marks objects that are " +
        "missing or are not recorded in the Pulumi state. Exit codes: 0 everything " +
        "matches the state, 1 something differs, 2 a host could not be inspected.",
    )
    .argument("<environment>", "stack of this project")
    .option("--json", "print JSON")
    .action(async (environment: string, { json }: { readonly json?: true }) => {
      await requireEngine(environment);
      const found = await inspect(environment, await readOutputs(environment));
      console.log(json ? indentedJson(found) : inspectTables(found));
      process.exitCode = inspectExitCode(found);
    });
