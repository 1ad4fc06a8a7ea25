import { writeFiles } from "../compose/projects.ts";
import type { BareHosts } from "../hosts/bareHosts.ts";
import { authorizeKeysScript } from "../hosts/colleague.ts";
import { etcdctl } from "../hosts/freshPair.ts";
import type { ShopOwner } from "../hosts/templateProject.ts";
import type { PackedEtcd } from "./archive.ts";

const ARCHIVE = "/opt/etcd.tar.gz";

/**
 * Writes a program with one `EtcdCluster`, whose stack `production` has the hosts h1 and h2, and any
 * other stack the host h3. With `archive`, the hosts install that archive.
 */
export async function writeEtcdProgram(
  owner: ShopOwner,
  hosts: BareHosts,
  args: object,
  archive?: PackedEtcd,
): Promise<void> {
  const logins = hosts.settings.map(({ name, address, hostKey, user }) => [
    name,
    { kind: "ssh", sudo: true, connection: { host: address, hostKey, user } },
  ]);
  for (const { name } of hosts.settings) {
    await hosts.on(name, authorizeKeysScript(owner));
    if (archive) await hosts.copyTo(name, archive.file, ARCHIVE);
  }
  const source = archive && {
    ...archive,
    file: undefined,
    kind: "archive",
    url: `file://${ARCHIVE}`,
  };
  writeFiles(owner.home, {
    "shop/index.ts": `import { getStack, secret } from "@pulumi/pulumi";
      import { EtcdCluster } from "dockernet";
      const { h1, h2, h3 } = ${JSON.stringify(Object.fromEntries(logins))} as any;
      const etcd = new EtcdCluster("etcd", { hosts: getStack() === "production" ? { h1, h2 } : { h3 }, ...${JSON.stringify({ ...args, source })} as const });
      export const credentials = secret(etcd.clientCredentials);`,
  });
}

/** Returns a script that turns the authentication on by hand, and limits `shop` to `/shop/`. */
export const authenticationByHand = (member: string): string =>
  [
    "role add shop",
    "role grant-permission shop --prefix readwrite /shop/",
    "user add shop --no-password",
    "user grant-role shop shop",
    ...["root", "etcd-member"].flatMap((user) => [
      `user add ${user} --no-password`,
      `user grant-role ${user} root`,
    ]),
    "auth enable",
  ]
    .map((words) => etcdctl(member, words))
    .join("\n");

/** Copies the credentials of the program's clients to h1, where they stay after a client's removal. */
export async function keepCredentials(owner: ShopOwner, hosts: BareHosts): Promise<void> {
  const printed = await owner.runs("pulumi stack output credentials --json --show-secrets");
  const credentials: Record<string, Record<string, string>> = JSON.parse(printed);
  for (const [name, { certificate, privateKey }] of Object.entries(credentials)) {
    await hosts.on(
      "h1",
      `mkdir -p /root/${name}; cd /root/${name}; cp /etc/dockernet-etcd-h1/now/ca.pem .
      echo '${certificate}' >cert.pem; echo '${privateKey}' >key.pem`,
    );
  }
}

/** Returns a script for h1 that runs etcdctl with the kept credentials of a client. */
export const asClient = (name: string, words: string): string =>
  etcdctl("h1", words).replace(/^cd \S+;/, `cd /root/${name};`);

/** Returns a gRPC message in which `bytes` is the field `number`. */
const field = (number: number, ...bytes: number[]): number[] => [
  number * 8 + 2,
  bytes.length,
  ...bytes,
];

/**
 * Returns a script for h1 in which a client writes `key` in a transaction inside a transaction
 * (CVE-2026-33343), which etcdctl cannot send. The script prints the status of gRPC.
 */
export function nestedPut(name: string, key: string): string {
  const [SUCCESS, PUT, TXN] = [2, 2, 4];
  const put = field(PUT, ...field(1, ...Buffer.from(key)), ...field(2, ...Buffer.from("nested")));
  const request = field(SUCCESS, ...field(TXN, ...field(SUCCESS, ...put)));
  const body = Buffer.from([0, 0, 0, 0, request.length, ...request]).toString("base64");
  return `cd /root/${name}; echo ${body} | base64 -d |
    curl --silent --http2 --cacert ca.pem --cert cert.pem --key key.pem --dump-header - --output /dev/null \\
      --header 'content-type: application/grpc' --header 'te: trailers' --data-binary @- \\
      https://127.0.0.1:2379/etcdserverpb.KV/Txn | sed -n 's/^grpc-status: \\([0-9]*\\).*/\\1/p'`;
}
