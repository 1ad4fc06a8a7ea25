import assert from "node:assert/strict";
import { eventually } from "../assertions.ts";

/** Prints all v3 and v2 keys of the host's etcd member, one JSON document per line. */
const DUMP = `scheme=http etcdctl_tls= curl_tls=
  if cd /etc/dockernet-etcd-*/now 2>/dev/null; then
    scheme=https etcdctl_tls='--cacert ca.pem --cert cert.pem --key key.pem' curl_tls=$etcdctl_tls
  fi
  url=$scheme://127.0.0.1:2379
  etcdctl $etcdctl_tls --endpoints $url get '' --prefix --write-out json
  curl --silent --fail $curl_tls "$url/v2/keys/?recursive=true&sorted=true" || echo null`;

/** These fields differ between healthy members. */
const OWN_FIELDS = ["member_id", "raft_term", "ttl"];

const parse = (line: string): unknown =>
  JSON.parse(line, (key, value) => (OWN_FIELDS.includes(key) ? undefined : value));

/**
 * Asserts that the etcd members on these hosts have the same cluster id, revision, keys and indexes.
 * The comparison shares no code with the product's. `on` runs a script as root on a host.
 */
export async function assertSameData<Host>(
  hosts: readonly Host[],
  on: (host: Host, script: string) => Promise<string>,
): Promise<void> {
  // A write between two dumps, such as an engine's heartbeat, makes them differ.
  const compare = async () => {
    const dumps = await Promise.all(hosts.map((host) => on(host, DUMP)));
    const contents = dumps.map((dump) => dump.split("\n").map(parse));
    for (const content of contents) assert.deepEqual(content, contents[0]);
  };
  await eventually(compare, 15_000, 200);
}
