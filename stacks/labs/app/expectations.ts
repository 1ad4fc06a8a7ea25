import { distance } from "fastest-levenshtein";
import * as z from "zod";
import type { ComposeModel } from "../../../components/compose/model.ts";
import {
  isJob,
  networkOwnerOf,
  replicasOf,
  runningServices,
} from "../../../components/compose/services.ts";
import { isAddress } from "../../../components/lib/cidr.ts";
import { text } from "../../settings/fields.ts";
import { expected } from "../../settings/words.ts";

// Parses and validates the setting `app.expect`, which lists the ports that each service must be
// able to reach, or must be blocked from.

/**
 * The maximum number of checks that `app.expect` may produce. The number is limited because each
 * check starts two temporary containers.
 */
const MOST_CHECKS = 200;

const A_TARGET = expected("a service or an address with its port, such as db:5432");
const target = z
  .string(A_TARGET)
  .regex(/^\w[\w.-]*:\d{1,5}$/, { ...A_TARGET, abort: true })
  .refine(
    (value) => portOf(value) >= 1 && portOf(value) <= 65_535,
    expected("a port from 1 to 65535"),
  )
  .optional();

const portOf = (value: string): number => Number(value.split(":")[1]);

export const expectSetting = z
  .array(
    z
      .strictObject({
        from: text("the name of a service").describe("The service that connects"),
        reaches: target.describe(
          "Target that the service must reach: `SERVICE:PORT`, " +
            "or an address or DNS name with a port",
        ),
        blocked: target.describe(
          "Target that the service must not reach: `SERVICE:PORT`, or an address with a port",
        ),
      })
      .refine(({ reaches, blocked }) => (reaches === undefined) !== (blocked === undefined), {
        error: "expected either reaches or blocked",
      }),
    expected('a list such as [{from: web, reaches: "db:5432"}]'),
  )
  .default([])
  .describe("Which service must reach which TCP port, and which must not");

type ExpectSetting = z.output<typeof expectSetting>;

export interface Expectation {
  readonly from: string;
  /**
   * The key that the `app.expect` entry uses: `reaches` if the connection must succeed, or
   * `blocked` if the connection must fail.
   */
  readonly verb: "reaches" | "blocked";
  /** The connection's target: a service name, an IPv4 address or a DNS name. */
  readonly to: string;
  readonly port: number;
}

export const expectationsIn = (setting: ExpectSetting): Expectation[] =>
  setting.map(({ from, reaches, blocked = "" }) => {
    const value = reaches ?? blocked;
    const [to = ""] = value.split(":");
    return { from, verb: reaches === undefined ? "blocked" : "reaches", to, port: portOf(value) };
  });

export const isService = ({ services }: ComposeModel, name: string): boolean =>
  Object.hasOwn(services, name);

/**
 * Returns an error message for each entry of `app.expect` that cannot be checked. Each message
 * starts with the key of the offending setting.
 */
export function expectationProblems(model: ComposeModel, setting: ExpectSetting): string[] {
  const expectations = expectationsIn(setting);
  const problems: string[] = [];
  for (const [index, expectation] of expectations.entries()) {
    const key = `expect[${index}]`;
    const fromProblem = serviceProblem(model, expectation.from);
    if (fromProblem) problems.push(`${key}.from: ${fromProblem}`);
    const toProblem = targetProblem(model, expectation);
    if (toProblem) problems.push(`${key}.${expectation.verb}: ${toProblem}`);
    const first = expectations.findIndex(
      ({ from, to, port }) =>
        from === expectation.from && to === expectation.to && port === expectation.port,
    );
    if (first < index)
      problems.push(
        `${key}: has the same sender and target as expect[${first}]. Remove one of the two`,
      );
  }

  const replicaCount = (name: string) => replicasOf(model.services[name] ?? {});
  const checks = expectations.reduce(
    (sum, { from, to }) => sum + replicaCount(from) * replicaCount(to),
    0,
  );
  if (checks > MOST_CHECKS) {
    problems.push(
      `expect: makes ${checks} checks, one for each pair of containers; at most ${MOST_CHECKS} are allowed`,
    );
  }
  return problems;
}

function serviceProblem(model: ComposeModel, name: string): string | undefined {
  if (!isService(model, name)) {
    const running = runningServices(model).map(([each]) => each);
    const [nearest] = running.sort((a, b) => typingDistance(name, a) - typingDistance(name, b));
    const hint = nearest === undefined ? "" : `. Did you mean ${nearest}?`;
    return `the project has no service ${name} in its active profiles${hint}`;
  }
  if (replicasOf(model.services[name] ?? {}) === 0)
    return `${name} has no replica, so there is no container to probe`;
  if (isJob(model, name)) return `${name} is a job, so its container exits before the checks run`;
  return undefined;
}

/**
 * Returns how different a typed name is from a service name, for "Did you mean" hints. Edit
 * distance counts two swapped letters as two edits, so the distance between the sorted letters is
 * added, which keeps `wbe` closer to `web` than to `db`.
 */
function typingDistance(typed: string, name: string): number {
  const sorted = (word: string) => [...word].sort().join("");
  return distance(typed, name) + distance(sorted(typed), sorted(name));
}

function targetProblem(model: ComposeModel, { verb, to }: Expectation): string | undefined {
  // Treat an `app.expect` target without a dot as the name of a Compose service, so that a
  // misspelled service is reported as an error and never probed as an external host.
  if (!isService(model, to) && to.includes(".")) {
    if (isAddress(to)) return undefined;
    if (/^[\d.]+$/.test(to)) return `${to} is not a valid IPv4 address`;
    if (verb !== "blocked") return undefined;
    return (
      "expected an address, because a failed DNS lookup does not prove that traffic is blocked. " +
      `Give the address of ${to}`
    );
  }
  const problem = serviceProblem(model, to);
  if (problem) return problem;
  const mode = model.services[networkOwnerOf(model, to)]?.network_mode;
  if (mode === undefined || mode === "bridge") return undefined;
  return (
    `${to} has network_mode ${mode}, so its container has no separate address. ` +
    `Give the address at which ${to} listens`
  );
}
