import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { formerServicesOf } from "../../../components/compose/plan/formerServices.ts";
import { historyOf } from "../../../components/compose/plan/history.ts";
import { trialIn } from "../../../components/compose/prove/expect/trial.ts";
import { deployedMembers } from "../../../components/etcd/args/harmfulFlags.ts";
import { membersWithout } from "../../../components/etcd/certificates/rotation.ts";
import { unjoinedMembers } from "../../../components/etcd/members/recordedRoster.ts";
import { readRoster } from "../../../components/etcd/members/rosterRules.ts";
import { membersListedBy, nodesListedBy } from "../../../components/host/machines/clusters.ts";
import {
  machineOf,
  nameOfMachine,
  variablesOf,
} from "../../../components/host/machines/recorded.ts";
import { isSuperseded, issueIn, leftTokenOf } from "../../../components/host/machines/serials.ts";
import { storageSerialIn } from "../../../components/host/machines/vmVariables.ts";
import { recordedOutput } from "../../../components/internal/shell/frame.ts";
import { digest } from "../../../components/internal/util/digest.ts";
import { nameIn, typeIn } from "../../../components/internal/util/urn.ts";
import { handoverProblem } from "../../../components/swarm/cluster/handover.ts";
import { undeclaredNodeIds } from "../../../components/swarm/cluster/leavers.ts";
import { idsOf } from "../../../lab/operate/orphans/state.ts";
import { keptDataOf } from "../../../lab/operate/state/keptData.ts";
import { etcdAdvice } from "../../../lab/recovery/losses.ts";
import { recordedSwarms } from "../../../lab/recovery/recordedSwarms.ts";
import { inPlain, type StateResource } from "../../../lab/recovery/state.ts";
import { recordedOwner } from "../../../stacks/settings/renamed.ts";
import { decryptedResources } from "./decrypted.ts";

// What the readers of the state answer for the stored state of each release. The answers are kept
// beside the states, so a renamed variable or a changed reader shows as a changed line.

type State = readonly StateResource[];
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
  const readers = [ofStack, ofMachines, ofSteps, ofEtcd, ofSwarms, ofCompose];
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
const each = (question: string, state: State, read: (resource: StateResource) => unknown) =>
  state.map((resource): Answer => [`${question} ${nameIn(resource.urn)}`, read(resource)]);
const outputOf = ({ outputs }: StateResource) => recordedOutput(String(outputs?.stdout));

const ofStack = (state: State): Answer[] => [
  ["owner", recordedOwner(state)],
  ["ids", digestOf(state.map(idsOf))],
  ["kept data", keptDataOf(state)],
];

function ofMachines(state: State): Answer[] {
  const machines = state.flatMap((resource) => machineOf(resource) ?? []);
  const tokens = state.flatMap((resource) => leftTokenOf(resource) ?? []);
  return [
    ["machines", [...new Set(machines.map((machine) => nameOfMachine(machine, state)))]],
    ["machine of each resource", digestOf(state.map(machineOf))],
    ...each("serial step", state, ({ outputs }) => issueIn(outputs?.environment)),
    ...each("token step", state, leftTokenOf),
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
  const scripts = named(state, /command:\w+:Command::/).map(variablesOf);
  return [
    ["step ids", digestOf(scripts.map(({ STEP }) => STEP))],
    ["receipts", digestOf(scripts.map((v) => [v.dockernet_object, v.dockernet_run]))],
    ["disks", [...new Set(scripts.flatMap((v) => storageSerialIn(v) ?? []))]],
    [
      "secret variables",
      [...new Set(scripts.flatMap((v) => v.dockernet_secrets?.split(" ") ?? []))].filter(Boolean),
    ],
    ...each("engine", named(state, /:DockerEngine\$command/), (resource) => {
      const { OWNER, FORMER_OWNER = "" } = variablesOf(resource);
      return [OWNER, FORMER_OWNER];
    }),
    ...each("volume", named(state, /Command::.*-free$/), (resource) => variablesOf(resource).OWNER),
    ...each("guard", named(state, /:PortGuard\$command/), (resource) => {
      const { NAME, OWNER, ADDRESSES, ADMITTED } = variablesOf(resource);
      return [NAME, OWNER, ADDRESSES?.split(" "), digestOf(ADMITTED?.split("\n"))];
    }),
    ...each("probe", named(state, /Command::.*-probe$/), ({ outputs }) => {
      const text = String(outputs?.stdin);
      return [/^# (\w+)\n/.exec(text)?.[1], digestOf(trialIn(text) ?? null)];
    }),
  ];
}

function ofEtcd(state: State): Answer[] {
  const runs = state.map(variablesOf);
  const members = runs.filter(({ PEER_PORT }) => PEER_PORT !== undefined);
  const [lastMember] = named(state, /:EtcdMember\$.*command:remote/).slice(-1);
  return [
    ["etcd members", members.map((v) => [v.NAME, v.TOKEN, v.ADDRESS, Number(v.PEER_PORT), v.DISK])],
    ["etcd flags", deployedMembers(runs, members[0]?.TOKEN, [])],
    ["members with another CA", membersWithout("other", runs)],
    ["advice after a loss", etcdAdvice(state.filter((resource) => resource !== lastMember)).length],
    ...each("quorum", named(state, /Command::etcd-quorum@/), (resource) => {
      const { TOKEN, ROSTER } = variablesOf(resource);
      return [membersListedBy(resource), TOKEN, ROSTER];
    }),
    ...each("roster", named(state, /Command::etcd-roster$/), (resource) => {
      const listed = readRoster(outputOf(resource)).members;
      const names = listed.map(({ memberName }) => memberName);
      const moved = listed.map((member, index) => (index ? { ...member, hostId: "new" } : member));
      return {
        isOfEarlierRelease: variablesOf(resource).TEXT === undefined,
        unjoined: [
          unjoinedMembers(listed, runs, []),
          unjoinedMembers(moved, runs, []),
          unjoinedMembers(moved, runs, names),
        ],
      };
    }),
    ...each("certificates", named(state, /Command::etcd-certificates$/), (resource) => {
      const { TOKEN, ROTATION, DISCARDED = "", KEEPS_CA = "" } = variablesOf(resource);
      return [TOKEN, ROTATION, DISCARDED, KEEPS_CA];
    }),
  ];
}

function ofSwarms(state: State): Answer[] {
  const newcomer = [{ nodeName: "new", address: "198.51.100.7", role: "manager" }];
  const nodes = named(state, /:SwarmCluster\$command/).filter((one) => variablesOf(one).ADDRESS);
  return [
    [
      "swarms",
      recordedSwarms(state).map(({ name, nodes }) => [
        name,
        nodes.map(({ machine, ...node }) => node),
      ]),
    ],
    ["undeclared nodes", undeclaredNodeIds(state, "swarm", [])],
    ["handover is refused", handoverProblem(state, "swarm", newcomer, undefined) !== undefined],
    ...each("roles", named(state, /Command::swarm-roles(@|$)/), (resource) => {
      const { CLUSTER, LEAVERS = "" } = variablesOf(resource);
      return [CLUSTER, nodesListedBy(resource), LEAVERS];
    }),
    ...each("node", nodes, (resource) => {
      const { CLUSTER, JOIN, POOLS, REMOVED = "" } = variablesOf(resource);
      return [CLUSTER ?? /^cluster (\w+)$/m.exec(outputOf(resource))?.[1], JOIN, POOLS, REMOVED];
    }),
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
