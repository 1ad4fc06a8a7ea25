import { writeFiles } from "../compose/projects.ts";
import { etcdctl } from "../hosts/freshPair.ts";
import type { VmProject } from "../vms/project.ts";
import { etcdStore, redisStore, type Store } from "./writers.ts";

/** An edit of the program in ../vms/program.ts. */
export interface Story {
  readonly title: string;
  readonly vms: readonly string[];
  /** Edits the program for the story's beginning. */
  begin(project: VmProject): void;
  /** Makes the edit, and returns a function that takes the edit back. */
  edit(project: VmProject): () => void;
  /** Removes what an earlier case has rightly left on the hosts, if that would spare a step. */
  tidy?(project: VmProject): Promise<unknown>;
  /** True if the edit can be made again after it was kept. */
  readonly repeats?: true;
  /** True if there is no store before the edit. */
  readonly createsStore?: true;
  /** The step whose own work stops the store, also in a run that nobody interrupts. */
  readonly stopsStore?: string;
  store(project: VmProject): Store;
  /** Returns a script that describes a host, without the ids that differ from run to run. */
  lookAt(vm: string): string;
}

const OWN_FILES = `ls -d /var/lib/dockernet-* /etc/dockernet-* 2>/dev/null | grep -v dockernet-machine || :
  systemctl list-units --plain --no-legend --all 'dockernet-*' | awk '$2 == "loaded" { print $1, $3 }'`;

/** A member whose health check reaches all members has the certificates that the others trust. */
const ETCD = {
  store: etcdStore,
  lookAt: (vm: string) => `${OWN_FILES}
    [ -e /etc/dockernet-etcd-${vm} ] || exit 0
    ${etcdctl(vm, "member list")} | cut -d , -f 2,3,6 | sort
    ${etcdctl(vm, "endpoint health --cluster")} 2>&1 | grep -c 'is healthy'
    cmp ca.pem /var/lib/dockernet-etcd-${vm}/tls/ca.pem`,
};

const SWARM = {
  store: redisStore,
  lookAt: () => `${OWN_FILES}
    docker info --format '{{.Swarm.LocalNodeState}}'
    docker node ls --format '{{.Hostname}} {{.Status}} {{.Availability}} {{.ManagerStatus}}' 2>/dev/null | sort
    docker ps --all --format '{{.Names}} {{.State}} {{.Networks}} {{.Label "release"}}' | sort
    docker network ls --format '{{.Name}}' | sort`,
};

/** Returns the parts of a story that goes from one value to another. */
const switching = <T>(set: (project: VmProject, value: T) => void, from: T, to: T) => ({
  begin: (project: VmProject) => set(project, from),
  edit(project: VmProject) {
    set(project, to);
    return () => set(project, from);
  },
});

const setMembers = (project: VmProject, members: string[]): void => project.edit({ members });
const PAIR = ["e1", "e2"];
const TRIO = [...PAIR, "e3"];

/** The cloud deletes the old VM first, and gives the new VM another address. */
const replacing = (vm: string) => (project: VmProject) => {
  const before = project.vmNamed(vm);
  project.replace(vm, true);
  return () => project.editVm(vm, before);
};

/** The database stays on s2, and `web` on the manager. A third node runs a further service. */
function setShop(project: VmProject, { nodes, release }: { nodes: string[]; release: string }) {
  const image = project.plan().images.redis;
  const idle = {
    image,
    entrypoint: "sleep infinity",
    stop_signal: "SIGKILL",
    // The image's anonymous volume would count as data of the VM.
    tmpfs: ["/data"],
    restart: "always",
  };
  const hasThird = nodes.includes("s3");
  const services = {
    db: {
      image,
      command: "redis-server --appendonly yes --appendfsync always --protected-mode no",
      ports: ["6379:6379"],
      volumes: ["rows:/data"],
      restart: "always",
    },
    web: { ...idle, labels: { release }, scale: 2 },
    ...(hasThird && { jobs: idle }),
  };
  writeFiles(project.folder, { "compose.yaml": { services, volumes: { rows: null } } });
  const placement = { db: "s2", web: "s1", ...(hasThird && { jobs: "s3" }) };
  const expect = [{ from: "web", reaches: "db:6379" }];
  project.edit({ nodes, shop: { placement, expect, publishAddress: "0.0.0.0" } });
}

const TWO_NODES = { nodes: ["s1", "s2"], release: "one" };
const THREE_NODES = { nodes: ["s1", "s2", "s3"], release: "one" };

export const STORIES = {
  firstUp: {
    ...ETCD,
    title: "the first up of an etcd pair",
    vms: PAIR,
    ...switching(setMembers, [], PAIR),
    createsStore: true,
  },
  replacedMember: {
    ...ETCD,
    title: "the replacement of an etcd member's VM",
    vms: PAIR,
    begin: (project) => setMembers(project, PAIR),
    edit: replacing("e2"),
    repeats: true,
  },
  thirdMember: {
    ...ETCD,
    title: "from two etcd members to three",
    vms: TRIO,
    ...switching(setMembers, PAIR, TRIO),
  },
  twoMembers: {
    ...ETCD,
    title: "from three etcd members to two",
    vms: TRIO,
    ...switching(setMembers, TRIO, PAIR),
  },
  newCertificates: {
    ...ETCD,
    title: "new certificates for three etcd members",
    vms: TRIO,
    begin: (project) => setMembers(project, TRIO),
    edit(project) {
      const { rotation } = project.plan();
      project.edit({ rotation: String(Date.now()) });
      return () => project.edit({ rotation });
    },
    repeats: true,
  },
  addedWorker: {
    ...SWARM,
    title: "a worker is added",
    vms: THREE_NODES.nodes,
    ...switching(setShop, TWO_NODES, THREE_NODES),
    tidy: (project) => project.on("s3", "docker image prune --all --force"),
  },
  removedWorker: {
    ...SWARM,
    title: "a worker is removed",
    vms: THREE_NODES.nodes,
    ...switching(setShop, THREE_NODES, TWO_NODES),
  },
  replacedManager: {
    ...SWARM,
    title: "the replacement of the manager's VM",
    vms: TWO_NODES.nodes,
    begin: (project) => setShop(project, TWO_NODES),
    edit: replacing("s1"),
    // An engine that leaves a swarm disconnects its containers from the overlays.
    stopsStore: "update swarm-s2@s2",
    repeats: true,
  },
  release: {
    ...SWARM,
    title: "a release",
    vms: TWO_NODES.nodes,
    ...switching(setShop, TWO_NODES, { ...TWO_NODES, release: "two" }),
  },
} satisfies Record<string, Story>;
