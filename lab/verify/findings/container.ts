import {
  type Finding,
  operands,
  problem,
  sh,
  warning,
  withHostInFixes,
} from "../../../components/internal/index.ts";
import { type Container, hasCompleted } from "../../hosts/containers.ts";
import { cableFaults } from "../../network/faults/cable.ts";
import { pausedFaults, stoppedFaults } from "../../network/faults/containerState.ts";
import { type EnvironmentContext, type EnvironmentHost, upWithRefreshCommand } from "./context.ts";
import {
  type ExpectedContainer,
  expectedContainerOf,
  missingNetworks,
  wantedNetworks,
} from "./expected.ts";
import { foreignObject } from "./foreign.ts";
import { hostsFileFaults } from "./hostsFile.ts";
import { isTask } from "./swarm.ts";
import { findingsOrSkipped, skippingUnseen } from "./unseen.ts";

/** Returns the faults of an environment's container, with the likeliest cause first. */
export const containerFaults = skippingUnseen(async (context, host, name) => {
  const expected = expectedContainerOf(context.outputs.topology, name, host.on);
  const container = (await host.session.containers()).get(name);
  // A swarm never restarts a task's container, but starts a new container. So only warn about a
  // stopped or missing task; the swarm's managers report the cause.
  const isLostTask = !container?.running && isTask(context, name);
  if (isLostTask) {
    return [warning("task-missing", `no task of the service ${name} runs on ${host.name}`)];
  }
  if (!container) {
    const what = `there is no container ${name} on ${host.name}`;
    return [problem("container-missing", what, upWithRefreshCommand(context))];
  }
  const ownership = expected ? ownerFaults(context, container) : [];
  if (expected?.isOneOff && hasCompleted(container)) return withHostInFixes(host.on, ownership);
  if (!container.running)
    return withHostInFixes(host.on, [
      ...ownership,
      ...(await stoppedFaults(context, host, container)),
    ]);

  const faults = [...ownership, ...pausedFaults(container)];
  if (expected) {
    faults.push(...networkFaults(context, container, expected));
    faults.push(...publishFaults(container, expected));
  }
  return withHostInFixes(host.on, [
    ...faults,
    ...(await findingsOrSkipped(host, cableFaults(host, container, expected))),
    ...(await findingsOrSkipped(host, hostsFileFaults(host, container, expected?.links ?? []))),
    ...nameFaults(context, host, container),
    ...environmentFaults(context, host, container),
    ...healthFaults(container),
  ]);
});

const ownerFaults = (context: EnvironmentContext, container: Container): Finding[] =>
  foreignObject(context.environment, "container", container).map((each) => ({
    ...each,
    fix: [each.fix, upWithRefreshCommand(context)].join(" && "),
    isPlaced: true,
  }));

/**
 * Looks up a container by name, and returns the networks that the container should be connected to
 * but is not. Returns an empty list if the container is not running.
 */
export async function lostNetworks(
  { outputs }: EnvironmentContext,
  host: EnvironmentHost,
  name: string,
): Promise<string[]> {
  const expected = expectedContainerOf(outputs.topology, name, host.on);
  const container = (await host.session.containers()).get(name);
  return container?.running && expected ? missingNetworks(container, expected) : [];
}

function networkFaults(
  context: EnvironmentContext,
  container: Container,
  expected: ExpectedContainer,
): Finding[] {
  const { name, addresses, details } = container;
  const wanted = wantedNetworks(expected);
  const found = Object.keys(addresses);
  const missing = missingNetworks(container, expected);
  const extra = found.filter((network) => !wanted.includes(network));
  if (details.networkMode === "host" && missing.length > 0) {
    const what =
      `the container ${name} runs with the host's network, ` +
      `but the state says ${missing.join(", ")}`;
    return [problem("container-network", what, upWithRefreshCommand(context))];
  }
  if (missing.length > 0) {
    const actual = extra.length > 0 ? `is on the network ${extra.join(", ")}` : "is on no network";
    const what = `the container ${name} ${actual}, but the state says ${missing.join(", ")}`;
    return [problem("container-network", what, upWithRefreshCommand(context))];
  }
  return extra.map((network) => {
    const what =
      `the container ${name} is also on the network ${network}, ` +
      `but the state says only ${wanted.join(", ")}: the container has an extra interface, ` +
      "and uses the name server of a user-defined network";
    return problem(
      "container-network",
      what,
      sh`docker network disconnect ${operands(network, name)}`,
    );
  });
}

function publishFaults({ name, published }: Container, expected: ExpectedContainer): Finding[] {
  const declared = expected.published.length === 0 ? "none" : expected.published.join(", ");
  const isChosenByEngine = (port: string) =>
    expected.anyPorts.some((inside) => port.endsWith(`->${inside}`));
  const extra = published.filter(
    (each) => !expected.published.includes(each) && !isChosenByEngine(each),
  );
  const missing = expected.published.filter((each) => !published.includes(each));
  return [
    ...extra.map((each) =>
      problem("port-extra", `${each} is published for ${name}, but the lab publishes ${declared}`),
    ),
    ...missing.map((each) =>
      problem(
        "port-missing",
        `${each} is not published for ${name}, so no host port forwards to it`,
      ),
    ),
  ];
}

/** Reports names that a DNS check expects and the container lacks. */
function nameFaults(
  { outputs }: EnvironmentContext,
  host: EnvironmentHost,
  { name, addresses, details }: Container,
): Finding[] {
  const known = [name, ...Object.values(details.aliases).flat()];
  const missingNames = outputs.checks.flatMap((check) => {
    if (check.kind !== "dns" || check.expect === "unknown") return [];
    if (check.expect.container !== name || check.expect.on !== host.on) return [];
    const client = expectedContainerOf(outputs.topology, check.from.container, check.from.on);
    const isLinkAlias = client?.links.includes(check.name);
    return isLinkAlias || known.includes(check.name) ? [] : [check.name];
  });
  const [network = ""] = Object.keys(addresses);
  return [...new Set(missingNames)].map((wanted) => {
    const what =
      `no name server knows the container ${name} by the name ${wanted}: ` +
      `on the network ${network} its names are ${known.join(", ")}`;
    const reconnect = sh`docker network connect --alias ${wanted} ${operands(network, name)}`;
    return problem(
      "container-name",
      what,
      sh`docker network disconnect ${operands(network, name)} && ${reconnect}`,
    );
  });
}

function environmentFaults(
  context: EnvironmentContext,
  host: EnvironmentHost,
  { name, details }: Container,
): Finding[] {
  return context.outputs.checks.flatMap((check) => {
    if (check.kind !== "environment" || check.container !== name || check.on !== host.on) return [];
    const found = details.env.find((each) => each.startsWith(`${check.variable}=`));
    if (found === `${check.variable}=${check.expect}`) return [];
    const actual = found ?? `no variable ${check.variable}`;
    const what =
      `the container ${name} was created with ${actual}, ` +
      `but the lab has ${check.variable}=${check.expect}`;
    return [problem("container-environment", what, upWithRefreshCommand(context))];
  });
}

function healthFaults({ name, health, paused, details }: Container): Finding[] {
  // Docker reports every paused container as unhealthy, so do not report that as a second fault.
  if (paused) return [];
  if (health !== "unhealthy" && health !== "starting") return [];
  const lastOutput =
    details.health === ""
      ? "has printed nothing"
      : `last printed: ${details.health.split("\n").at(-1)}`;
  const what = `the container ${name} is ${health}: its health check ${lastOutput}`;
  return [warning("container-health", what, sh`docker logs ${name}`)];
}
