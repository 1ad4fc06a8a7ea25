import { askHost } from "../../host/access/ask.ts";
import type { Host } from "../../host/machines/host.ts";
import { readScript } from "../../internal/shell/scriptText.ts";

/**
 * The engines that derive other IPsec parameters (SPIs) from the hosts' addresses than all other
 * engines do (https://github.com/moby/moby/issues/51798).
 */
const WITH_OTHER_SPI = /^(25\.0\.1[34]|28\.2\.2|29\.[01]\.\d+|29\.2\.0)(?!\d)/;

/** Returns an error message if engines, given by their hosts, cannot share an encrypted overlay. */
export function mixedEnginesProblem(versions: ReadonlyMap<string, string>): string | undefined {
  const engines = [...versions].filter(([, version]) => /^\d+\.\d+\.\d+[\w.+~-]*$/.test(version));
  const faulty = engines.find(([, version]) => WITH_OTHER_SPI.test(version));
  const other = engines.find(([, version]) => !WITH_OTHER_SPI.test(version));
  if (!faulty || !other) return undefined;
  const [faultyHost, faultyVersion] = faulty;
  const [otherHost, otherVersion] = other;
  return (
    `Docker ${faultyVersion} on ${faultyHost} cannot exchange encrypted traffic with Docker ${otherVersion} on ${otherHost}. ` +
    `Upgrade ${faultyHost} to 29.2.1 or newer, or run one version on all hosts`
  );
}

const VERSION = "docker version --format '{{.Server.Version}}' </dev/null";

/** Asks the hosts for their engines' versions. `unanswered` has a message for each silent engine. */
export async function compareEngines(
  hosts: readonly (readonly [name: string, host: Host])[],
): Promise<{ readonly problem: string | undefined; readonly unanswered: string[] }> {
  const versions = new Map<string, string>();
  const unanswered: string[] = [];
  const answers = await Promise.all(hosts.map(([, host]) => askHost(host, VERSION)));
  for (const [index, [name]] of hosts.entries()) {
    const answer = answers[index];
    if (typeof answer === "string") versions.set(name, answer);
    else if (answer)
      unanswered.push(`cannot read the engine's version on ${name}: ${answer.message}`);
  }
  return { problem: mixedEnginesProblem(versions), unanswered };
}

/** Returns true if the host's kernel cannot encrypt an overlay, or the error of a failed login. */
export async function lacksEsp(host: Host): Promise<boolean | Error> {
  const functions = readScript(new URL("../../host/library/kernelModule.sh", import.meta.url));
  const answer = await askHost(host, `${functions}\nprint_module_state esp4`);
  return answer instanceof Error ? answer : answer === "missing";
}
