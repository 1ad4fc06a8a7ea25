import { shared } from "../shared.ts";
import { workshop } from "../workshop.ts";
import { makePracticeNodes } from "./practiceNodes.ts";

export const NAMES = ["docker-node1", "docker-node2", "spare"] as const;
export const shop = workshop("dockernet-own");

/** A script that lists everything that a lab could leave behind on a host, except images. */
export const TRACES = `ls -d /etc/systemd/system/*etcd* /etc/systemd/system/docker.service.d /var/lib/dockernet* /var/lib/private \
  /usr/local/etcd* /var/log/dockernet* /etc/dockernet* /run/dockernet* /etc/docker/daemon.json* /root/.dockernet* 2>/dev/null
  pgrep -a etcd; tr '\\0' ' ' </proc/$(pidof dockerd)/cmdline; docker ps --all --quiet; ls /run/netns 2>/dev/null
  docker network ls --format '{{.Name}}'; docker info --format '{{.ClusterStore}} {{.LiveRestoreEnabled}}' 2>/dev/null`;
export const IMAGES = "docker images --quiet";

/**
 * Returns the practice nodes that all test files in the `own-hosts` folders share. The nodes stand
 * in for hosts that a user provides.
 */
export const sharedHosts = shared(
  () => makePracticeNodes(shop, { names: NAMES, readyTimeoutSec: 180 }),
  (nodes) => nodes.remove(),
);
