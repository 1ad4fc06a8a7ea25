import { createHash, randomInt } from "node:crypto";
import { Command, Option } from "commander";
import { LAB_NAMES } from "../../../stacks/labs/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { requireEngine } from "../../operate/state/engineIdentity.ts";
import {
  type Journal,
  readJournal,
  undoDrill,
  updateJournal,
} from "../../operate/state/journal.ts";
import { readOutputs } from "../../operate/state/outputs.ts";
import { DRILLS, type Drill } from "../../teach/drills/catalogue.ts";
import {
  diagnoseDrill,
  drillsOf,
  injectDrillFault,
  runAndListFailedChecks,
} from "../../teach/drills/drill.ts";
import { contextOf, type EnvironmentContext } from "../../verify/findings/context.ts";
import { indentedJson } from "../terminal/json.ts";
import { wholeNumber } from "../terminal/numbers.ts";
import { labelled, table } from "../terminal/table.ts";

const ACTIONS = ["list", "start", "hint", "check", "solve", "stop"] as const;
type Action = (typeof ACTIONS)[number];

interface Options extends Partial<Record<Action, string | true>> {
  readonly seed?: number;
  readonly lab?: string;
  readonly level?: number;
  readonly yesOnMyHosts?: true;
  readonly json?: true;
}

/**
 * The output of a `lab drill` action, such as `--start` or `--hint`. Each key is a label in the
 * text output, and a key in the JSON.
 */
type Answer = Readonly<Record<string, string | readonly string[]>>;

const action = (name: Action, help: string, value = ""): Option =>
  new Option(`--${name}${value}`, help).conflicts(ACTIONS.filter((each) => each !== name));

export const drillCommand = (): Command =>
  new Command("drill")
    .summary("break a lab on purpose, to practise finding the cause")
    .description(
      "Breaks one thing and describes only the symptom. Without an option, shows the running drill, or the list. Needs root for " +
        "labs on this host. Exit codes: 0 success, 1 --check finds the drill unsolved, 2 the command failed.",
    )
    .argument("<environment>", "stack of this project")
    .addOption(action("list", "list the drills"))
    .addOption(action("start", "start this drill, or a random one", " [name]"))
    .addOption(new Option("--random", "start a random drill").implies({ start: true }))
    .addOption(
      new Option("--seed <number>", "the same number picks the same drill").argParser(
        wholeNumber(0, 2 ** 32),
      ),
    )
    .addOption(new Option("--lab <lab>", "list or pick only drills of this lab").choices(LAB_NAMES))
    .option("--level <level>", "list or pick only drills of this level, 1 to 3", wholeNumber(1, 3))
    .option("--yes-on-my-hosts", "allow a drill on your own hosts")
    .addOption(action("hint", "show the next hint"))
    .addOption(action("check", "end the drill if all checks of its lab pass"))
    .addOption(action("solve", "show the cause and its fix"))
    .addOption(action("stop", "undo the drill"))
    .option("--json", "print JSON")
    .action(run);

async function run(environment: string, options: Options): Promise<void> {
  const print = (data: unknown, text: string) =>
    console.log(options.json ? indentedJson(data) : text);
  const say = (answer: Answer) => print(answer, answerText(answer));
  await requireEngine(environment);
  if (options.stop) return say({ undone: (await undoDrill(environment)) ?? "nothing" });
  const context = contextOf(environment, await readOutputs(environment));
  const offered = drillsOf(context).filter(
    ({ lab, level }) => lab === (options.lab ?? lab) && level === (options.level ?? level),
  );
  if (options.start !== undefined) {
    const drill = pick(offered, options);
    if (!drill)
      throw new LabError(`there is no such drill; see npx lab drill ${environment} --list`);
    await injectDrillFault(context, drill, options.yesOnMyHosts ?? false);
    return say(introduction(environment, drill));
  }
  const journal = options.list ? undefined : readJournal(environment);
  if (journal) return say(await continueDrill(context, journal, options));
  if (options.hint || options.check || options.solve)
    throw new LabError(`no drill is running; start one: npx lab drill ${environment} --start`);
  const rows = offered.map(({ lab, level, name, symptom }) => ({ lab, level, name, symptom }));
  print(
    rows,
    table([
      ["LAB", "LEVEL", "DRILL", "SYMPTOM"],
      ...rows.map((row) => Object.values(row).map(String)),
    ]),
  );
}

function answerText(answer: Answer): string {
  const rows: [string, string][] = [];
  for (const [label, values] of Object.entries(answer)) {
    for (const value of [values].flat()) rows.push([label, value]);
  }
  return labelled(rows);
}

/**
 * Describes the symptom of a running drill (a fault injected for troubleshooting practice), and
 * tells the user how to continue.
 */
function introduction(environment: string, drill: Drill): Answer {
  const command = `npx lab drill ${environment}`;
  return {
    drill: drill.name,
    symptom: drill.symptom,
    next: `${command} --hint gives a hint, --check tests your repair, --stop undoes the drill`,
  };
}

function pick(
  offered: readonly Drill[],
  { start: name, seed = randomInt(2 ** 32) }: Options,
): Drill | undefined {
  if (typeof name === "string") return offered.find((each) => each.name === name);
  const hash = createHash("sha256").update(String(seed)).digest().readUInt32BE();
  return offered[hash % offered.length];
}

async function continueDrill(
  context: EnvironmentContext,
  journal: Journal,
  { hint, check, solve }: Options,
): Promise<Answer> {
  const { environment } = context;
  const drill = DRILLS.find(({ name }) => name === journal.drill);
  if (!drill)
    throw new LabError(
      `this release has no drill ${journal.drill}; undo it: npx lab drill ${environment} --stop`,
    );
  if (hint) {
    updateJournal(environment, { ...journal, hints: journal.hints + 1 });
    return { hint: drill.hints.slice(0, journal.hints + 1) };
  }
  if (solve) {
    const found = await diagnoseDrill(context, drill);
    return {
      cause: found.map(({ what }) => what),
      fix: [...new Set(found.flatMap(({ fix }) => fix ?? []))],
      lesson: drill.teaches,
    };
  }
  if (!check) return introduction(environment, drill);
  const failed = (await runAndListFailedChecks(context, drill.lab)).map(
    (each) => `${each.check.id}: ${each.actual}`,
  );
  if (failed.length > 0) {
    process.exitCode = 1;
    return { result: "unsolved", failed };
  }
  await undoDrill(environment);
  return { result: "solved", lesson: drill.teaches };
}
