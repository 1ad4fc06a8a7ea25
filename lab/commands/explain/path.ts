import { hostOf, parseNodeId } from "../../../components/lib/util/nodeId.ts";
import { skipped } from "../../hosts/finding.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { bypassingRules } from "../../network/diagnosis/causes/rules.ts";
import { knowsObject, reachObject } from "../../network/diagnosis/questions.ts";
import { type Diagnosis, merged } from "../../network/diagnosis/reach.ts";
import { atlasOf } from "../../network/trace/atlas.ts";
import { endAt } from "../../network/trace/ends.ts";
import { describeHop } from "../../network/trace/objects.ts";
import { labelOf, type Path } from "../../network/trace/path.ts";
import type { Context } from "../../verify/findings/context.ts";
import { objectFaults } from "../../verify/findings/object.ts";
import { withObserved } from "../../verify/findings/traffic.ts";
import { labelled } from "../terminal/table.ts";
import { type Explanation, explanation, faultRows, picture } from "./format.ts";
import { servedPort, unseenRows } from "./probe.ts";

/** Follows packets between two objects of an environment, by their ids. Without a port, it probes the one that the second serves. */
export async function explainPath(context: Context, start: string, end: string, port?: number): Promise<Explanation> {
  const atlas = atlasOf(context);
  const nodeOf = (id: string) => context.outputs.topology.nodes.find((node) => node.id === id);
  const judged = [start, end].map((id) => {
    const keeper = nodeOf(id)?.facts.keeper;
    return objectFaults(context, {
      ...parseNodeId(id),
      on: hostOf(id),
      ...(keeper && { kind: "container", name: keeper }),
    });
  });
  const probe = async () => {
    const [from, to] = await Promise.all([endAt(atlas, start), endAt(atlas, end)]);
    const service = port === undefined ? { port: servedPort(context, end), answersPing: true } : { port };
    const found = merged(...(await Promise.all([reachObject(atlas, from, to, service), knowsObject(atlas, from, to)])));
    return merged(found, {
      faults: (await Promise.all(found.paths.map((path) => bypassingRules(atlas, path)))).flat(),
    });
  };
  const declared = Promise.all(judged).then((all) => all.flat());
  const [own, found] = await Promise.all([
    declared,
    probe().catch(async (error) => {
      if (!(error instanceof ProbeError)) throw error;
      return merged(
        (await declared).length > 0
          ? { rows: [["not probed", error.message]] }
          : { faults: [skipped("unseen", error.message)] },
      );
    }),
  ]);
  const [from = "", to = ""] = [start, end].map((id) => parseNodeId(id).name || context.here.name);
  return explainDiagnosis(context, from, to, { ...found, faults: withObserved(own, found.faults) });
}

export async function explainDiagnosis(
  context: Context,
  from: string,
  to: string,
  { paths, rows, faults, loss, untested: doubts }: Diagnosis,
): Promise<Explanation> {
  const hops = paths.flatMap((path, index) => [
    ...(index > 0
      ? [["docker-proxy", `accepts the connection, and opens one to ${path.flow.destination}:${path.flow.port}`]]
      : []),
    ...hopRows(path),
  ]);
  const beyond =
    paths[0]?.flow.protocol === "icmp" ? "any port (ask with :PORT)" : "what the server answers (TLS, login, HTTP)";
  const untested = faults.length === 0 ? [...doubts, beyond, "loss that is rare or comes later"] : undefined;
  const all = [
    ...rows,
    ...faultRows(faults),
    ...(untested ? [["not tested", untested.join("; ")]] : []),
    ...(await unseenRows(context)),
  ];
  const lost = loss && {
    last: loss.last && labelOf(loss.last),
    next: loss.next && labelOf(loss.next),
    reply: loss.isReply,
  };
  return { ...explanation(faults, `from ${from} to ${to}`, picture(hops), labelled(all)), lost, untested };
}

export const hopRows = ({ hops }: Path): string[][] => hops.map((hop) => [labelOf(hop), describeHop(hop)]);
