import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { formerServicesOf } from "../../../components/compose/plan/formerServices.ts";
import { historyOf } from "../../../components/compose/plan/history.ts";
import { deployedMembers } from "../../../components/etcd/args/harmfulFlags.ts";
import { membersWithout } from "../../../components/etcd/certificates/rotation.ts";
import { unjoinedMembers } from "../../../components/etcd/members/recordedRoster.ts";
import { readRoster } from "../../../components/etcd/members/rosterRules.ts";
import { recordedServicesIn } from "../../../components/host/data/recorded.ts";
import { machineOf, nameOfMachine } from "../../../components/host/machines/recorded.ts";
import { inPlain } from "../../../components/internal/state/fromExport.ts";
import {
  EtcdCertificatesRecord,
  EtcdMemberRecord,
  EtcdQuorumRecord,
  EtcdRosterRecord,
} from "../../../components/internal/state/records/etcd.ts";
import {
  DockerEngineRecord,
  GuardRecord,
} from "../../../components/internal/state/records/host.ts";
import { probeRecordOf } from "../../../components/internal/state/records/probe.ts";
import {
  OwnerRecord,
  ReceiptRecord,
  SecretsRecord,
  StepIdRecord,
} from "../../../components/internal/state/records/script.ts";
import {
  SwarmNodeRecord,
  SwarmRolesRecord,
  SwarmStackRecord,
} from "../../../components/internal/state/records/swarm.ts";
import {
  isSuperseded,
  SerialRecord,
  TokenRecord,
  VmRecord,
} from "../../../components/internal/state/records/vm.ts";
import { isCommand, type StoredResource } from "../../../components/internal/state/resource.ts";
import { scriptRunOf } from "../../../components/internal/state/scriptRun.ts";
import { digest } from "../../../components/internal/util/digest.ts";
import { nameIn, typeIn } from "../../../components/internal/util/urn.ts";
import { undeclaredNodeIds } from "../../../components/swarm/cluster/leavers.ts";
import { idsOf } from "../../../lab/operate/orphans/state.ts";
import { keptDataOf } from "../../../lab/operate/state/keptData.ts";
import { etcdAdvice } from "../../../lab/recovery/losses.ts";
import { recordedSwarms } from "../../../lab/recovery/recordedSwarms.ts";
import { recordedOwner } from "../../../stacks/settings/renamed.ts";
import { decryptedResources } from "./decrypted.ts";

// What the readers of the state answer for the stored state of each release. The answers are kept
// beside the states, so a renamed variable or a changed reader shows as a changed line.

type State = readonly StoredResource[];
type Answer = readonly [question: string, answer: unknown];

export const recordings = (): string[] =>
  readdirSync(new URL("states", import.meta.url)).map((file) => file.replace(".json.gz", ""));

const fileOf = (recording: string) => new URL(`answers/${recording}.txt`, import.meta.url);

export const keptAnswers = (recording: string): string[] =>
  readFileSync(fileOf(recording), "utf8").trimEnd().split("\n");

export const keepAnswers = (recording: string): void =>
  writeFileSync(fileOf(recording), `${answersOf(recording).join("\n")}\n`);

export function answersOf(recording: string): string[] {
  const state = decryptedResources(recording).map(inPlain);
  const readers = [ofStack, ofMachines, ofSteps, ofEtcd, ofSwarms, ofCompose, ofStores];
  return readers
    .flatMap((read) => read(state))
    .filter(([, answer]) => answer !== undefined)
    .map(([question, answer]) => `${question}: ${JSON.stringify(answer, shortened)}`);
}

/** Keys and certificates would bury the other answers. */
function shortened(_: string, value: unknown): unknown {
  if (value instanceof Map) return Object.fromEntries(value);
  return typeof value === "string" && value.length > 70 ? `#${digest(value)}` : value;
}

const digestOf = (value: unknown) => digest(JSON.stringify(value, shortened));
const named = (state: State, pattern: RegExp) => state.filter(({ urn }) => pattern.test(urn));
const each = (question: string, state: State, read: (resource: StoredResource) => unknown) =>
  state.map((resource): Answer => [`${question} ${nameIn(resource.urn)}`, read(resource)]);

const eachRecord = <Values>(
  question: string,
  state: State,
  { read }: { read: (resource: StoredResource) => Values | undefined },
  answer: (values: Values) => unknown,
) =>
  each(question, state, (resource) => {
    const values = read(resource);
    return values && answer(values);
  });

const ofStack = (state: State): Answer[] => [
  ["owner", recordedOwner(state)],
  ["ids", digestOf(state.map(idsOf))],
  ["kept data", keptDataOf(state)],
];

function ofMachines(state: State): Answer[] {
  const machines = state.flatMap((resource) => machineOf(resource) ?? []);
  const tokens = TokenRecord.readAll(state);
  return [
    ["machines", [...new Set(machines.map((machine) => nameOfMachine(machine, state)))]],
    ["machine of each resource", digestOf(state.map(machineOf))],
    ...each("serial step", state, SerialRecord.read),
    ...each("token step", state, TokenRecord.read),
    [
      "superseded",
      tokens.flatMap(({ id, serial }) => [
        isSuperseded(id, serial, state),
        isSuperseded(id, "other", state),
      ]),
    ],
  ];
}

function ofSteps(state: State): Answer[] {
  const scripts = state.filter(isCommand);
  const receipts = scripts.map(ReceiptRecord.read);
  return [
    ["step ids", digestOf(scripts.map((script) => StepIdRecord.read(script)?.stepId))],
    ["receipts", digestOf(receipts.map((receipt) => [receipt?.object, receipt?.run]))],
    ["disks", [...new Set(VmRecord.readAll(state).flatMap((vm) => vm.storageSerial ?? []))]],
    ["secret variables", [...new Set(SecretsRecord.readAll(state).flatMap(({ names }) => names))]],
    ...eachRecord("engine", state, DockerEngineRecord, (engine) => [
      engine.owner,
      engine.formerOwner,
    ]),
    ...eachRecord("volume", named(state, /-free$/), OwnerRecord, ({ owner }) => owner),
    ...eachRecord("guard", state, GuardRecord, ({ claimName, owner, addresses, admitted }) => [
      claimName,
      owner,
      addresses,
      digestOf(admitted),
    ]),
    ...each("probe", named(state, /Command::.*-probe$/), (step) => {
      const { subject, trial = null } = probeRecordOf(scriptRunOf(step));
      return [subject, digestOf(trial)];
    }),
  ];
}

function ofEtcd(state: State): Answer[] {
  const members = EtcdMemberRecord.readAll(state);
  const deployed = deployedMembers(state, members[0]?.token, []);
  const lastMember = state.findLast(EtcdMemberRecord.read);
  return [
    [
      "etcd members",
      members.map((one) => [one.memberName, one.token, one.address, one.peerPort, one.disk]),
    ],
    ["etcd flags", deployed.map(({ memberName, flags }) => ({ memberName, flags }))],
    ["members with another CA", membersWithout("other", members)],
    ["advice after a loss", etcdAdvice(state.filter((resource) => resource !== lastMember)).length],
    ...eachRecord("quorum", state, EtcdQuorumRecord, (quorum) => [
      quorum.members,
      quorum.token,
      quorum.rosterDigest,
    ]),
    ...eachRecord("roster", state, EtcdRosterRecord, ({ text, isUnproven }) => {
      const listed = readRoster(text).members;
      const names = listed.map(({ memberName }) => memberName);
      const moved = listed.map((member, index) => (index ? { ...member, hostId: "new" } : member));
      return {
        isOfEarlierRelease: isUnproven,
        unjoined: [
          unjoinedMembers(listed, members, []),
          unjoinedMembers(moved, members, []),
          unjoinedMembers(moved, members, names),
        ],
      };
    }),
    ...eachRecord(
      "certificates",
      state,
      EtcdCertificatesRecord,
      ({ token, rotation, discarded, keepsCa }) => [token, rotation, discarded, keepsCa],
    ),
  ];
}

function ofSwarms(state: State): Answer[] {
  const first = SwarmNodeRecord.readAll(state).find(({ isFirstManager }) => isFirstManager);
  return [
    [
      "swarms",
      recordedSwarms(state).map(({ name, nodes }) => [
        name,
        nodes.map(({ machine, ...node }) => node),
      ]),
    ],
    ["undeclared nodes", undeclaredNodeIds(state, "swarm", [])],
    ...eachRecord("roles", state, SwarmRolesRecord, ({ clusterId, nodes, leaverIds }) => [
      clusterId,
      nodes.map(({ id, nodeName, role }) => ({ id, nodeName, role })),
      leaverIds.join(" "),
    ]),
    ...eachRecord("node", state, SwarmNodeRecord, (node) => [
      node.clusterId,
      node.isFirstManager ? null : first?.address,
      node.pools.join(" "),
      node.removedId,
    ]),
    ...each("stack of node", state, (step) =>
      SwarmNodeRecord.read(step) ? SwarmStackRecord.read(step) : undefined,
    ),
  ];
}

function ofCompose(state: State): Answer[] {
  const projects = state.filter(({ urn }) => typeIn(urn) === "dockernet:index:ComposeProject");
  return [
    ...each("services of", projects, ({ urn }) => formerServicesOf(historyOf([urn], state))),
    ...each("history of", projects, ({ urn }) => {
      const { containers, images, objects, digests } = historyOf([urn], state);
      return digestOf({ containers, images, objects, digests });
    }),
  ];
}

function ofStores(state: State): Answer[] {
  return recordedServicesIn(state)
    .filter(({ mounts }) => mounts.length > 0)
    .map(({ title, component, mounts }) => [`stores of ${title} of ${component}`, mounts]);
}
