import * as pulumi from "@pulumi/pulumi";
import { checked } from "../../internal/pulumi/checked.ts";
import { childOptions, componentOptions } from "../../internal/pulumi/childOptions.ts";
import { noteHarmless } from "../../internal/pulumi/independent.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
import { declareChildrenAsync, unknown, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { readScriptWithoutComments } from "../../internal/shell/scriptText.ts";
import { GuardRecord } from "../../internal/state/records/host.ts";
import type { ScriptRun } from "../../internal/state/scriptRun.ts";
import { isAddress } from "../../internal/util/cidr.ts";
import { digest } from "../../internal/util/digest.ts";
import { PORTS } from "../../internal/util/ports.ts";
import { lastRunOf } from "../access/lastRun.ts";
import { type Host, HostScript } from "../HostScript.ts";
import { isGone } from "../machines/host.ts";
import { describeGuardChange } from "./changes.ts";
import { admittedLines, nextClaimName, sendersProblem } from "./claim.ts";
import { declaredGuards, GUARD_SCRIPT, leaversOf, refuseShutOutMembers } from "./narrowing.ts";
import { reportResult, warnOfLastAttempt } from "./result.ts";

/** A swarm, or engines with a cluster store. */
type ClusterKind = "swarm" | "store";

export interface PortGuardArgs {
  readonly host: Host;
  readonly kind: ClusterKind;
  /** The host's address in the cluster, and in a swarm also the host's data address. */
  readonly addresses: readonly pulumi.Input<string>[];
  /** The addresses of the nodes that the cluster's component declares. */
  readonly nodes: pulumi.Input<string>[];
  /** The further addresses and subnets to admit. */
  readonly peers: pulumi.Input<pulumi.Input<string>[]>;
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
    const nodes = pulumi.output(args.nodes).apply(sortedSet);
    const peers = checked(this, args.peers, sendersProblem);
    const senders = pulumi.all([own, nodes, peers]).apply((all) => sortedSet(all.flat()));
    const admitted = pulumi.all([own, senders]).apply((both) => admittedLines(...both));
    const dataPort = pulumi.output(args.dataPort ?? PORTS.vxlan);
    if (!isGone(host)) declaredGuards().set(name, own);

    const declared = declareChildrenAsync(this, async () => {
      const lastRun = await lastRunOf(name, host, this);
      const last = GuardRecord.read(lastRun);
      const lines = await valueIfKnown(admitted);
      const claim = await chooseClaim(this, host, lastRun, lines ?? (await certainLines(args)));
      // A new VM may get the address of its predecessor, and the claim then keeps its name.
      const claimName = !lines && claim.isSuccessor ? pulumi.output(unknown as string) : claim.name;
      const leavers = last && lines ? await leaversOf(last, lines) : [];
      const attempt = (last?.attempt ?? 0) + Number(last?.doubt !== undefined);
      const record = { claimName, owner: stackOwner(), leavers, attempt };
      const variables = {
        ...GuardRecord.write({ ...record, addresses: own, nodes, admitted }),
        KIND: kind,
        PORTS: dataPort.apply((port) => portsOf(kind, port).join(" ")),
        MEMBERS: senders.apply((all) => all.filter(isAddress).join(" ")),
      };
      if (last && pulumi.runtime.isDryRun() && !isGone(host)) {
        await refuseShutOutMembers(name, host, last, variables);
        if (last.doubt !== undefined) await warnOfLastAttempt(this, last.doubt);
      }
      const { stdout } = new HostScript(
        name,
        {
          host,
          script: GUARD_SCRIPT,
          variables,
          identity: GuardRecord.variables("claimName"),
          overlaps: claim.isSuccessor,
          expected: "closed|until-reboot|open [0-9]+ .+",
          helpers: { RESTORE },
          describeChange: describeGuardChange,
        },
        childOptions(opts, { parent: this }),
      );
      if (isGone(host)) return;
      stdout.apply((printed) => reportResult({ guard: this, name, attempt }, printed));
    });
    this.registerOutputs(Promise.allSettled([declared]).then(() => ({})));
  }
}

const sortedSet = (items: readonly string[]): string[] => [...new Set(items)].sort();

function portsOf(kind: ClusterKind, dataPort: number): string[] {
  const ofOverlays = [`tcp/${PORTS.gossip}`, `udp/${PORTS.gossip}`, `udp/${dataPort}`];
  return kind === "swarm" ? [`tcp/${PORTS.managers}`, ...ofOverlays] : ofOverlays;
}

/** Returns the lines of ADMITTED that a preview knows, so that the preview can show a replacement. */
async function certainLines(args: PortGuardArgs): Promise<string[] | undefined> {
  const own = await valueIfKnown([...args.addresses]);
  const senders = await Promise.all([args.nodes, args.peers].flat().map(valueIfKnown));
  const known = senders.flat().filter((sender) => sender !== undefined);
  return own && admittedLines(own, [...own, ...known]);
}

/** `isSuccessor` is true if the step's former claim has another name, so that both can exist. */
async function chooseClaim(
  guard: PortGuard,
  host: Host,
  last: ScriptRun | undefined,
  admitted: readonly string[] | undefined,
): Promise<{ readonly name: string; readonly isSuccessor: boolean }> {
  const claim = GuardRecord.read(last);
  const firstName = digest(await valueIfKnown(guard.urn));
  if (!last || !claim) return { name: firstName, isSuccessor: false };
  let next = admitted ? nextClaimName(claim, admitted) : claim.claimName;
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
