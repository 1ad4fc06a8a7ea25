import {
  clientUrl,
  loopbackClientUrl,
  type MemberIdentity,
  peerUrl,
} from "../../../components/etcd/index.ts";
import type { LabCheck } from "../../checks/schema.ts";

/** Returns the checks of an etcd cluster, which cover rows 9.1 to 9.3 of the tutorial. */
export function etcdChecks(members: readonly MemberIdentity[]): LabCheck[] {
  const names = members.map(({ memberName }) => memberName);
  return [
    {
      id: "9.1-version",
      title: `the same etcd version runs on ${names.join(" and ")}, and it has the v2 API`,
      kind: "versions",
      hosts: names,
    },
    ...members.flatMap((member) => memberChecks(member, members)),
  ];
}

/** Flags that make etcd reject clients and peers without a certificate from its CA. */
const TLS_FLAGS = ["--client-cert-auth", "--peer-client-cert-auth"];

function memberChecks(self: MemberIdentity, members: readonly MemberIdentity[]): LabCheck[] {
  const { memberName: name, address, tls = false } = self;
  return [
    {
      id: `9.2-member-${name}`,
      title: `etcd on ${name} was started with the tutorial's flags${tls ? ", plus the TLS flags" : ""}`,
      kind: "process",
      on: name,
      program: "etcd",
      expect: [
        `--name=${name}`,
        `--initial-advertise-peer-urls=${peerUrl(self)}`,
        `--listen-peer-urls=${peerUrl(self)}`,
        `--listen-client-urls=${clientUrl(self)},${loopbackClientUrl(self)}`,
        `--advertise-client-urls=${clientUrl(self)}`,
        ...(tls ? TLS_FLAGS : []),
      ],
    },
    {
      id: `9.3-health-${name}`,
      title: `etcd on ${name} has a quorum, and knows ${members.length} members`,
      kind: "quorum",
      on: name,
      members: Object.fromEntries(members.map((member) => [member.memberName, clientUrl(member)])),
    },
    ...(tls ? [certificatesCheck(name, address)] : []),
  ];
}

const certificatesCheck = (on: string, address: string): LabCheck => ({
  id: `9.3-certificates-${on}`,
  title: `the certificates of etcd and the engine on ${on} are valid`,
  kind: "certificates",
  on,
  address,
});
