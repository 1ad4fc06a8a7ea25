import { clientUrl, loopbackClientUrl, peerUrl } from "../../../components/etcd/index.ts";
import type { LabCheck } from "../../checks/schema.ts";
import type { LabMember } from "../../topology/ofComponents.ts";

/**
 * Returns the fields by which a check names a member. The field `member` is left out if it would
 * repeat the host's name, so that the outputs of a running environment stay the same.
 */
export const memberFields = ({ on, memberName }: LabMember) =>
  memberName === on ? { on } : { on, member: memberName };

/** Returns the checks of an etcd cluster, which cover rows 9.1 to 9.3 of the tutorial. */
export function etcdChecks(members: readonly LabMember[]): LabCheck[] {
  const names = members.map(({ on }) => on);
  const hasOwnNames = members.some(({ on, memberName }) => memberName !== on);
  const memberNames = Object.fromEntries(members.map(({ on, memberName }) => [on, memberName]));
  return [
    {
      id: "9.1-version",
      title: `the same etcd version runs on ${names.join(" and ")}, and it has the v2 API`,
      kind: "versions",
      hosts: names,
      ...(hasOwnNames && { memberNames }),
    },
    ...members.flatMap((member) => memberChecks(member, members)),
  ];
}

/** Flags that make etcd reject clients and peers without a certificate from its CA. */
const TLS_FLAGS = ["--client-cert-auth", "--peer-client-cert-auth"];

function memberChecks(self: LabMember, members: readonly LabMember[]): LabCheck[] {
  const { memberName, on, tls } = self;
  return [
    {
      id: `9.2-member-${on}`,
      title: `etcd on ${on} was started with the tutorial's flags${tls ? ", plus the TLS flags" : ""}`,
      kind: "process",
      ...memberFields(self),
      program: "etcd",
      expect: [
        `--name=${memberName}`,
        `--initial-advertise-peer-urls=${peerUrl(self)}`,
        `--listen-peer-urls=${peerUrl(self)}`,
        `--listen-client-urls=${clientUrl(self)},${loopbackClientUrl(self)}`,
        `--advertise-client-urls=${clientUrl(self)}`,
        ...(tls ? TLS_FLAGS : []),
      ],
    },
    {
      id: `9.3-health-${on}`,
      title: `etcd on ${on} has a quorum, and knows ${members.length} members`,
      kind: "quorum",
      ...memberFields(self),
      members: Object.fromEntries(members.map((member) => [member.memberName, clientUrl(member)])),
    },
    ...(tls ? [certificatesCheck(self)] : []),
  ];
}

const certificatesCheck = (member: LabMember): LabCheck => ({
  id: `9.3-certificates-${member.on}`,
  title: `the certificates of etcd and the engine on ${member.on} are valid`,
  kind: "certificates",
  ...memberFields(member),
  address: member.address,
});
