import { Command } from "commander";
import { LabError } from "../../hosts/errors.ts";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import { environments } from "../../operate/state/environments.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { chosenInventory, type HostOption, hostOption } from "../terminal/hostOption.ts";
import { wholeNumber } from "../terminal/numbers.ts";
import { explain, explainBetweenObjects } from "./explain.ts";
import { type Explanation, print } from "./format.ts";
import { explainStandalone, FROM, TO } from "./standalone.ts";

interface Options extends HostOption {
  readonly port?: number;
  readonly json?: true;
}

export const explainCommand = (): Command =>
  new Command("explain")
    .summary("follow real packets, and name what is wrong and how to fix it")
    .description(
      "Shows what an object is and which faults it has. With two objects, asks the " +
        "kernel for the path between them, sends probes, and finds where the probes " +
        "are lost. `lab explain FROM TO[:PORT]` does the same for any container of " +
        "this host, without an environment. Exit codes: 0 no fault found, 1 a fault " +
        "was found, 2 the object could not be inspected.",
    )
    .argument("<environment>", `stack of this project; or FROM: ${FROM}`)
    .argument(
      "<object>",
      "[KIND:]NAME[@HOST]: an IPv4 address, the id or row of a check, or the name " +
        "of a host, container, network, namespace, port (80, 127.0.0.1:80), etcd " +
        `member or interface; or TO: ${TO}`,
    )
    .argument("[other]", "destination of packets from the first object, with an optional :PORT")
    .option(
      "--port <port>",
      "TCP port of the destination (default: the port that the destination serves in its lab)",
      wholeNumber(1, 65_535),
    )
    .option("--json", "print JSON, with faults and fixes as a list")
    .addOption(hostOption())
    .action(async (first: string, object: string, other: string | undefined, options: Options) => {
      print(await explainArguments(first, object, other, options), options.json);
    });

async function explainArguments(
  first: string,
  object: string,
  other: string | undefined,
  options: Options,
): Promise<Explanation> {
  const { port, host } = options;
  if (host && other !== undefined)
    throw new LabError("--host takes FROM and TO, and no environment");
  const mayBeSender =
    other === undefined && (host !== undefined || !environments().includes(first));
  const standalone =
    mayBeSender && (await explainStandalone(await chosenInventory(options), first, object, port));
  if (standalone) return standalone;
  if (host) throw new LabError(`there is no container or namespace ${first}`);
  const outputs = await readOutputs(first).catch((error) => {
    if (mayBeSender && error instanceof LabError)
      throw new LabError(`there is no container or namespace ${first}, and ${error.message}`);
    throw error;
  });
  await requireEngine(first);
  return other === undefined
    ? explain(first, outputs, object, port)
    : explainBetweenObjects(first, outputs, object, other, port);
}
