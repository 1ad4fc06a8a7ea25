import { type BenchmarkRun, markdown, median, type Timing } from "./compare.ts";
import { containers } from "./containers.ts";
import { backup } from "./etcd.ts";
import { overlay } from "./overlay.ts";
import { start } from "./start.ts";

const MANY = 160;

/** A subject and its task. */
type Timed = readonly [subject: string, task: string];

interface Goal {
  readonly what: string;
  readonly of: (run: BenchmarkRun) => Promise<Timing[]>;
  readonly own: Timed;
  readonly beside: Timed;
  readonly most: readonly [number, "s" | "times"];
  /**
   * Where the time goes; printed if the goal is missed. `time` gives the seconds of a task in the
   * same run.
   */
  readonly cause: (time: (...timed: Timed) => string) => string;
}

const many = (run: BenchmarkRun) => containers(run, [MANY]);

const GOALS: readonly Goal[] = [
  {
    what: "first npm start, empty caches",
    of: start,
    own: ["npm start", "first"],
    beside: ["npm start", "unchanged"],
    most: [300, "s"],
    cause: () => "Go compiles the CLI and the providers, and apt builds seven images",
  },
  {
    what: "npm start, unchanged",
    of: start,
    own: ["npm start", "unchanged"],
    beside: ["pulumi preview", "unchanged"],
    most: [1.6, "times"],
    cause: (time) =>
      `Pulumi takes ${time("pulumi up", "unchanged")}, and the checks after it ${time("lab verify", "unchanged")}, 3 s of which prove silence`,
  },
  {
    what: "overlay lab, up",
    of: overlay,
    own: ["Pulumi", "up"],
    beside: ["script", "up"],
    most: [1.2, "times"],
    cause: (time) => `Pulumi takes ${time("Pulumi", "up, nothing to do")} with nothing to do`,
  },
  {
    what: `destroy, ${MANY} containers`,
    of: many,
    own: ["Container", "down"],
    beside: ["provider", "down"],
    most: [1.5, "times"],
    cause: () =>
      "a Container is four resources, and a file backend writes the whole state at every step",
  },
  {
    what: `preview --refresh, ${MANY} containers`,
    of: many,
    own: ["Container", "preview --refresh"],
    beside: ["Container", "preview, nothing to do"],
    most: [MANY * 0.05, "s"],
    cause: (time) =>
      `a preview takes ${time("Container", "preview, nothing to do")} without a refresh`,
  },
  {
    what: "backup of etcd, 100 MB",
    of: backup,
    own: ["lab backup", "backup"],
    beside: ["etcdctl", "backup"],
    most: [3, "times"],
    cause: (time) =>
      `to prove a copy of the v3 keys and fetch it, etcd's tools and ssh alone take ${time("etcdctl", "proved and fetched")}`,
  },
];

/** Each goal for speed, beside something that is measured in the same run. */
export async function goals(run: BenchmarkRun): Promise<string> {
  const measured = new Map<Goal["of"], Timing[]>();
  for (const { of } of GOALS) if (!measured.has(of)) measured.set(of, await of(run));
  const rows = GOALS.map(({ what, of, own, beside, most: [most, unit], cause }) => {
    const time = ([subject, task]: Timed) =>
      median(
        measured
          .get(of)
          ?.filter((each) => each.subject === subject && each.task === task)
          .map(({ seconds }) => seconds) ?? [],
      ) ?? Number.NaN;
    const [seconds, ratio] = [time(own), time(own) / time(beside)];
    const result =
      (unit === "s" ? seconds : ratio) <= most
        ? "met"
        : `missed: ${cause((...timed) => `${time(timed).toFixed(1)} s`)}`;
    return [
      what,
      seconds.toFixed(1),
      `${ratio.toFixed(2)} times ${beside.join(", ")}`,
      `${most} ${unit}`,
      result,
    ];
  });
  return markdown(["what", "seconds", "ratio", "goal", "result"], rows);
}
