import type { Outcome } from "../../../container/declare/release.ts";
import type { PlannedService } from "../../plan/types.ts";
import type { Outcomes } from "../../release/outcomes.ts";
import { peersOf } from "../pathTests.ts";
import { explainCommandFrom, type Surroundings } from "../surroundings.ts";

// A status such as 502 names no cause, but the services have usually logged the cause.

const MOST_OUTPUTS = 3;
/** The check has repeated its request, so more lines would only repeat the error. */
const MOST_LINES = 4;

interface FailedRequest {
  readonly service: PlannedService;
  readonly replica: Outcome;
  readonly port: number;
  /** The time of the first request, in milliseconds since the epoch. */
  readonly began: number;
}

interface Witness {
  readonly service: string;
  readonly container: string;
  readonly addresses: readonly string[];
  readonly output: string;
}

export interface Clues {
  /** What the services have printed, and the command that follows the packets. */
  readonly evidence: readonly string[];
  /** Does not apply if the path between the hosts is at fault. */
  readonly advice: readonly string[];
}

export async function pageClues(
  surroundings: Surroundings,
  outcomes: Outcomes,
  { service, replica, port, began }: FailedRequest,
): Promise<Clues> {
  const server = await witnessOf(service.name, replica, began);
  const peers: Witness[] = [];
  for (const { name, life } of peersOf(surroundings.connected.plan, service.name)) {
    if (life.kind === "job") continue;
    const replicas = outcomes.get(name) ?? [];
    peers.push(...(await Promise.all(replicas.map((each) => witnessOf(name, each, began)))));
  }
  const talkative = [server, ...peers].filter(({ output }) => output !== "");
  const onePerService = [...new Map(talkative.map((each) => [each.service, each])).values()];
  const lines = onePerService
    .slice(0, MOST_OUTPUTS)
    .map(
      ({ container, output }) =>
        `Output of ${container}:\n${output.split("\n").slice(-MOST_LINES).join("\n")}`,
    );

  const explain = await explainCommandFrom(surroundings, service.site.host);
  const backEnd = backEndIn(server.output, peers);
  const command = backEnd
    ? explain(server.container, backEnd)
    : explain("host", `${server.container}:${port}`);
  const advice = backEnd ? [`Likely cause: ${service.name} gets no page from ${backEnd}`] : [];
  advice.push("Fix: correct or revert the change, and run pulumi up");
  return { evidence: [...lines, `Explain: ${command}`], advice };
}

/** The clues are optional, so an engine's error must not replace the failure of the page. */
async function witnessOf(
  service: string,
  { engine, id = "", outputSince }: Outcome,
  began: number,
): Promise<Witness> {
  const found = await engine?.inspect(id).catch(() => undefined);
  return {
    service,
    container: found?.Name.slice(1) ?? service,
    addresses: Object.values(found?.NetworkSettings.Networks ?? {}).map(
      ({ IPAddress }) => IPAddress,
    ),
    output: await outputSince(began).catch(() => ""),
  };
}

/** Finds the last `ADDRESS:PORT` or `SERVICE:PORT` of a peer in a proxy's log, as `SERVICE:PORT`. */
export function backEndIn(
  output: string,
  peers: readonly Pick<Witness, "service" | "addresses">[],
): string | undefined {
  const mentions = [...output.matchAll(/(?<![\w.-])([\w.-]+):(\d{1,5})\b/g)].flatMap(
    ([, name = "", port]) => {
      const peer = peers.find(
        ({ service, addresses }) => service === name || addresses.includes(name),
      );
      return peer ? `${peer.service}:${port}` : [];
    },
  );
  return mentions.at(-1);
}
