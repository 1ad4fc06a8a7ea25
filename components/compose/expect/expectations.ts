import { distance } from "fastest-levenshtein";
import { isAddress } from "../../lib/cidr.ts";
import {
  isJob,
  networkOwnerOf,
  publishedPortsOf,
  replicasOf,
  runningServices,
} from "../model/services.ts";
import type { ComposeModel } from "../model/types.ts";
import { type ExpectSetting, portOf } from "./schema.ts";

// Parses and validates the setting `app.expect`, which lists the ports that each service must be
// able to reach, or must be blocked from, and the pages that must answer.

/**
 * The maximum number of checks that `app.expect` may produce. The number is limited because each
 * check starts two temporary containers.
 */
const MOST_CHECKS = 200;

export interface Expectation {
  /** The entry's place in the settings, such as `expect[0]`. */
  readonly key: string;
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
  setting.flatMap(({ from, reaches, blocked = "" }, index) => {
    if (from === undefined) return [];
    const value = reaches ?? blocked;
    const [to = ""] = value.split(":");
    const verb = reaches === undefined ? "blocked" : "reaches";
    return { key: `expect[${index}]`, from, verb, to, port: portOf(value) };
  });

export interface ExpectedPage {
  readonly key: string;
  readonly service: string;
  readonly port: number;
  readonly path: string;
  readonly status: number;
  readonly text: string;
}

export const expectedPagesIn = (setting: ExpectSetting): ExpectedPage[] =>
  setting.flatMap(({ http, path = "/", status = 200, text = "" }, index) => {
    if (http === undefined) return [];
    const [service = ""] = http.split(":");
    return { key: `expect[${index}]`, service, port: portOf(http), path, status, text };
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
