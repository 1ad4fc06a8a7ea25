import { nodeId } from "../../../../components/internal/index.ts";
import { hostCertificates, judgeCertificates } from "../../../hosts/etcd/certificates.ts";
import { etcdHealthy, etcdMembers, etcdSelf, etcdVersion, storeKeys } from "../../../hosts/etcd.ts";
import { ignoreProbeError } from "../../../hosts/probeError.ts";
import { type EnvironmentContext, environmentHost } from "../../../verify/findings/context.ts";
import {
  describeQuorumCounts,
  type Member,
  memberFaults,
  membersOf,
} from "../../../verify/findings/host.ts";
import { labelled } from "../../terminal/table.ts";
import type { Finder } from "../finder.ts";
import { type Explanation, explanation, faultRows } from "../format.ts";

export const findMember: Finder = async (context, _, name) => {
  const own = membersOf(context).find((each) => each.name === name);
  return (
    own && { name, id: nodeId("member", name, own.on), explain: () => explainMember(context, own) }
  );
};

async function explainMember(context: EnvironmentContext, own: Member): Promise<Explanation> {
  const { name, session } = own;
  const members = membersOf(context);
  const host = environmentHost(context, own.on);
  const [self, version, healthy, known, keys, certificates, answers] = await Promise.all([
    etcdSelf(session),
    etcdVersion(session),
    etcdHealthy(session),
    etcdMembers(session),
    ignoreProbeError(storeKeys(session)),
    hostCertificates(session),
    Promise.all(members.map(({ client }) => etcdVersion(session, client))),
  ]);
  const answering = answers.filter((answer) => answer !== undefined).length;
  const validity = certificates ? judgeCertificates(certificates)[0]?.what : "could not be read";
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
      ["quorum", `${healthy ? "yes" : "no"}: ${describeQuorumCounts(members.length, answering)}`],
      ["keys", keys ? `${keys.length} below /docker` : "could not be read"],
      ["certificates", validity ?? "none: without TLS"],
      ...faultRows(faults),
    ]),
  );
}
