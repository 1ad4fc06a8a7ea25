import type { Engine } from "../../../host/engine/engine.ts";
import { assignments, readScriptWithoutComments } from "../../../internal/shell/scriptText.ts";
import { inNetworkOf, lastErrorIn, type ProbeImage } from "../../../reachability/connect.ts";
import { hereDocument, preambleFor, shellCodeOf, shellLine } from "../scripts.ts";

const START = readScriptWithoutComments(new URL("start.sh", import.meta.url));
const TEMPORARY = readScriptWithoutComments(new URL("../temporary.sh", import.meta.url));

/** A build may keep the engine busy, and a slow start must not stop a release. */
const START_SEC = 120;
const REMOVAL_SEC = 30;

export interface TrialNetwork {
  readonly id: string;
  readonly isOverlay: boolean;
}

export interface StartTrial {
  readonly engine: Engine;
  readonly containerName: string;
  readonly image: ProbeImage;
  readonly networks: readonly TrialNetwork[];
  /** False if no successor depends on the engine's default log driver. */
  readonly usesDefaultLogs: boolean;
}

/** Returns the script that starts a container which only runs `true`, and removes the container. */
export function startScript(trial: StartTrial): string[] {
  const { engine, containerName, image, networks, usesDefaultLogs } = trial;
  const [firstNetwork = "none", ...otherNetworks] = networks.map(({ id }) => id);
  const overlays = networks.filter(({ isOverlay }) => isOverlay).map(({ id }) => id);
  // The engine's own removal would race with the removal of the image.
  const options = ["--rm=false", "--user=65534", `--name=${containerName}`];
  if (!usesDefaultLogs) options.push("--log-driver=none");
  const [, , ...createArguments] = inNetworkOf(firstNetwork, image, ["true"], options);
  const lines = [
    ...preambleFor(engine, image),
    assignments({
      CONTAINER: containerName,
      ENGINE_SEC: String(START_SEC),
      OTHER_NETWORKS: otherNetworks.join(" "),
      OVERLAYS: overlays.join(" "),
    }),
    START,
    `create_container() { engine create ${shellLine(createArguments)}; }`,
    "try_start",
  ];
  return [`${shellCodeOf(engine)} ${hereDocument(lines)}`];
}

/** Returns the script that removes what a killed trial has left. A host that is off is no error. */
export function cleanUpScript({ engine, containerName, image }: StartTrial): string {
  const lines = [
    ...preambleFor(engine, image),
    assignments({ CONTAINER: containerName, ENGINE_SEC: String(REMOVAL_SEC) }),
    TEMPORARY,
    "clean_up",
  ];
  return `${shellCodeOf(engine)} ${hereDocument(lines)}\nexit 0\n`;
}

/** Returns the error in the output of {@link startScript}, or undefined if the trial has passed. */
export const startErrorIn = (printed: string): string | undefined =>
  printed.includes("<dockernet:start> passed") ? undefined : lastErrorIn(printed);
