import { readScript } from "../../../../components/internal/shell/scriptText.ts";
import { etcdScriptText } from "../../../../lab/hosts/etcd/script.ts";
import { writeFiles } from "../../../support/compose/projects.ts";
import { fakePrograms } from "../../fakes.ts";

const FAKES = readScript(new URL("fakeCluster.sh", import.meta.url));

/** Returns the v2 API's listing of a folder with these keys, followed by the HTTP status. */
export const v2Listing = (...nodes: object[]): string => {
  const indexes = { modifiedIndex: 4, createdIndex: 4 };
  const folder = { key: "/f", dir: true, nodes: nodes.map((node) => ({ ...node, ...indexes })) };
  return `${JSON.stringify({ action: "get", node: { dir: true, nodes: [{ ...folder, ...indexes }] } })}\n200`;
};

export const metrics = (size: number, quota: number): string =>
  `etcd_mvcc_db_total_size_in_bytes ${size.toExponential()}\netcd_server_quota_backend_bytes ${quota.toExponential()}`;

/** How a member differs from a healthy member, or "off". */
export type FakeMember = Readonly<Record<string, string>> | "off";

export const DENIED = { fails: " ", error: "etcdserver: permission denied" };

/**
 * Runs shell code in a script of components/etcd/scripts, for the member `a` of a cluster that is
 * made of files. The members' names are also their ids and host names. No packet is sent.
 */
export function inFakeCluster(
  script: string,
  members: Readonly<Record<string, FakeMember>>,
  code: string,
  variables: Readonly<Record<string, string>> = {},
) {
  const { folder, sh } = fakePrograms();
  const names = Object.keys(members);
  const healthy = {
    cluster: "255",
    members: names.join("\n"),
    token: "t",
    revision: "7",
    compacted: "-1",
    hash: "100",
    alarms: "",
    metrics: metrics(20_000, 2 ** 31),
    v2: v2Listing({ key: "/f/a", value: "1" }),
  };
  for (const [name, member] of Object.entries(members)) {
    if (member === "off") continue;
    const properties = Object.entries({ ...healthy, ...member });
    writeFiles(
      folder,
      Object.fromEntries(properties.map(([key, text]) => [`members/${name}/${key}`, `${text}\n`])),
    );
  }
  const all = {
    NAME: "a",
    TOKEN: "t",
    SUPERVISOR: "nohup",
    TIMEOUT: "0",
    ADDRESS: "a",
    CLIENT_PORT: "2379",
    PEER_PORT: "2380",
    MEMBERS_AT: `${folder}/members`,
    MEMBERS: names.map((name) => `${name}=http://${name}:2380`).join(),
    PEERS: names.map((name) => `${name} http://${name}:2379 http://${name}:2380`).join("\n"),
    ...variables,
  };
  const url = new URL(`../../../../components/etcd/scripts/${script}`, import.meta.url);
  const setUp = `cd ${folder}; STATE=$PWD LOG=$PWD/log UNIT_FILE=$PWD/unit; as_root() { :; }`;
  return sh(etcdScriptText(url, `${FAKES}\n${setUp}\n${code}`, all));
}
