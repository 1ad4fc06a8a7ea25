import * as pulumi from "@pulumi/pulumi";
import { askHost } from "../../host-script/ask.ts";
import { recordedMachineOfEngine } from "../../host-script/identity.ts";
import { keyOf } from "../../host-script/sshOptions.ts";
import { valueIfKnown } from "../../lib/pulumi/sdk.ts";
import { nameIn } from "../../lib/util/urn.ts";
import { givenEngineOf, sshHostNamed } from "./names.ts";
import type { ProjectContext } from "./types.ts";

const CONTAINERS = "if command -v docker >/dev/null; then docker ps -aq --no-trunc </dev/null; fi";

/**
 * Returns a host's new SSH address if the host has kept its `identity`, but seems to be another
 * machine: its address and its host key are new, and the host shows no container of the stack.
 */
export async function addressOfOtherMachine(
  { component, name, args, history }: ProjectContext,
  hostName: string,
): Promise<string | undefined> {
  const host = sshHostNamed(args, hostName);
  if (host.identity === undefined || host.resource || host.gone) return undefined;
  const givenEngine = givenEngineOf(args, hostName);
  const givenUrn = await valueIfKnown(givenEngine?.urn);
  const engineName = givenUrn ? nameIn(givenUrn) : `${name}-${hostName}`;
  const recorded = await recordedMachineOfEngine(engineName, givenEngine);
  if (!recorded) return undefined;
  const login = await valueIfKnown(host.connection);
  if (!login || login.host === recorded.address || keyOf(login) === keyOf(recorded))
    return undefined;

  const ids = (await askHost(host, CONTAINERS)) ?? "";
  if (ids instanceof Error) {
    await pulumi.log.warn(`cannot list the containers of ${hostName}: ${ids.message}`, component);
    return login.host;
  }
  return ids.split("\n").some((id) => history.objects.has(id)) ? undefined : login.host;
}
