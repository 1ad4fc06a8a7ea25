import {
  defaultPort,
  defaultSubnet,
  type Identity,
  objectName,
} from "../../../components/internal/util/identity.ts";
import { hostInterfaces } from "../../../stacks/environment/unlabelled.ts";

/**
 * The values that differ between environments and that appear in a lesson's commands and output.
 */
export interface LessonEnvironment {
  readonly identity: Identity;
  /** The host ports on which the containers `web` and `flask-redis` are published. */
  readonly published: readonly [web: number, counter: number];
  /** The prefix of the addresses on docker0, for example `172.17.0.` */
  readonly docker0: string;
  /** The prefix of the addresses of the overlay lab's practice nodes. */
  readonly lan: string;
}

/**
 * A translation between the environment that a lesson's page shows (`from`) and the test
 * environment in which the commands really run (`to`).
 */
export interface LessonTranslation {
  readonly from: LessonEnvironment;
  readonly to: LessonEnvironment;
}

/** The possible lab indexes. An environment has one default subnet and port for each index. */
const SHARES = Array.from({ length: 16 }, (_, lab) => lab);
/**
 * Matches the command that `docker exec` runs. Names and ports in that command are internal to the
 * container, so they are not translated.
 */
const INSIDE = /(?<=docker exec \S+ )[^|)$]+/g;

/**
 * Translates a command from a lesson's page so that the command runs in the test environment.
 * `bases` lists the names of the environment's objects without the environment's prefix.
 */
export function translateCommand(
  command: string,
  { from, to }: LessonTranslation,
  bases: readonly string[],
): string {
  const insides = command.match(INSIDE) ?? [];
  const outside = command.split(INSIDE).map((part) => {
    const named = part.replace(/[\w-]+/g, (word) => {
      const base = bases.find((each) => objectName(from.identity, each) === word);
      return base === undefined ? word : objectName(to.identity, base);
    });
    return named.replace(/(?<=127\.0\.0\.1:|--dport )\d+\b/g, (port) => {
      const index = from.published.indexOf(Number(port));
      return index < 0 ? port : String(to.published[index]);
    });
  });
  const joined = outside.map((part, index) => part + (insides[index] ?? "")).join("");
  // Replace the environment's name only where an environment is meant, because the name `swarm` is
  // also a docker subcommand and the name of an example.
  const environment = new RegExp(
    `(?<=npx lab \\w+ |npm start -- |dockernet-)${from.identity.stack}\\b`,
    "g",
  );
  return translate(joined, from, to).replace(environment, to.identity.stack);
}

/** Translates a command's output from the test environment back to the environment on the page. */
export function translateOutput(output: string, { from, to }: LessonTranslation): string {
  const named = output.replaceAll(objectName(to.identity, ""), objectName(from.identity, ""));
  const ported = to.published.reduce(
    (sum, port, index) => replace(sum, `${port}`, `${from.published[index]}`),
    named,
  );
  return replace(translate(ported, to, from), to.identity.stack, from.identity.stack);
}

/**
 * Replaces one environment's subnets, ports, interface names and settings file name with the other
 * environment's values.
 */
function translate(text: string, from: LessonEnvironment, to: LessonEnvironment): string {
  const others = wordsOf(to);
  return wordsOf(from).reduce((sum, word, index) => replace(sum, word, others[index] ?? ""), text);
}

export const prefixOf = (subnet: string): string => subnet.replace(/\d+\/\d+$/, "");

const wordsOf = ({ identity, docker0, lan }: LessonEnvironment): string[] => [
  lan,
  ...SHARES.map((lab) => prefixOf(defaultSubnet(identity, lab))),
  ...SHARES.map((lab) => String(defaultPort(identity, lab))),
  docker0,
  ...hostInterfaces(identity),
  `Pulumi.${identity.stack}.yaml`,
];

/**
 * Replaces `word` with `other` wherever `word` appears as a whole word. A `word` that ends in a dot
 * is an address prefix, so anything may follow.
 */
const replace = (text: string, word: string, other: string): string =>
  text.replace(
    new RegExp(
      `(?<![\\w.])${word.replaceAll(".", "\\.")}${word.endsWith(".") ? "" : "(?!\\w)"}`,
      "g",
    ),
    other,
  );

/**
 * Patterns for output that changes from run to run, each with a placeholder. The placeholder `true`
 * gives each distinct value a number (#1, #2, ...), so that the comparison still notices which
 * values are equal.
 */
const PASSING: readonly (readonly [pattern: RegExp, stand: string | true])[] = [
  [/\b[0-9a-f]{64}\b|\b[0-9a-f]{12}\b/g, "ID"],
  [/\b(?:[0-9a-f]{2}:){5}[0-9a-f]{2}\b/g, "MAC"],
  [/(?<=\bnet:\[)\d+(?=\])/g, true],
  [/\bveth[0-9a-f]{7}\b/g, true],
  [/^\d+(?=: )|(?<=@if)\d+/g, true],
  [/(?<=--target )\d+/g, "PID"],
  // The kernel picks a client's source port at random.
  [/(?<=\d:)\d{5}(?= > )/g, "PORT"],
  // A link-netnsid depends on how many namespaces the host has seen before.
  [/(?<=link-netnsid )\d+/g, "N"],
  [/(?<=seen )\d+(?= times)|(?<=numbers from )\d+|(?<=numbers from \d+ to )\d+|^[1-9]\d*$/g, true],
  // A container that is reconnected to a network gets eth1, and then eth2.
  [/\beth\d\b/g, "ethN"],
  [/\b\d{4}-\d\d-\d\dT\d\d-\d\d-\d\dZ/g, "TIME"],
  [/(?<=time=)[\d.]+ ms|(?<=, time )\d+ms|(?<=rtt .* = )[\d./]+ ms|(?<=after )\d+ ms/g, "TIME"],
  [/(?<=\s)\S+(?:, \S+)+ and \d+ more$/g, "INTERFACES"],
  // The engine chooses container addresses. Addresses that end in .0 or .1 belong to subnets and
  // bridges, and are compared exactly.
  [/(?<=\b(?:10\.\d+\.\d+|172\.17\.0)\.)(?![01]\b)\d+/g, "N"],
  [/[ \t]+/g, " "],
  // In /etc/hosts, --link adds the container's engine name after the alias. Both names can be equal
  // after translation, so collapse the repetition.
  [/(?<= )(\S+)(?: \1)+$/g, "$1"],
];

/**
 * Compares a lesson's page with the page as regenerated from real output, ignoring values that
 * change from run to run. Returns both versions of the first differing line, or undefined if the
 * pages match.
 */
export function difference(page: string, now: string): string | undefined {
  const written = page.split("\n");
  const found = now.split("\n");
  const a = comparable(written);
  const b = comparable(found);
  const index = Array.from({ length: Math.max(a.length, b.length) }, (_, i) => i).find(
    (i) => a[i] !== b[i],
  );
  return index === undefined
    ? undefined
    : `on the page: ${written[index] ?? "nothing"}\nnow:         ${found[index] ?? "nothing"}`;
}

function comparable(lines: readonly string[]): string[] {
  const known = PASSING.map(() => new Map<string, string>());
  return lines.map((line) =>
    PASSING.reduce((sum, [pattern, stand], index) => {
      if (stand !== true) return sum.replace(pattern, stand);
      return sum.replace(pattern, (found) => {
        const seen = known[index] as Map<string, string>;
        if (!seen.has(found)) seen.set(found, `#${seen.size + 1}`);
        return seen.get(found) ?? "";
      });
    }, line),
  );
}
