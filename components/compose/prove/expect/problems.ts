import { distance } from "fastest-levenshtein";
import * as z from "zod";
import { isAddress } from "../../../internal/util/cidr.ts";
import { mapValues } from "../../../internal/util/objects.ts";
import { valueProblem } from "../../../internal/util/words.ts";
import {
  isJob,
  networkOwnerOf,
  publishedPortsOf,
  replicasOf,
  runningServices,
} from "../../model/services.ts";
import type { ComposeModel } from "../../model/types.ts";
import {
  type Expectation,
  type ExpectedPage,
  type ExpectSetting,
  expectationsIn,
  expectedPagesIn,
  isService,
} from "./expectations.ts";
import { expectSetting } from "./schema.ts";

/**
 * The maximum number of checks that `expect` may produce. The number is limited because each
 * check starts two temporary containers.
 */
const MOST_CHECKS = 200;

/**
 * Returns the errors in the argument `expect`. A service may have no replica, because moving or
 * restoring data takes an update without the database.
 */
export function argumentProblems(model: ComposeModel, given: unknown): string[] {
  const { data, error } = expectSetting.safeParse(given, { error: typeProblem });
  if (error)
    return error.issues.map(
      ({ path, message }) => `${z.core.toDotPath(["expect", ...path])}: ${message}`,
    );
  const services = mapValues(model.services, (service) => ({
    ...service,
    scale: replicasOf(service) || 1,
  }));
  return expectationProblems({ ...model, services }, data);
}

const typeProblem = (issue: z.core.$ZodRawIssue): string =>
  issue.code === "unrecognized_keys" ? `unknown key ${issue.keys.join(", ")}` : valueProblem(issue);

/**
 * Returns an error message for each entry of `expect` that cannot be checked. Each message
 * starts with the key of the offending setting.
 */
export function expectationProblems(model: ComposeModel, setting: ExpectSetting): string[] {
  const expectations = expectationsIn(setting);
  const problems: string[] = [];
  for (const expectation of expectations) {
    const { key } = expectation;
    const fromProblem = serviceProblem(model, expectation.from);
    if (fromProblem) problems.push(`${key}.from: ${fromProblem}`);
    const toProblem = targetProblem(model, expectation);
    if (toProblem) problems.push(`${key}.${expectation.verb}: ${toProblem}`);
    const first = expectations.find(
      ({ from, to, port }) =>
        from === expectation.from && to === expectation.to && port === expectation.port,
    );
    if (first !== expectation)
      problems.push(
        `${key}: has the same sender and target as ${first?.key}. Remove one of the two`,
      );
  }
  for (const page of expectedPagesIn(setting)) {
    const problem = serviceProblem(model, page.service) ?? unpublishedProblem(model, page);
    if (problem) problems.push(`${page.key}.http: ${problem}`);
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

function unpublishedProblem(
  model: ComposeModel,
  { service, port }: ExpectedPage,
): string | undefined {
  const ports = publishedPortsOf(model.services[service] ?? {})
    .filter(({ protocol }) => protocol !== "udp")
    .map(({ target }) => target);
  if (ports.includes(port)) return undefined;
  if (ports.length === 0)
    return `${service} publishes no TCP port. Name the service in front of it`;
  return `${service} does not publish its port ${port}. Give the container's port, such as ${service}:${ports[0]}`;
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
  // Treat an `expect` target without a dot as the name of a Compose service, so that a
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
