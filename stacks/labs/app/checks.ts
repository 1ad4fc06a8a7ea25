import {
  type ComposeModel,
  type Expectation,
  type ExpectedPage,
  isService,
} from "../../../components/compose/index.ts";
import { patternOf } from "../../../components/reachability/index.ts";
import { fromHost, type ProbedContainer } from "../../checks/fields.ts";
import type { LabCheck } from "../../checks/schema.ts";
import { reachableAddress } from "../../values/publishing.ts";
import type { AppContainer } from "./topology.ts";

/**
 * Returns the checks that a container is ready and that each of its published TCP ports responds.
 */
export function checksOfContainer({ name, on, ports, isOneOff }: AppContainer): LabCheck[] {
  const place = { container: name, ...(on !== undefined && { on }) };
  const tcpPorts = new Map(
    ports.filter(({ protocol }) => protocol === "tcp").map((port) => [port.containerPort, port]),
  );
  const portChecks = [...tcpPorts.values()].map(
    ({ address, hostPort, containerPort }): LabCheck => ({
      id: `12.2-port-${name}-${containerPort}`,
      title: `port ${containerPort} of ${name} answers where it is published`,
      kind: "answers",
      ...place,
      port: containerPort,
      ...(hostPort > 0 && { outside: { address: reachableAddress(address), port: hostPort } }),
    }),
  );
  return [
    { id: `12.1-ready-${name}`, title: `${name} is ready`, kind: "ready", ...place, isOneOff },
    ...portChecks,
  ];
}

/**
 * Returns the checks for one entry of `app.expect`: one check for each pair of a container of the
 * sending service and a container of the target service.
 */
export function checksOfExpectation(
  { from, verb, to, port }: Expectation,
  model: ComposeModel,
  containers: readonly AppContainer[],
): LabCheck[] {
  const containersOf = (service: string) =>
    containers.filter(({ serviceName }) => serviceName === service);
  const common = (sender: AppContainer, target: string) =>
    ({
      id: `${verb === "reaches" ? "12.3" : "12.4"}-${verb}-${sender.name}-${target}-${port}`,
      title: `${sender.name} ${verb === "reaches" ? "reaches" : "does not reach"} ${target}:${port}`,
      kind: "reach",
      from: probed(sender),
      port,
      expect: verb === "reaches" ? "open" : "blocked",
    }) as const;

  if (!isService(model, to))
    return containersOf(from).map((sender) => ({ ...common(sender, to), to: { address: to } }));
  return containersOf(from).flatMap((sender) =>
    containersOf(to).map(
      (target): LabCheck => ({ ...common(sender, target.name), to: probed(target), name: to }),
    ),
  );
}

/** Returns a check for each replica of each page's service. The service's host sends the request. */
export const checksOfPages = (
  pages: readonly ExpectedPage[],
  containers: readonly AppContainer[],
): LabCheck[] =>
  containers.flatMap(({ name, serviceName, on }) =>
    pages
      .filter(({ service }) => service === serviceName)
      .map(
        ({ port, path, status, text }, index): LabCheck => ({
          id: `12.5-http-${name}-page${index + 1}`,
          title: `${name}:${port}${path} answers with ${status}`,
          kind: "http",
          from: fromHost(on),
          to: { container: name, ...(on !== undefined && { on }) },
          port,
          isPublished: true,
          path,
          status,
          expect: patternOf(text),
        }),
      ),
  );

const probed = ({ name, on, joins }: AppContainer): ProbedContainer => ({
  container: name,
  ...(on !== undefined && { on }),
  ...(joins !== undefined && { owner: { container: joins } }),
});
