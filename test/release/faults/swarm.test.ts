import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { run } from "../../../components/lib/util/run.ts";
import type { Environment } from "../../support/environment/environment.ts";
import { containerOf, firewall, on } from "../../support/environment/onNode.ts";
import { type Fault, survives } from "../../support/environment/survives.ts";
import { losingImageOf } from "../../support/swarm/lostImage.ts";

const SMALL_DISK = readFileSync(
  new URL("../../support/hosts/small-disk.sh", import.meta.url),
  "utf8",
);
/** Where an engine keeps what makes it a node of a swarm, and what it writes for each container. */
const [DATA, CONTAINERS] = ["/var/lib/docker/swarm", "/var/lib/docker/containers"];
const taskOf = (service: string) =>
  `$(docker ps --quiet --filter label=com.docker.swarm.service.name=${service})`;
const STATE = "docker info --format '{{.Swarm.LocalNodeState}}'";
/** What a manager says as long as there is no majority. */
const NO_LEADER = "does not have a leader|deadline exceeded";
const PAGE = "curl -fsS -m 5 http://127.0.0.1:5000/ >/dev/null";

/** Waits until a command on a node prints this. */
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
/** A new leader may call a lost node unknown for long. */
const STATES = { ready: "ready", down: "down|unknown" };
/** Waits until a manager says that a node is `ready` or `down`. */
const says = (lab: Environment, manager: number, node: number, state: "ready" | "down") =>
  prints(
    lab,
    manager,
    `docker node inspect --format '{{.Status.State}}' docker-node${node}`,
    STATES[state],
  );

const ENGINE = "docker.socket docker";
/** Changes the data of a node's engine while it is stopped. */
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

/** Closes a port of the worker in both directions, and waits until a command prints this. */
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
 * Waits until a container on a manager has an address that the managers gave it, and not one that
 * its engine picked.
 */
const hasManagedAddress = (lab: Environment, node: number, container: string) =>
  prints(
    lab,
    node,
    `curl -gsS --unix-socket /var/run/docker.sock 'http://engine/tasks?filters={"runtime":["attachment"]}' |
      sed 's/"ContainerID"/\\n/g' | grep "$(docker inspect --format '{{.Id}}.*"{{.NetworkSettings.Networks.demo.IPAddress}}/' ${container})"`,
    "NetworksAttachments",
  );

/** Gives a node a task that is stopping, and will be for long. Returns a function that ends it. */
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
      title: "a manager is powered off: the application answers, and services can be changed",
      cause: async (lab) => {
        const powerOn = await off(lab, 3);
        await says(lab, 1, 3, "down");
        await on(lab, 1, `${PAGE}; docker service update --detach --env-add X=1 mine`);
        return async () => {
          // A busy engine can miss a peer's answer as it joins the network, and then waits longer
          // than its container does.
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
      title: "two managers are powered off: without a quorum the application answers",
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
      title: "the log of a manager is damaged",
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
      title: "a manager is demoted by hand",
      cause: async (lab) => {
        await on(lab, 1, "docker node demote docker-node2");
        await prints(lab, 2, "docker info --format '{{.Swarm.ControlAvailable}}'", "false");
      },
      finds: [NODES, "swarm-role"],
      repair: "pulumi up",
    },
    {
      title: "the first manager is demoted by hand",
      cause: async (lab) => {
        await on(lab, 2, "docker node demote docker-node1");
        await prints(lab, 1, "docker info --format '{{.Swarm.ControlAvailable}}'", "false");
      },
      repair: "lab recover",
    },
    {
      title: "a worker is promoted by hand",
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
      title: "the engines of all nodes stop at once: the application comes back by itself",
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
      // An engine tries only once to start a container that is no task, and its host retries only a
      // failed attachment.
      repair: "lab recover",
    },
    {
      title: "the first manager is cut off from the others",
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
      title: "the worker leaves, and the token that the state has is rotated",
      cause: async (lab) => {
        await on(lab, 4, "docker swarm leave");
        await on(lab, 1, "docker swarm join-token --quiet --rotate worker");
        await says(lab, 1, 4, "down");
      },
      finds: [NODES, "swarm-left"],
      repair: "pulumi up",
    },
    {
      title: "the worker is removed from the list of nodes",
      cause: (lab) => on(lab, 1, "docker node rm --force docker-node4"),
      finds: [NODES, "swarm-removed"],
      repair: "lab recover",
    },
    {
      title: "a manager leaves while a container of it is on the network",
      cause: async (lab) => {
        const endTask = await stoppingTask(lab, 2);
        // An engine waits 15 s for a busy task, and then only stops its node. A second request has
        // nothing to wait for.
        await assert.rejects(on(lab, 2, "docker swarm leave --force"), /context deadline exceeded/);
        await on(lab, 2, "docker swarm leave --force");
        await endTask();
        await says(lab, 1, 2, "down");
      },
      finds: [NODES, "swarm-left"],
      repair: "pulumi up",
    },
    {
      title: "the worker's disk is full: the application answers on the other nodes",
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
      title: "the image of a service is removed on the worker",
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
      title: "the label that places a service is removed",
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
      title: "the managers' port is closed for the worker",
      cause: closed(
        [["tcp", 2377]],
        1,
        "docker node inspect --format '{{.Status.State}}' docker-node4",
        "down",
      ),
      finds: [NODES, "firewall-rule"],
    },
    {
      title: "the port of the engines' gossip is closed for the worker",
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
      title: "the port of the containers' packets is closed for the worker",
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
