import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { run } from "../../../components/internal/util/run.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { containerOf, firewall, on } from "../../support/environment/onNode.ts";
import { type Fault, survives } from "../../support/environment/survives.ts";
import { losingImageOf } from "../../support/swarm/lostImage.ts";

const SMALL_DISK = readFileSync(
  new URL("../../support/hosts/small-disk.sh", import.meta.url),
  "utf8",
);
/** The folder in which an engine stores its swarm membership: certificates and the Raft log. */
const DATA = "/var/lib/docker/swarm";
/** The folder in which an engine stores each container's configuration and logs. */
const CONTAINERS = "/var/lib/docker/containers";
const taskOf = (service: string) =>
  `$(docker ps --quiet --filter label=com.docker.swarm.service.name=${service})`;
const STATE = "docker info --format '{{.Swarm.LocalNodeState}}'";
/** Matches the errors that a swarm manager reports while it has no quorum. */
const NO_LEADER = "does not have a leader|deadline exceeded";
const PAGE = "curl -fsS -m 5 http://127.0.0.1:5000/ >/dev/null";

/** Waits until a command on a node prints a line that matches `pattern`. */
const prints = (lab: Environment, node: number, command: string, pattern: string) => {
  const wait = 'until sh -c "$0" 2>&1 | grep -Eq -e "$1"; do sleep 0.5; done';
  return run("docker", [
    "exec",
    containerOf(lab, node),
    "timeout",
    "120",
    "sh",
    "-c",
    wait,
    command,
    pattern,
  ]);
};
/**
 * The patterns for a node's state. A newly elected leader may report a lost node as "unknown" for a
 * long time, so that also counts as down.
 */
const STATES = { ready: "ready", down: "down|unknown" };
/** Waits until a swarm manager reports a node as `ready` or `down`. */
const says = (lab: Environment, manager: number, node: number, state: "ready" | "down") =>
  prints(
    lab,
    manager,
    `docker node inspect --format '{{.Status.State}}' docker-node${node}`,
    STATES[state],
  );

const ENGINE = "docker.socket docker";
/** Stops a node's Docker engine, runs a script on the node, and starts the engine again. */
const changed = (lab: Environment, node: number, script: string) =>
  on(lab, node, `systemctl stop ${ENGINE}; ${script}; systemctl start ${ENGINE}`);

const off = async (lab: Environment, ...nodes: number[]) => {
  const containers = nodes.map((node) => containerOf(lab, node));
  await run("docker", ["kill", ...containers]);
  return async () => {
    await run("docker", ["start", ...containers]);
    for (const node of nodes) await says(lab, 1, node, "ready");
  };
};

/**
 * Returns a fault that blocks the worker's `ports` in both directions, then waits until `command`
 * on `node` prints `pattern`.
 */
const closed =
  (
    ports: readonly (readonly [protocol: string, port: number])[],
    node: number,
    command: string,
    pattern: string,
  ): Fault["cause"] =>
  async (lab) => {
    const rules = ports.flatMap(([protocol, port]) =>
      ["INPUT", "OUTPUT"].flatMap((chain) =>
        ["--dport", "--sport"].map(
          (side) => `${chain} --protocol ${protocol} ${side} ${port} --jump DROP`,
        ),
      ),
    );
    const open = await firewall(lab, 4, ...rules);
    await prints(lab, node, command, pattern);
    return open;
  };

/**
 * Waits until a container on a manager node has the IP address that the swarm allocated to it,
 * rather than an address that the local engine picked.
 */
const hasManagedAddress = (lab: Environment, node: number, container: string) =>
  prints(
    lab,
    node,
    `curl -gsS --unix-socket /var/run/docker.sock 'http://engine/tasks?filters={"runtime":["attachment"]}' |
      sed 's/"ContainerID"/\\n/g' | grep "$(docker inspect --format '{{.Id}}.*"{{.NetworkSettings.Networks.demo.IPAddress}}/' ${container})"`,
    "NetworksAttachments",
  );

/**
 * Creates a task on a node that ignores SIGTERM and so hangs while stopping. Returns a function
 * that kills the task.
 */
async function stoppingTask(lab: Environment, node: number) {
  await on(
    lab,
    1,
    `docker service create --detach --name slow --constraint node.hostname==docker-node${node} --stop-grace-period 1h \
      --no-resolve-image "$(docker inspect --format '{{.Image}}' test12)" \
      sh -c 'trap "echo stopping" TERM; echo started; while :; do sleep 1; done'`,
  );
  await prints(lab, node, `docker logs ${taskOf("slow")}`, "^started$");
  await on(lab, 1, "docker service rm slow");
  await prints(lab, node, `docker logs ${taskOf("slow")}`, "^stopping$");
  return () => on(lab, node, `docker kill ${taskOf("slow")}`);
}

const NODES = "11.1-nodes";

survives(
  "an environment with the swarm lab on three managers and a worker",
  {
    settings: { labs: ["swarm"], swarm: { nodes: 4, managers: 3, slowness: 2 } },
    fill: (lab) =>
      on(
        lab,
        1,
        `docker exec ${taskOf("redis")} redis-cli set kept yes
        docker service create --detach --name mine --constraint node.role==manager --no-resolve-image \
          "$(docker inspect --format '{{.Image}}' test12)" sleep infinity`,
      ),
    kept: (lab) =>
      on(
        lab,
        1,
        `docker info --format '{{.Swarm.Cluster.ID}}'; docker service inspect --format '{{.ID}}' mine
        docker exec ${taskOf("redis")} redis-cli get kept`,
      ),
  },
  [
    {
      title:
        "keeps serving the application and accepts service updates while one manager is powered off",
      cause: async (lab) => {
        const powerOn = await off(lab, 3);
        await says(lab, 1, 3, "down");
        await on(lab, 1, `${PAGE}; docker service update --detach --env-add X=1 mine`);
        return async () => {
          // Simulate a busy engine that misses a peer's gossip reply while joining the overlay
          // network. The engine then waits for the reply for so long that its container's
          // attachment times out.
          const { hosts } = await lab.outputs();
          const answers = `OUTPUT -d ${hosts["docker-node3"]?.address} --protocol tcp --dport 7946`;
          const open = await firewall(lab, 1, `${answers} --jump DROP`);
          await powerOn();
          await prints(lab, 3, "systemctl is-active docker", "^active$");
          await open();
        };
      },
      finds: [NODES, "ssh"],
      holds: async (lab) => {
        await prints(lab, 3, "systemctl is-active dockernet-swarm-reattach", "^inactive$");
        await hasManagedAddress(lab, 3, "test14");
      },
    },
    {
      title: "keeps serving the application without a quorum while two managers are powered off",
      cause: async (lab) => {
        const end = await off(lab, 2, 3);
        await prints(lab, 1, "timeout 60 docker node ls", NO_LEADER);
        await on(lab, 1, PAGE);
        return end;
      },
      finds: [NODES, "swarm-managers"],
      repair: "lab recover",
    },
    {
      title: "lab recover repairs a manager whose Raft log is corrupt",
      cause: async (lab) => {
        const damage = `for log in ${DATA}/raft/wal-v3-encrypted/*.wal; do
          dd if=/dev/urandom of="$log" bs=1 seek=2000 count=4000 conv=notrunc 2>/dev/null; done`;
        await changed(lab, 3, damage);
        await prints(lab, 3, STATE, "^error$");
        await says(lab, 1, 3, "down");
      },
      finds: [NODES, "swarm-error"],
      repair: "lab recover",
    },
    {
      title: "pulumi up promotes a manager again that was demoted manually",
      cause: async (lab) => {
        await on(lab, 1, "docker node demote docker-node2");
        await prints(lab, 2, "docker info --format '{{.Swarm.ControlAvailable}}'", "false");
      },
      finds: [NODES, "swarm-role"],
      repair: "pulumi up",
    },
    {
      title: "lab recover repairs the swarm after the first manager was demoted manually",
      cause: async (lab) => {
        await on(lab, 2, "docker node demote docker-node1");
        await prints(lab, 1, "docker info --format '{{.Swarm.ControlAvailable}}'", "false");
      },
      repair: "lab recover",
    },
    {
      title: "pulumi up demotes a worker again that was promoted manually",
      cause: async (lab) => {
        await on(lab, 1, "docker node promote docker-node4");
        await prints(lab, 4, "docker info --format '{{.Swarm.ControlAvailable}}'", "true");
      },
      finds: [NODES, "swarm-role"],
      repair: "pulumi up",
      holds: async (lab) =>
        assert.match(
          new X509Certificate(await on(lab, 4, `cat ${DATA}/certificates/swarm-node.crt`)).subject,
          /^OU=swarm-worker$/m,
        ),
    },
    {
      title:
        "serves the application again without a repair after all engines stop and start at once",
      cause: async (lab) => {
        const all = (verb: string) =>
          Promise.all([1, 2, 3, 4].map((node) => on(lab, node, `systemctl ${verb} ${ENGINE}`)));
        await all("stop");
        return async () => {
          await all("start");
          for (const node of [1, 2, 3, 4]) await says(lab, 1, node, "ready");
          await prints(lab, 1, `${PAGE} && echo answers`, "^answers$");
        };
      },
      finds: ["11.4-web", "engine"],
      // Standalone containers still need `lab recover`: the engine tries to start each only once,
      // and the node's reattach service retries only failed network attachments.
      repair: "lab recover",
    },
    {
      title:
        "reports the firewall rule that cuts the first manager off, and recovers once it is removed",
      cutsGossip: true,
      cause: async (lab) => {
        const { hosts } = await lab.outputs();
        const others = [2, 3].map((node) => hosts[`docker-node${node}`]?.address);
        const rules = others.flatMap((address) => [
          `INPUT -s ${address} -j DROP`,
          `OUTPUT -d ${address} -j DROP`,
        ]);
        const end = await firewall(lab, 1, ...rules);
        await says(lab, 2, 1, "down");
        return end;
      },
      finds: [NODES, "firewall-rule"],
    },
    {
      title:
        "pulumi up rejoins a worker that left, although the join token in the state was rotated",
      cause: async (lab) => {
        await on(lab, 4, "docker swarm leave");
        await on(lab, 1, "docker swarm join-token --quiet --rotate worker");
        await says(lab, 1, 4, "down");
      },
      finds: [NODES, "swarm-left"],
      repair: "pulumi up",
    },
    {
      title: "lab recover rejoins a worker that was removed with docker node rm",
      cause: (lab) => on(lab, 1, "docker node rm --force docker-node4"),
      finds: [NODES, "swarm-removed"],
      repair: "lab recover",
    },
    {
      title:
        "pulumi up rejoins a manager that left while one of its containers was on the overlay network",
      cause: async (lab) => {
        const endTask = await stoppingTask(lab, 2);
        // The first `docker swarm leave` waits 15 s for the hanging task, then stops the swarm node
        // without leaving. The second attempt has nothing to wait for, and succeeds.
        await assert.rejects(on(lab, 2, "docker swarm leave --force"), /context deadline exceeded/);
        await on(lab, 2, "docker swarm leave --force");
        await endTask();
        await says(lab, 1, 2, "down");
      },
      finds: [NODES, "swarm-left"],
      repair: "pulumi up",
    },
    {
      title: "keeps serving the application from the other nodes while the worker's disk is full",
      cause: async (lab) => {
        await changed(lab, 4, `${SMALL_DISK}\nshrink ${CONTAINERS} 4096`);
        await prints(lab, 4, `echo ${taskOf("web")}`, "^[0-9a-f]{12}$");
        await on(lab, 4, `${SMALL_DISK}\nfill ${CONTAINERS}; docker kill ${taskOf("web")}`);
        await prints(
          lab,
          1,
          "docker service ps --no-trunc --format '{{.Error}}' web",
          "no space left on device",
        );
        await on(lab, 1, PAGE);
        return () => changed(lab, 4, `${SMALL_DISK}\nenlarge ${CONTAINERS}`);
      },
      finds: ["11.4-web", "service-task"],
    },
    {
      title: "pulumi up restores a service's image that was removed from the worker",
      cause: async (lab) => {
        await on(lab, 4, losingImageOf("web"));
        await prints(
          lab,
          1,
          "docker service ps --no-trunc --format '{{.Error}}' web",
          "No such image",
        );
      },
      finds: ["11.4-web", "service-image"],
      repair: "pulumi up",
    },
    {
      title: "pulumi up restores a removed node label that a service's placement needs",
      cause: async (lab) => {
        await on(lab, 1, "docker node update --label-rm store docker-node1");
        await prints(
          lab,
          1,
          "docker service ps --no-trunc --format '{{.Error}}' redis",
          "no suitable node",
        );
      },
      finds: ["11.4-redis", "swarm-label"],
      repair: "pulumi up",
    },
    {
      title:
        "reports a firewall rule that blocks the worker's management port 2377, and recovers without it",
      cause: closed(
        [["tcp", 2377]],
        1,
        "docker node inspect --format '{{.Status.State}}' docker-node4",
        "down",
      ),
      finds: [NODES, "firewall-rule"],
    },
    {
      title:
        "reports a firewall rule that blocks the worker's gossip port 7946, and recovers without it",
      cutsGossip: true,
      cause: closed(
        [
          ["tcp", 7946],
          ["udp", 7946],
        ],
        4,
        `docker exec ${taskOf("web")} getent ahostsv4 redis || echo unknown`,
        "unknown",
      ),
      finds: ["11.5-dns-docker-node4", "firewall-rule"],
    },
    {
      title:
        "reports a firewall rule that blocks the worker's VXLAN port 4789, and recovers without it",
      cause: closed(
        [["udp", 4789]],
        4,
        "docker exec test15 ping -c 1 -W 1 test12",
        "100% packet loss",
      ),
      finds: ["11.5-http-docker-node4", "firewall-rule"],
    },
  ],
);
