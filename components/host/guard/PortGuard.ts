import * as pulumi from "@pulumi/pulumi";
import { checked } from "../../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../../internal/pulumi/childOptions.ts";
import { noteHarmless } from "../../internal/pulumi/independent.ts";
import { logWarning } from "../../internal/pulumi/log.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
import { declareChildrenAsync, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { readScriptWithoutComments } from "../../internal/shell/scriptText.ts";
import { GuardRecord } from "../../internal/state/records/host.ts";
import type { ScriptRun } from "../../internal/state/scriptRun.ts";
import { digest } from "../../internal/util/digest.ts";
import { PORTS } from "../../internal/util/ports.ts";
import { isPublic } from "../../internal/util/ranges.ts";
import { lastRunOf } from "../access/lastRun.ts";
import { peersProblem } from "../docker/peers.ts";
import { type Host, HostScript } from "../HostScript.ts";
import { isGone } from "../machines/host.ts";
import { admittedLines, nextClaimName } from "./claim.ts";
import { type ClusterKind, publicAddressWarning, resultWarning } from "./warnings.ts";

export interface PortGuardArgs {
  readonly host: Host;
  readonly kind: ClusterKind;
  /** The host's address in the cluster, and in a swarm also the host's data address. */
  readonly addresses: readonly pulumi.Input<string>[];
  /** The addresses of the cluster's members. Undefined if the program does not list the members. */
  readonly members: pulumi.Input<pulumi.Input<string>[]> | undefined;
  readonly dataPort?: pulumi.Input<number>;
}

const RESTORE = readScriptWithoutComments(new URL("restore.sh", import.meta.url));

/**
 * Drops the packets that machines outside a cluster send to the cluster's ports on one host
 * (docs/guides/security.md). The step that makes the engine listen must depend on this component.
 */
export class PortGuard extends pulumi.ComponentResource {
  constructor(name: string, args: PortGuardArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:PortGuard", name, {}, componentOptions(opts));
    noteHarmless(this, opts);
    const { host, kind } = args;
    const own = pulumi.all([...args.addresses]);
    const others = checked(this, args.members ?? [], peersProblem);
    const members = pulumi.all([own, others]).apply((both) => [...new Set(both.flat())].sort());
    const admitted = pulumi.all([own, members]).apply((both) => admittedLines(...both));
    const dataPort = pulumi.output(args.dataPort ?? PORTS.vxlan);

    const declared = declareChildrenAsync(this, async () => {
      const publicAddress = (await valueIfKnown(own))?.find(isPublic);
      if (publicAddress !== undefined && !isGone(host)) {
        const knowsMembers = args.members !== undefined;
        await logWarning(publicAddressWarning(publicAddress, kind, knowsMembers), this);
        if (!knowsMembers) return;
      }
      const claim = await chooseClaim(this, name, host, admitted);
      const script = new HostScript(
        name,
        {
          host,
          script: new URL("guard.sh", import.meta.url),
          variables: {
            ...GuardRecord.write({
              claimName: claim.name,
              owner: stackOwner(),
              addresses: own,
              admitted,
            }),
            KIND: kind,
            PORTS: dataPort.apply((port) => portsOf(kind, port).join(" ")),
            MEMBERS: members.apply((addresses) => addresses.join(" ")),
            RESTORE,
          },
          identity: GuardRecord.variables("claimName"),
          overlaps: claim.isSuccessor,
          expected: "closed|until-reboot|(open|tried) .+",
        },
        childOptions(opts, { parent: this }),
      );
      pulumi.all([script.stdout, script.command.urn]).apply(async ([result, urn]) => {
        const warning = resultWarning(result, urn);
        if (warning && !isGone(host)) await logWarning(warning, this);
      });
    });
    this.registerOutputs(Promise.allSettled([declared]).then(() => ({})));
  }
}

function portsOf(kind: ClusterKind, dataPort: number): string[] {
  const ofOverlays = [`tcp/${PORTS.gossip}`, `udp/${PORTS.gossip}`, `udp/${dataPort}`];
  return kind === "swarm" ? [`tcp/${PORTS.managers}`, ...ofOverlays] : ofOverlays;
}

/** `isSuccessor` is true if the step's former claim has another name, so that both can exist. */
async function chooseClaim(
  guard: PortGuard,
  step: string,
  host: Host,
  admitted: pulumi.Output<string[]>,
): Promise<{ readonly name: string; readonly isSuccessor: boolean }> {
  const last = await lastRunOf(step, host, guard);
  const claim = GuardRecord.read(last);
  const firstName = digest(await valueIfKnown(guard.urn));
  if (!last || !claim) return { name: firstName, isSuccessor: false };
  const lines = await valueIfKnown(admitted);
  let next = lines ? nextClaimName(claim, lines) : claim.claimName;
  // A new stack may take the former name of a renamed stack, and would then write the same claim.
  if (claim.owner !== stackOwner()) next = firstName;
  // Pulumi would delete the former claim through the recorded login, which must still work.
  const isSuccessor = next !== claim.claimName && (await hasRecordedLogin(host, last));
  return { name: isSuccessor ? next : claim.claimName, isSuccessor };
}

async function hasRecordedLogin(host: Host, { connection: recorded }: ScriptRun): Promise<boolean> {
  if (host.kind === "local") return true;
  const login = await valueIfKnown(host.connection);
  const fields = ["host", "port", "user", "hostKey", "privateKey"] as const;
  return fields.every(
    (field) => login?.[field] === undefined || login[field] === recorded?.[field],
  );
}
