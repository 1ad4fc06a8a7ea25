import { stackLabels } from "../../../components/lib/util/identity.ts";
import { errorTail } from "../../../components/lib/util/run.ts";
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

interface Labelled {
  readonly ids: readonly string[];
  /** Hosts that may have more, with the reason. */
  readonly unseen: readonly string[];
}

/**
 * Returns the ids of the containers and networks with an environment's labels, on this host's
 * engine and on the user's hosts. Excludes volumes, which never conflict: a new one of the same
 * name is the old one with its data.
 */
export async function labelledObjects(environment: string): Promise<Labelled> {
  const filters = labelFilters(stackLabels(identityOf(environment)));
  const { hosts, unseen } = hostsOf(environment);
  const silent = new Map<string, string>();
  const sessions = hostSessions(hosts);
  const names = Object.keys(hosts);
  const places =
    needsNoEngineHere(environment) && !(await engineAnswers()) ? names : [undefined, ...names];
  const looks = places.flatMap((host) =>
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
            `the Docker engine did not list the objects of environment ${environment}: ${errorTail(error, 1)}`,
          );
        }),
    ),
  );
  const ids = (await Promise.all(looks)).flatMap((listed) =>
    listed.split("\n").filter((id) => id !== ""),
  );
  return { ids, unseen: [...unseen, ...silent.values()] };
}

/** Whether the settings are valid, and put all containers on the user's hosts. */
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
