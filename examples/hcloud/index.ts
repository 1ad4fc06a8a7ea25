import * as hcloud from "@pulumi/hcloud";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster, type SshHost, SshKey } from "dockernet";

const config = new pulumi.Config();
const network = new hcloud.Network("lan", { ipRange: "10.0.0.0/16" });
const networkId = network.id.apply(Number);
const place = { type: "cloud", networkZone: "eu-central", ipRange: "10.0.8.0/24" };
const subnet = new hcloud.NetworkSubnet("lan", { networkId, ...place });
const userKey = new SshKey("user", { file: `.keys/${pulumi.getStack()}` });
const login = new hcloud.SshKey("user", { publicKey: userKey.publicKey });

// The metadata service hands out the user data, with the host key. At each boot, these routing rules
// admit the server's own packets, and refuse the packets that the server forwards for containers.
// systemd-networkd removes the rules of other programs, unless their protocol is `kernel`.
const bootcmd = [
  "ip rule add priority 100 to 169.254.169.254 iif lo lookup main protocol kernel",
  "ip rule add priority 101 to 169.254.169.254 prohibit protocol kernel",
];

function member(memberName: string, address: string) {
  // Each server has its own settings, so that an update can resize or move only one server.
  const settings = config.getObject<{ serverType?: string; location?: string }>(memberName);
  // The program chooses the host key, so the first login can already verify the server.
  const hostKey = new SshKey(`${memberName}-host`);
  const sshKeys = { ed25519_private: hostKey.privateKey, ed25519_public: hostKey.publicKey };
  const cloudConfig = pulumi.jsonStringify({ ssh_keys: sshKeys, bootcmd });
  const server = new hcloud.Server(
    memberName,
    {
      image: "debian-13",
      serverType: settings?.serverType ?? "cpx12",
      location: settings?.location ?? "nbg1",
      sshKeys: [login.id],
      networks: [{ networkId, ip: address, aliasIps: [] }],
      userData: pulumi.interpolate`#cloud-config\n${cloudConfig}\n`,
    },
    // Two servers cannot have the same private address, so the old server must go first.
    { dependsOn: subnet, deleteBeforeReplace: true, protect: true },
  );
  const { privateKey } = userKey;
  const connection = { host: server.ipv4Address, hostKey: hostKey.publicKey, privateKey };
  const host: SshHost = { kind: "ssh", name: memberName, connection, resource: server };
  const knownHost = pulumi.interpolate`${server.ipv4Address} ${hostKey.publicKey}\n`;
  return { memberName, address, host, server, knownHost };
}

const members = [member("node1", "10.0.8.11"), member("node2", "10.0.8.12")];
export const { clientUrls } = new EtcdCluster("etcd", { members });
export const addresses = Object.fromEntries(
  members.map(({ memberName, server }) => [memberName, server.ipv4Address]),
);
export const knownHosts = pulumi.concat(...members.map(({ knownHost }) => knownHost));
