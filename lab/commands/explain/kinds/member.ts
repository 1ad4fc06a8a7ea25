import { nodeId } from "../../../../components/internal/index.ts";
import { hostCertificates, judgeCertificates } from "../../../hosts/etcd/certificates.ts";
import { etcdMembers, etcdSelf, etcdVersion, hasQuorum, storeKeys } from "../../../hosts/etcd.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import { type EnvironmentContext, environmentHost } from "../../../verify/findings/context.ts";
import {
  describeQuorumCounts,
  type Member,
  memberFaults,
  memberNamed,
  membersOf,
} from "../../../verify/findings/host.ts";
import { labelled } from "../../terminal/table.ts";
import type { Finder } from "../finder.ts";
import { type Explanation, explanation, faultRows } from "../format.ts";

export const findMember: Finder = async (context, _, name) => {
  const own = memberNamed(membersOf(context), name);
  if (!own) return undefined;
  const id = nodeId("member", own.name, own.on);
  return { name: own.name, id, explain: () => explainMember(context, own) };
};

async function explainMember(context: EnvironmentContext, own: Member): Promise<Explanation> {
  const { name } = own;
  const members = membersOf(context);
  const host = environmentHost(context, own.on);
  const [self, version, healthy, known, keys, certificates, answers] = await Promise.all([
    etcdSelf(own),
    etcdVersion(own),
    hasQuorum(own),
    etcdMembers(own),
    ignoreProbeError(storeKeys(own)),
    hostCertificates(own),
    Promise.all(members.map(({ client }) => etcdVersion(own, client))),
  ]);
  const answering = answers.filter((answer) => answer !== undefined).length;
  const validity = certificates ? judgeCertificates(certificates)[0]?.what : "could not be read";
  const knownQuorum = healthy ? "yes" : "no";
  const quorum = healthy === undefined ? "unknown" : knownQuorum;
  const faults = await memberFaults(context, host);
  return explanation(
    faults,
    `${name} is a member of an etcd cluster, on ${host.name}`,
    labelled([
      ["role", self ? `${self.role}, etcd ${version}` : "unknown: the member does not answer"],
      ["clients", `${own.client}, the engines' cluster store`],
      ["peers", `${own.peer}, for the other members`],
      [
        "knows",
        known?.map((each) => `${each.name} (${each.clientURLs.join(", ")})`).join(", ") ??
          "unknown: the member does not answer",
      ],
      ["quorum", `${quorum}: ${describeQuorumCounts(members.length, answering)}`],
      ["keys", keys ? `${keys.length} below /docker` : "could not be read"],
      ["certificates", validity ?? "none: without TLS"],
      ...faultRows(faults),
    ]),
  );
}
