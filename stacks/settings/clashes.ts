import { parseStanding, STANDING, type Standing } from "../../components/host/index.ts";
import {
  EtcdMemberRecord,
  type FactScript,
  type Facts,
  hostNameOf,
  ownerOf,
  readFacts,
  type StoredResource,
  SwarmNodeRecord,
  shellScript,
} from "../../components/internal/index.ts";
import { type Claim, claimId, claimsOn } from "./claims.ts";
import type { AskOwnHost } from "./emptiedHosts.ts";
import type { OwnHost } from "./hosts.ts";
import { readHostRecord } from "./knownHosts.ts";
import { stackOutputs } from "./lastOutputs.ts";
import { nameOnHosts } from "./names.ts";
import { LOOK_SEC, obstacleFacts, obstaclesIn } from "./obstacles.ts";
import type { Config } from "./resolved.ts";

// Finds what other environments and programs hold on the user's hosts, before anything is declared.
// A host that cannot tell yields no clash, because each step checks again before it creates.

const component = (path: string): URL => new URL(`../../components/${path}`, import.meta.url);

interface Answer {
  readonly host: OwnHost;
  readonly claims: readonly Claim[];
  readonly printed: string;
}

/** Returns a message (`SETTING: message`) for each setting that clashes on a host. */
export async function findClashes(
  config: Config,
  state: readonly StoredResource[],
  ask: AskOwnHost,
): Promise<string[]> {
  const living = config.hosts.filter(({ gone }) => !gone);
  const perHost = living.map(async (host): Promise<Answer[]> => {
    const claims = newClaims(config, host, state);
    if (claims.length === 0) return [];
    const printed = await ask(host, questionFor(config, host, claims, state));
    return typeof printed === "string" ? [{ host, claims, printed }] : [];
  });
  const answers = (await Promise.all(perHost)).flat();
  const clashes = answers.flatMap((answer) => clashesIn(answer, config));
  clashes.push(...nodeLabelClashes(answers, config));
  const firstOfEachSetting = clashes.filter(
    ({ setting }, index) => clashes.findIndex((each) => each.setting === setting) === index,
  );
  return firstOfEachSetting.map(({ setting, what }) => `${setting}: ${what}`);
}

/** Leaves out what an earlier update has claimed, so that an unchanged update asks nothing. */
function newClaims(config: Config, { name }: OwnHost, state: readonly StoredResource[]): Claim[] {
  const isNode = state.some((each) => hostNameOf(each) === name && SwarmNodeRecord.read(each));
  // The steps of a swarm node change its role and its pool themselves.
  const claims = claimsOn(config, name).filter(
    ({ kind }) => !isNode || (kind !== "role" && kind !== "pool"),
  );
  if (stackOutputs(state) === undefined) return claims;
  const recorded = readHostRecord(config.identity.stack, state).hosts.find(
    (host) => host.name === name,
  );
  if (!recorded?.login) return claims;
  const { claims: held } = recorded;
  return held ? claims.filter((claim) => !held.includes(claimId(claim))) : [];
}

const valuesOf = (claims: readonly Claim[], wanted: Claim["kind"]): string[] =>
  claims.filter(({ kind }) => kind === wanted).map(({ value }) => value);

/** Prints `labels ID NAME STORE` for each node of the swarm, on a manager. */
const NODE_LABELS = `ids=$(try_engine node ls --quiet) && try_on_objects node "$ids" node inspect --format \\
  'labels {{.ID}} {{with .Spec.Labels}}{{index . "dockernet.host"}} {{index . "store"}}{{end}}'`;

function questionFor(
  config: Config,
  host: OwnHost,
  claims: readonly Claim[],
  state: readonly StoredResource[],
): string {
  const names = valuesOf(claims, "name");
  const wanted = { names, subnets: valuesOf(claims, "subnet"), ports: valuesOf(claims, "port") };
  const obstacles = obstacleFacts(config.identity, wanted);
  // A host on which `up` has yet to install Docker has no Docker objects.
  const scripts: FactScript[] = [
    { ...obstacles, call: `has_program docker || engine() { :; }\n${obstacles.call}` },
  ];
  const etcdPorts = valuesOf(claims, "etcd");
  if (etcdPorts.length > 0) scripts.push(etcdPortFacts(config, host, etcdPorts, state));
  if (claims.some(({ kind }) => kind === "role" || kind === "store")) {
    scripts.push(
      {
        script: component("overlay/engine/engine.sh"),
        call: "owned | cut -f 3 | sed 's/^/store /'",
      },
      {
        script: component("swarm/cluster/node.sh"),
        variables: { LOOK_SEC },
        call: [`print_swarm_settings | sed 's/^/settings /'`, NODE_LABELS, STANDING].join("\n"),
      },
    );
  }
  return `${shellScript(scripts)}\nexit 0`;
}

/** The member's checks stop at the first conflict, so they run once for each port. */
function etcdPortFacts(
  config: Config,
  { name, address }: OwnHost,
  ports: readonly string[],
  state: readonly StoredResource[],
): FactScript {
  const calls = ports.map(
    (port) => `CLIENT_PORT=${port} PEER_PORT=${port}\nlook owner listeners | sed 's/^/${port}./'`,
  );
  return {
    script: component("etcd/scripts/member.sh"),
    variables: {
      NAME: nameOnHosts(config, name),
      ADDRESS: address,
      TOKEN: EtcdMemberRecord.readAll(state)[0]?.token ?? "",
      OWNER: ownerOf(config.identity),
      LOOK_SEC,
    },
    call: ["as_root", ...calls].join("\n"),
  };
}

interface Clash {
  readonly setting: string;
  readonly what: string;
}

function clashesIn({ host, claims, printed }: Answer, config: Config): Clash[] {
  const facts = readFacts(printed);
  const standing = parseStanding(printed);
  const swarm = standing instanceof Error || standing.state === "inactive" ? undefined : standing;
  return claims.flatMap((claim) => {
    const clash = clashOf(claim, config, facts, swarm);
    return clash ? { ...clash, what: `on ${host.name}, ${clash.what}` } : [];
  });
}

const ONE_STORE =
  "An engine has only one cluster store, and then no swarm, so the lab overlay shares its engines " +
  "with no other overlay. Use other hosts, or the labs etcd and swarm in every environment";

function clashOf(
  claim: Claim,
  config: Config,
  facts: Facts,
  swarm: Standing | undefined,
): Clash | undefined {
  const { kind, value, setting } = claim;
  const clash = (what: string | undefined, fix: string) =>
    what ? { setting, what: `${what}; ${fix}` } : undefined;
  if (kind === "name") return clash(obstaclesIn(facts).get(value), "choose other hosts");
  if (kind === "subnet" || kind === "port")
    return clash(obstaclesIn(facts).get(claimId(claim)), `choose another ${kind}`);
  if (kind === "etcd") {
    const said = facts.get(`${value}.check.owner`) || facts.get(`${value}.check.listeners`);
    return said ? { setting, what: said.replace(/^etcd member \S+: /, "") } : undefined;
  }
  if (kind === "pool") {
    const [, pool = value] = /\[(.*)\]/.exec(facts.get("settings") ?? "") ?? [];
    return clash(pool === value ? undefined : `the swarm has the pool ${pool}`, "set that pool");
  }

  const storeOwner = facts.get("store");
  if (storeOwner && storeOwner !== ownerOf(config.identity)) {
    const what = `the engine keeps its networks in the etcd of environment ${storeOwner}`;
    return { setting: "labs", what: `${what}. ${ONE_STORE}` };
  }
  if (!swarm) return undefined;
  if (kind === "store") return { setting, what: `the engine is in a swarm. ${ONE_STORE}` };
  return roleClash(claim, config, swarm);
}

/** The environment's steps would take the node out of its swarm, or change the node's role. */
function roleClash({ value, setting }: Claim, config: Config, swarm: Standing): Clash | undefined {
  const [first] = config.hosts;
  const managers = swarm.managers.map(({ address }) => address);
  if (first && managers.length > 0 && !managers.includes(first.address)) {
    const what = `the engine is in the swarm of ${managers.join(", ")}, which ${first.name} does not manage`;
    return { setting: "hosts", what: `${what}; list a manager of that swarm first` };
  }
  const role = swarm.isManager ? "manager" : "worker";
  if (swarm.state !== "active" || role === value) return undefined;
  const what = `the engine is a ${role} of a swarm, and would become a ${value}`;
  return { setting, what: `${what}; set the number of that swarm's managers, ${managers.length}` };
}

/** An update would rewrite the labels by which another environment's services find their node. */
function nodeLabelClashes(answers: readonly Answer[], config: Config): Clash[] {
  const nodes = answers.flatMap(({ printed }) => readFacts(printed).all("labels"));
  const clashes: Clash[] = [];
  for (const { host, claims, printed } of answers) {
    if (!claims.some(({ kind }) => kind === "role")) continue;
    const id = readFacts(printed).get("node");
    const [, name, store] = nodes.find((line) => line.startsWith(`${id} `))?.split(" ") ?? [];
    if (name && name !== host.name) {
      const what = `${host.name} is the node ${name} of a running swarm; give the host that name`;
      clashes.push({ setting: "hosts", what });
    } else if (store && host !== config.hosts[0]) {
      const what = `${host.name} is the first host of a running swarm; list that host first`;
      clashes.push({ setting: "hosts", what });
    }
  }
  return clashes;
}
