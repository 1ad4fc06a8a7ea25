import { writeFileSync } from "node:fs";
import { extname } from "node:path";
import { Command, Option } from "commander";
import { printable } from "../../../components/internal/index.ts";
import { LAB_NAMES } from "../../../stacks/labs/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { drawPage } from "../../teach/page/page.ts";
import { drawDot } from "../../teach/picture/dot.ts";
import { liveModel } from "../../teach/picture/liveModel.ts";
import { livePaths } from "../../teach/picture/livePaths.ts";
import { drawMermaid } from "../../teach/picture/mermaid.ts";
import { filterModelToLabs, type Model, offlineModel } from "../../teach/picture/model.ts";
import { drawSvgWithLegend } from "../../teach/picture/svg.ts";
import { contextOf } from "../../verify/findings/context.ts";
import { indentedJson } from "../terminal/json.ts";
import { playedHops } from "./capture.ts";
import { failureReason } from "./failureReason.ts";

const FORMATS: Readonly<
  Record<
    string,
    {
      readonly draw: (model: Model) => string | Promise<string>;
      readonly endings: readonly string[];
    }
  >
> = {
  svg: { draw: drawSvgWithLegend, endings: [".svg"] },
  html: { draw: drawPage, endings: [".html", ".htm"] },
  mermaid: { draw: drawMermaid, endings: [".mmd", ".mermaid"] },
  dot: { draw: drawDot, endings: [".dot", ".gv"] },
  json: { draw: (model) => `${printable(indentedJson(model))}\n`, endings: [".json"] },
};
const STANDARD_OUTPUT = "-";

interface Options {
  readonly format?: string;
  readonly output?: string;
  readonly live?: true;
  readonly capture?: string;
  readonly lab?: string[];
}

export const graphCommand = (): Command =>
  new Command("graph")
    .summary("draw an environment")
    .description(
      "Draws hosts, containers, networks and the links between them: from the stack's state alone, or with --live as " +
        "they are now. Exit codes: 0 success, 1 with --live something differs from the state, 2 the command failed.",
    )
    .argument("<environment>", "stack of this project")
    .addOption(
      new Option(
        "--format <format>",
        "output format (default: the extension of --output, else svg)",
      ).choices(Object.keys(FORMATS)),
    )
    .option(
      "--output <file>",
      "write to this file; - is standard output (default: ENVIRONMENT.svg on a terminal, else -)",
    )
    .addOption(
      new Option("--live", "inspect hosts and engines, and run the checks of lab verify").conflicts(
        "offline",
      ),
    )
    .addOption(new Option("--offline", "read the state only (default)"))
    .addOption(new Option("--lab <lab...>", "draw these labs only").choices(LAB_NAMES))
    .option("--capture <file>", "play a file written by lab capture --pcap (html format only)")
    .action(async (environment: string, options: Options) => {
      const { draw, file, name } = destination(environment, options, process.stdout.isTTY);
      const isPage = name === "html";
      const outputs = await readOutputs(environment);
      if (options.live) await requireEngine(environment);
      const whole = options.live
        ? await liveModel(environment, outputs)
        : offlineModel(environment, outputs.topology);
      const model = options.lab ? filterModelToLabs(whole, options.lab) : whole;
      if (model.nodes.length === 0)
        throw new LabError(`environment ${environment} has no lab ${options.lab?.join(", ")}`);
      const played = options.capture === undefined ? undefined : playedHops(options.capture, model);
      const paths =
        isPage && options.live
          ? await livePaths(contextOf(environment, outputs), legible(model))
          : undefined;
      write(file, await (isPage ? drawPage(legible(model), played, paths) : draw(model)));
      const reason = failureReason(environment, legible(model));
      if (reason === undefined) return;
      console.error(reason);
      process.exitCode = 1;
    });

export function destination(
  environment: string,
  { format, output, capture }: Options,
  terminal: boolean,
) {
  const byEnding = Object.entries(FORMATS).find(([, { endings }]) =>
    endings.includes(extname(output ?? "")),
  );
  const name = format ?? byEnding?.[0] ?? (capture === undefined ? "svg" : "html");
  if (capture !== undefined && name !== "html")
    throw new LabError("only the html format can play a capture");
  if (output !== undefined && output !== STANDARD_OUTPUT && format === undefined && !byEnding) {
    const endings = Object.values(FORMATS).flatMap((each) => each.endings);
    throw new LabError(
      `${output}: expected a name that ends in ${endings.join(", ")}, or --format`,
    );
  }
  const drawing = name === "svg" || name === "html";
  const { draw: drawn } = FORMATS[name] as (typeof FORMATS)[string];
  const draw = (model: Model) => drawn(name === "json" ? model : legible(model));
  return {
    name,
    draw,
    file: output ?? (terminal && drawing ? `${environment}.${name}` : STANDARD_OUTPUT),
  };
}

/**
 * Removes line breaks and control characters from every string in the diagram's model, so that the
 * strings cannot break any output format of `lab graph`.
 */
const legible = (model: Model): Model =>
  JSON.parse(JSON.stringify(model), (_, value) =>
    typeof value === "string" ? printable(value).replaceAll("\n", " ") : value,
  );

function write(file: string, text: string): void {
  if (file === STANDARD_OUTPUT) {
    process.stdout.write(text);
    return;
  }
  try {
    writeFileSync(file, text);
  } catch (error) {
    throw new LabError(`${file} could not be written: ${(error as Error).message}`);
  }
  console.error(`${file} written`);
}
