import type { Engine } from "../../../host/engine/engine.ts";
import { assignments, readScriptWithoutComments } from "../../../internal/shell/scriptText.ts";
import { connectCommand, inNetworkOf, type ProbeImage } from "../../../reachability/connect.ts";
import type { HostPair } from "../pathTests.ts";
import { hereDocument, preambleFor, shellCodeOf, shellLine, temporaryName } from "../scripts.ts";

const STATION = readScriptWithoutComments(new URL("station.sh", import.meta.url));
const STATIONS = readScriptWithoutComments(new URL("stations.sh", import.meta.url));

/** The station of a killed update ends by itself, and so does not keep the overlay from being removed. */
const LIFE_SEC_PER_HOST = 90;
const DISCARD_PORT = 9;

/** Returns the script that sends packets through an overlay between each pair of the engines. */
export function overlayScript(
  engines: readonly Engine[],
  networkId: string,
  image: ProbeImage,
): string[] {
  const slowness = Math.max(...engines.map(({ shell }) => shell.slowness ?? 1));
  const sleep = ["sleep", String(Math.ceil(LIFE_SEC_PER_HOST * engines.length * slowness))];
  const functions = engines.flatMap((engine, index) => {
    const name = `${temporaryName(networkId)}-${index}`;
    // ping needs a raw socket.
    const options = ["--detach", `--name=${name}`, "--cap-add=NET_RAW"];
    const [, ...run] = inNetworkOf(networkId, image, sleep, options);
    const connect = ["exec", name, ...connectCommand("station", [])];
    const script = [
      ...preambleFor(engine, image),
      assignments({ CONTAINER: name, ENGINE_SEC: "30", NETWORK: networkId }),
      STATION,
      `run_station() { engine ${shellLine(run)}; }`,
      `connect() { engine ${shellLine(connect)} "$1" ${DISCARD_PORT}; }`,
    ];
    return [
      `script_${index}() {\ncat ${hereDocument(script)}\n}`,
      `host_${index}() { ${shellCodeOf(engine)}; }`,
    ];
  });
  return [...functions, STATIONS, `prove ${[...engines.keys()].join(" ")} </dev/null`];
}

const FATES = ["carried", "lost", "large lost", "large untested"] as const;

export interface PairResult {
  readonly pair: HostPair;
  /** Undefined if the probe could not run. */
  readonly fate: (typeof FATES)[number] | undefined;
}

export const pairsOf = (hosts: readonly string[]): HostPair[] =>
  hosts.flatMap((later, index) =>
    hosts.slice(0, index).map((earlier) => [earlier, later] as const),
  );

/** Reads the output of {@link overlayScript}. `hosts` are in the order of the engines. */
export const pairResultsIn = (printed: string, hosts: readonly string[]): PairResult[] =>
  pairsOf(hosts).map((pair) => {
    const numbers = pair.map((host) => hosts.indexOf(host)).join("-");
    return {
      pair,
      fate: FATES.find((fate) => printed.includes(`<dockernet:overlay> ${numbers} ${fate}`)),
    };
  });
