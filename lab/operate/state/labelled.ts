import { errorTail, stackLabels } from "../../../components/internal/index.ts";
import { usesLocalEngine } from "../../../stacks/settings/hostNeeds.ts";
import { lacksEngine } from "../../hosts/engineInfo.ts";
import { LabError } from "../../hosts/errors.ts";
import { labelFilters } from "../../hosts/labels.ts";
import { engineAnswers } from "../../hosts/sessions.ts";
import { hostSessions } from "../../hosts/sshSessions.ts";
import { identityOf } from "../../verify/declared/ours.ts";
import { checkSettings } from "./checkSettings.ts";
import { type OwnHosts, ownHosts } from "./ownHosts.ts";
import { readSettingsFile } from "./settingsFile.ts";

const LISTS = [
  ["docker", "ps", "--all"],
  ["docker", "network", "ls"],
];
const TIMEOUT_MS = 30_000;

export interface Labelled {
  readonly ids: readonly string[];
  /**
   * The hosts that could not be inspected and may have more labelled objects, each with the reason.
   */
  readonly unseen: readonly string[];
}

/**
 * Returns the ids of the containers and networks that carry an environment's labels, on the
 * workstation's engine and on the user's hosts. Volumes are left out because they never conflict:
 * Docker reuses an existing volume of the same name, with its data.
 */
export async function labelledObjects(environment: string): Promise<Labelled> {
  const filters = labelFilters(stackLabels(identityOf(environment)));
  const { hosts, unseen } = hostsOf(environment);
  const silent = new Map<string, string>();
  const sessions = hostSessions(hosts);
  const names = Object.keys(hosts);
  const places =
    needsNoEngineHere(environment) && !(await engineAnswers()) ? names : [undefined, ...names];
  const listings = places.flatMap((host) =>
    LISTS.map((list) =>
      sessions(host)
        .run([...list, "--quiet", "--no-trunc", ...filters], TIMEOUT_MS)
        .catch(async (error) => {
          if (host !== undefined) {
            if (!(await lacksEngine(sessions(host))))
              silent.set(host, `${host}: ${errorTail(error, 1)}`);
            return "";
          }
          throw new LabError(
            `the Docker engine did not list the objects of environment ${environment}: ` +
              errorTail(error, 1),
          );
        }),
    ),
  );
  const ids = (await Promise.all(listings)).flatMap((listed) =>
    listed.split("\n").filter((id) => id !== ""),
  );
  return { ids, unseen: [...unseen, ...silent.values()] };
}

/**
 * True if the environment's settings are valid and place every container on the user's remote
 * hosts, so that the workstation needs no Docker engine.
 */
export function needsNoEngineHere(environment: string): boolean {
  if (Object.keys(hostsOf(environment).hosts).length === 0) return false;
  const checked = checkSettings(environment, readSettingsFile(environment)?.values ?? {});
  return "config" in checked && !usesLocalEngine(checked.config);
}

function hostsOf(environment: string): OwnHosts {
  try {
    return ownHosts(readSettingsFile(environment)?.values.hosts);
  } catch (error) {
    return { hosts: {}, unseen: [(error as Error).message] };
  }
}
