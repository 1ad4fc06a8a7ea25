import {
  COMPOSE_SERVICE,
  hostOf,
  parseNodeId,
  skipped,
} from "../../../components/internal/index.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { bypassingRules } from "../../network/diagnosis/causes/rules.ts";
import { diagnoseContainerName, reachObject } from "../../network/diagnosis/questions.ts";
import { mergeDiagnoses } from "../../network/diagnosis/reach.ts";
import { proxyNote } from "../../network/diagnosis/throughProxy.ts";
import { pathEndpointOf } from "../../network/trace/ends.ts";
import type { EnvironmentContext } from "../../verify/findings/context.ts";
import { environmentNamespaceGraph, inventoryOf } from "../../verify/findings/inventory.ts";
import { objectFaults } from "../../verify/findings/object.ts";
import { mergeWithProbeFindings } from "../../verify/findings/traffic.ts";
import { explainDiagnosis } from "./diagnosis.ts";
import type { Explanation } from "./format.ts";
import { servedPort } from "./probe.ts";

/**
 * Follows packets between two objects of an environment, given by their topology node ids. Without
 * `port`, probes the port that the destination serves.
 */
export async function explainPath(
  context: EnvironmentContext,
  start: string,
  end: string,
  port?: number,
): Promise<Explanation> {
  const graph = environmentNamespaceGraph(context);
  const nodeOf = (id: string) => context.outputs.topology.nodes.find((node) => node.id === id);
  const faultsOfEnds = [start, end].map((id) => {
    const keeper = nodeOf(id)?.facts.keeper;
    return objectFaults(context, {
      ...parseNodeId(id),
      on: hostOf(id),
      ...(keeper && { kind: "container", name: keeper }),
    });
  });
  const probe = async () => {
    const [from, to] = await Promise.all([
      pathEndpointOf(graph, start),
      pathEndpointOf(graph, end),
    ]);
    const service =
      port === undefined ? { port: servedPort(context, end), answersPing: true } : { port };
    const found = mergeDiagnoses(
      ...(await Promise.all([
        reachObject(graph, from, to, service),
        diagnoseContainerName(graph, from, to),
      ])),
      to.container
        ? proxyNote(from, to.container.labels[COMPOSE_SERVICE] ?? to.container.name)
        : {},
    );
    return mergeDiagnoses(found, {
      faults: (await Promise.all(found.paths.map((path) => bypassingRules(graph, path)))).flat(),
    });
  };
  const declared = Promise.all(faultsOfEnds).then((all) => all.flat());
  const [own, found] = await Promise.all([
    declared,
    probe().catch(async (error) => {
      if (!(error instanceof ProbeError)) throw error;
      return mergeDiagnoses(
        (await declared).length > 0
          ? { rows: [["not probed", error.message]] }
          : { faults: [skipped("unseen", error.message)] },
      );
    }),
  ]);
  const [from = "", to = ""] = [start, end].map((id) => parseNodeId(id).name || context.here.name);
  return explainDiagnosis(inventoryOf(context), from, to, {
    ...found,
    faults: mergeWithProbeFindings(own, found.faults),
  });
}
