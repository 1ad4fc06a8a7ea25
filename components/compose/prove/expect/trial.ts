import type { Engine } from "../../../host/engine/engine.ts";
import { valuesAfter } from "../../../internal/shell/facts.ts";
import { readScriptWithoutComments } from "../../../internal/shell/scriptText.ts";
import { quote } from "../../../internal/util/quote.ts";
import {
  connectCommand,
  type Endpoint,
  inNetworkOf,
  outputPrefix,
  type ProbeImage,
} from "../../../reachability/connect.ts";
import {
  type ExpectedReachability,
  LOOPBACK,
  namedEndpoints,
  ownEndpoints,
  PROBES,
  routesOf,
  senderCommands,
} from "../../../reachability/expectation.ts";
import type { AskedOnEngine } from "../../../reachability/question.ts";
import {
  type ExplainCommand,
  type OutsideQuestion,
  outsideViolationsOf,
  type Violation,
  violationsOf,
} from "../../../reachability/violations.ts";
import { hereDocument, preambleFor, shellCodeOf } from "../scripts.ts";

// Turns one expectation into one script for all its pairs of containers, and reads the output.

const TRIAL = readScriptWithoutComments(new URL("trial.sh", import.meta.url));
const PARALLEL_CONTAINERS = 6;
/** Prints its input only at the end, so that a login's greeting cannot split another host's line. */
const HOLD_BACK = `{ printed=$(cat); printf '%s\\n' "$printed"; }`;

export type Pair = AskedOnEngine | (OutsideQuestion & { readonly senderId: string });

export interface Trial {
  readonly expected: ExpectedReachability;
  readonly pairs: readonly Pair[];
}

/** The keys that tell the output of one container from that of the others. */
const senderKey = (index: number): string => `@${index}`;
const targetKey = (pair: Pair): string =>
  "to" in pair ? `@${pair.targetId.slice(0, 12)}` : "@host";

function probeLine(
  key: string,
  command: readonly string[],
  label: string,
  awaited: readonly Endpoint[],
): string {
  const lines = awaited.map((endpoint) => `${outputPrefix(label, endpoint)}open`);
  return `probe ${[key, lines.join("\n"), ...command].map(quote).join(" ")} &`;
}

/** Returns the probes that show whether the target listens at all. */
function targetLines({ expected, pairs }: Trial, image: ProbeImage): string[] {
  const lines = pairs.flatMap((pair) => {
    const isService = "to" in pair;
    if (!isService && expected === "open") return [];
    const endpoints = isService ? ownEndpoints(pair) : [pair.endpoint];
    const network = isService ? `container:${pair.targetId}` : "host";
    const command = inNetworkOf(network, image, connectCommand(PROBES.target, endpoints));
    const awaited = endpoints.filter(({ address }) => address !== LOOPBACK);
    return probeLine(targetKey(pair), command, PROBES.target, awaited);
  });
  return [...new Set(lines)];
}

const senderLines = ({ expected, pairs }: Trial, image: ProbeImage): string[] =>
  pairs.flatMap((pair, index) => {
    const line = (command: readonly string[], awaited: readonly Endpoint[] = []): string =>
      probeLine(senderKey(index), command, PROBES.sender, awaited);
    if (!("to" in pair)) {
      const connect = connectCommand(PROBES.sender, [pair.endpoint]);
      return line(inNetworkOf(`container:${pair.senderId}`, image, connect));
    }
    const named = namedEndpoints(pair, expected);
    const [direct = [], ...guarded] = senderCommands(
      pair,
      [...named, ...routesOf(pair)],
      pair.senderId,
      image,
    );
    return [line(direct, named), ...guarded.map((command) => line(command))];
  });

const inBatches = (lines: readonly string[]): string[] => [
  ...lines.map((line, index) => ((index + 1) % PARALLEL_CONTAINERS === 0 ? `${line} wait` : line)),
  "wait",
];

/** The target goes first, because the sender's failure proves nothing before the target listens. */
export function trialScript(
  trial: Trial,
  sender: Engine,
  target: Engine,
  image: ProbeImage,
): string[] {
  const scriptFor = (engine: Engine, lines: readonly string[]): string =>
    hereDocument([...preambleFor(engine, image), TRIAL, ...lines]);
  const ofTarget = inBatches(targetLines(trial, image));
  const ofSender = inBatches(senderLines(trial, image));
  if (sender === target)
    return [`${shellCodeOf(sender)} ${scriptFor(sender, [...ofTarget, ...ofSender])}`];
  // Both logins start at once, but the sender's shell gets its script only after the target's probes.
  return [
    "exec 3>&1",
    `{ { ${shellCodeOf(target)}; } >&3 ${scriptFor(target, ofTarget)}`,
    `cat ${scriptFor(sender, ofSender)}`,
    `} | ${shellCodeOf(sender)} | ${HOLD_BACK}`,
  ];
}

export interface FailedPair {
  readonly pair: Pair;
  readonly violations: readonly Violation[];
}

/** Throws a ProbeFailure if a probe could not run. */
export function failedPairsOf(
  { expected, pairs }: Trial,
  printed: string,
  explain?: ExplainCommand,
): FailedPair[] {
  const errors = printed.split("\n").filter((line) => !line.startsWith("@"));
  const outputOf = (key: string): string[] => valuesAfter(printed, key);
  return pairs.flatMap((pair, index) => {
    const own = [...errors, ...outputOf(targetKey(pair)), ...outputOf(senderKey(index))].join("\n");
    const violations =
      "to" in pair
        ? violationsOf(pair, expected, own, explain)
        : outsideViolationsOf(pair, expected, own, explain);
    return violations.length > 0 ? { pair, violations } : [];
  });
}
