import { GWBRIDGE } from "../../../components/lib/util/dockerNames.ts";
import { type Container, hasCompleted } from "../../hosts/containers.ts";
import { type Finding, onHost, problem, warning } from "../../hosts/finding.ts";
import { observe } from "../../hosts/observe.ts";
import { operands, sh } from "../../hosts/shell.ts";
import { cableFaults } from "../../network/faults/cable.ts";
import { pausedFaults, stoppedFault } from "../../network/faults/containerState.ts";
import { type EnvironmentContext, type EnvironmentHost, upAgain } from "./context.ts";
import { type ExpectedContainer, expectedOf } from "./expected.ts";
import { foreignObject } from "./foreign.ts";
import { hostsFileFaults } from "./hostsFile.ts";
import { isTask } from "./swarm.ts";
import { judged } from "./unseen.ts";

/** What is wrong with a container of an environment, the likeliest cause first. */
export const containerFaults = (
  context: EnvironmentContext,
  host: EnvironmentHost,
  name: string,
): Promise<Finding[]> => judged(host, faultsOf(context, host, name));

async function faultsOf(
  context: EnvironmentContext,
  host: EnvironmentHost,
  name: string,
): Promise<Finding[]> {
  const expected = expectedOf(context.outputs.topology, name, host.on);
  const container = (await observe(host.session).containers()).get(name);
  // The managers know why: they start another container for a task, and never the same one again.
  const isLostTask = !container?.running && isTask(context, name);
  if (!container || isLostTask) {
    return isLostTask
      ? [warning("task-missing", `no task of the service ${name} runs on ${host.name}`)]
      : [
          problem(
            "container-missing",
            `there is no container ${name} on ${host.name}`,
            upAgain(context),
          ),
        ];
  }
  const own = expected ? ownerFaults(context, container) : [];
  if (expected?.isOneOff && hasCompleted(container)) return onHost(host.on, own);
  if (!container.running) return onHost(host.on, [...own, stoppedFault(container)]);
  return onHost(host.on, [
    ...own,
    ...pausedFaults(container),
    ...(expected
      ? [...networkFaults(context, container, expected), ...publishFaults(container, expected)]
      : []),
    ...(await judged(host, cableFaults(host, container, expected))),
    ...(await judged(host, hostsFileFaults(host, container, expected?.links ?? []))),
    ...nameFaults(context, container),
    ...environmentFaults(context, container),
    ...healthFaults(container),
  ]);
}

const ownerFaults = (context: EnvironmentContext, container: Container): Finding[] =>
  foreignObject(context.environment, "container", container).map((each) => ({
    ...each,
    fix: [each.fix, upAgain(context)].join(" && "),
    isPlaced: true,
  }));

/** The engine does not list the gateway bridge among an overlay container's networks. */
const wantedNetworks = ({ networks }: Pick<ExpectedContainer, "networks">): string[] =>
  networks.filter((network) => network !== GWBRIDGE);

/** The networks on which a container should be and is not. */
const missingNetworks = (
  { addresses }: Pick<Container, "addresses">,
  expected: Pick<ExpectedContainer, "networks">,
): string[] => wantedNetworks(expected).filter((network) => !(network in addresses));

/** The same by its name; none unless it runs. */
export async function lostNetworks(
  { outputs }: EnvironmentContext,
  host: EnvironmentHost,
  name: string,
): Promise<string[]> {
  const expected = expectedOf(outputs.topology, name, host.on);
  const container = (await observe(host.session).containers()).get(name);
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
    const what = `the container ${name} runs with the host's network, but the state says ${missing.join(", ")}`;
    return [problem("container-network", what, upAgain(context))];
  }
  if (missing.length > 0) {
    const is = extra.length > 0 ? `is on the network ${extra.join(", ")}` : "is on no network";
    const what = `the container ${name} ${is}, but the state says ${missing.join(", ")}`;
    return [problem("container-network", what, upAgain(context))];
  }
  return extra.map((network) => {
    const what = `the container ${name} is also on the network ${network}, but the state says only ${wanted.join(", ")}: it has an extra interface, and the name server of a user-defined network`;
    return problem(
      "container-network",
      what,
      sh`docker network disconnect ${operands(network, name)}`,
    );
  });
}

function publishFaults({ name, published }: Container, expected: ExpectedContainer): Finding[] {
  const lab = expected.published.length === 0 ? "none" : expected.published.join(", ");
  const isChosenByEngine = (port: string) =>
    expected.anyPorts.some((inside) => port.endsWith(`->${inside}`));
  const extra = published.filter(
    (each) => !expected.published.includes(each) && !isChosenByEngine(each),
  );
  const missing = expected.published.filter((each) => !published.includes(each));
  return [
    ...extra.map((each) =>
      problem("port-extra", `${each} is published for ${name}, but the lab publishes ${lab}`),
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
  { name, addresses, details }: Container,
): Finding[] {
  const known = [name, ...Object.values(details.aliases).flat()];
  const asked = outputs.checks.flatMap((check) => {
    if (check.kind !== "dns" || check.expect === "unknown" || check.expect.container !== name)
      return [];
    const linked = expectedOf(
      outputs.topology,
      check.from.container,
      check.from.on,
    )?.links.includes(check.name);
    return linked || known.includes(check.name) ? [] : [check.name];
  });
  const [network = ""] = Object.keys(addresses);
  return [...new Set(asked)].map((wanted) => {
    const what = `no name server knows the container ${name} by the name ${wanted}: on the network ${network} its names are ${known.join(", ")}`;
    const again = sh`docker network connect --alias ${wanted} ${operands(network, name)}`;
    return problem(
      "container-name",
      what,
      sh`docker network disconnect ${operands(network, name)} && ${again}`,
    );
  });
}

function environmentFaults(context: EnvironmentContext, { name, details }: Container): Finding[] {
  return context.outputs.checks.flatMap((check) => {
    if (check.kind !== "environment" || check.container !== name) return [];
    const found = details.env.find((each) => each.startsWith(`${check.variable}=`));
    if (found === `${check.variable}=${check.expect}`) return [];
    const made = found ?? `no variable ${check.variable}`;
    const what = `the container ${name} was created with ${made}, but the lab has ${check.variable}=${check.expect}`;
    return [problem("container-environment", what, upAgain(context))];
  });
}

function healthFaults({ name, health, paused, details }: Container): Finding[] {
  // The engine calls every paused container unhealthy, which is not a second fault.
  if (paused) return [];
  if (health !== "unhealthy" && health !== "starting") return [];
  const said =
    details.health === ""
      ? "has printed nothing"
      : `last printed: ${details.health.split("\n").at(-1)}`;
  const what = `the container ${name} is ${health}: its health check ${said}`;
  return [warning("container-health", what, sh`docker logs ${name}`)];
}
