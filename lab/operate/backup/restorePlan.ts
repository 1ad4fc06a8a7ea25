import { unframed } from "../../../components/host-script/frame.ts";
import { counted } from "../../../components/lib/util/lists.ts";
import { changes, digestOf, type EtcdKey, inKeys, readableKey } from "../../hosts/etcd/keys.ts";
import { megabytes } from "../../hosts/etcd/room.ts";
import type { Resource } from "../state/stackExport.ts";
import type { Backup } from "./backupFile.ts";

/** A member's condition before a restore. */
export interface MemberLook {
  readonly name: string;
  readonly peer: string;
  readonly version: string;
  readonly token: string;
  /** Free bytes of the file system with its data. */
  readonly free: number;
  /** Time of the last write to its data; undefined without data. */
  readonly written: Date | undefined;
  /** etcd's error if it cannot use the data, else empty. */
  readonly complaint: string;
  readonly running: boolean;
  /** Whether it has a quorum. */
  readonly healthy: boolean;
  /** Its keys, read without requiring a quorum; undefined if it is not running. */
  readonly keys: readonly EtcdKey[] | undefined;
}

/**
 * Number of unpacked logs that must fit on the disk: the restored one, and the next one, which etcd
 * creates at once.
 */
const ROOM = 2;

/** Whether the cluster or its members differ from the backup's. */
export const isOther = ({ manifest }: Backup, members: readonly MemberLook[]): boolean =>
  members.length !== Object.keys(manifest.members).length ||
  members.some(
    ({ name, peer, token }) => token !== manifest.token || manifest.members[name] !== peer,
  );

/** Whether a backup has the overlay networks of a state, by their ids. */
export const hasNetworks = ({ keys }: Backup, resources: readonly Resource[]): boolean =>
  resources
    .filter(({ urn }) => urn.includes("OverlayNetwork$command:"))
    .map(({ outputs }) => unframed(String(outputs?.stdout)))
    .every((id) => keys.some(({ key }) => key === `/docker/network/v1.0/network/${id}`));

/** Whether a key belongs to the engines or the component, which keep their current keys. */
const isOurs = ({ api, key }: EtcdKey): boolean =>
  api === "v2"
    ? key.startsWith("/docker/")
    : Buffer.from(key, "base64").toString("latin1").startsWith("dockernet/");

/** Why a backup cannot be restored on these members; empty if it can. */
export function refusals(
  environment: string,
  backup: Backup,
  members: readonly MemberLook[],
  unpackedBytes: number,
): string[] {
  const { manifest } = backup;
  if (manifest.environment !== environment)
    return [`it is a backup of the environment ${manifest.environment}`];
  return members.flatMap(({ name, version, free }) => [
    ...(minor(version) === minor(manifest.etcd)
      ? []
      : [`it was taken from etcd ${manifest.etcd}, and ${name} has etcd ${version}`]),
    ...(free >= ROOM * unpackedBytes
      ? []
      : [
          `${name} has ${megabytes(free)} of free disk space for etcd, and the restore needs ${megabytes(ROOM * unpackedBytes)}`,
        ]),
  ]);
}

const minor = (version: string): string => version.split(".").slice(0, 2).join(".");

/** What a restore would lose, or why it is not needed; empty if the data is lost. */
export function cautions(backup: Backup, members: readonly MemberLook[]): string[] {
  const { manifest, keys } = backup;
  // A living member hands its networks on; without one, newer ones would be lost.
  const isLost = (key: EtcdKey) => !(members.some(({ healthy }) => healthy) && isOurs(key));
  const whole =
    !isOther(backup, members) &&
    members.some(
      (each) => each.healthy && changes(keys.filter(isLost), each.keys ?? []).length === 0,
    );
  const newer = members.flatMap((member) => {
    if (
      member.keys === undefined &&
      (member.healthy || (member.running && member.complaint === ""))
    ) {
      return [`${member.name} is running, but its keys cannot be read`];
    }
    const changed = changes(member.keys ?? [], keys).filter(isLost);
    const [one] = changed;
    if (one) {
      return [
        `${member.name} holds ${counted(changed.length, "key")} that the backup lacks or has with another value, such as ${readableKey(one)}`,
      ];
    }
    return !member.running &&
      member.complaint === "" &&
      member.written &&
      member.written > new Date(manifest.time)
      ? [
          `${member.name} does not run, and its data was written after the backup, at ${member.written.toISOString()}`,
        ]
      : [];
  });
  return [...(whole ? [`the cluster is healthy and holds every key of the backup`] : []), ...newer];
}

/** Describes the state of a member. */
export function stateOf({ name, running, healthy, written, complaint, keys }: MemberLook): string {
  const usable = complaint === "" ? "" : `, which etcd cannot use (${complaint})`;
  const data = written === undefined ? "no data" : `data written ${written.toISOString()}${usable}`;
  const quorum = healthy ? "running with a quorum" : "running without a quorum";
  return `${name}: ${running ? quorum : "not running"}, ${keys ? inKeys(digestOf(keys)) : data}`;
}

/** The steps of a restore, in order. */
export function stepsOf([first, ...others]: readonly MemberLook[]): string[] {
  const all = [first, ...others].flatMap((each) => each?.name ?? []);
  return [
    `stop etcd on ${all.join(", ")}, and set the data aside`,
    `start ${first?.name} from the backup, as a new cluster of one`,
    ...others.map(({ name }) => `let ${name} join it`),
    "run every check, and repair the engines' networks if some fail",
  ];
}
