import { workshop } from "../workshop.ts";
import { makePracticeNodes, type PracticeNodes } from "./practiceNodes.ts";

export const NAMES = ["docker-node1", "docker-node2", "spare"] as const;
export const shop = workshop("dockernet-own");

/** Everything that a lab could leave on a host, except images. */
export const TRACES = `ls -d /etc/systemd/system/*etcd* /etc/systemd/system/docker.service.d /var/lib/dockernet* /var/lib/private \
  /usr/local/etcd* /var/log/dockernet* /etc/dockernet* /run/dockernet* /etc/docker/daemon.json* /root/.dockernet* 2>/dev/null
  pgrep -a etcd; tr '\\0' ' ' </proc/$(pidof dockerd)/cmdline; docker ps --all --quiet; ls /run/netns 2>/dev/null
  docker network ls --format '{{.Name}}'; docker info --format '{{.ClusterStore}} {{.LiveRestoreEnabled}}' 2>/dev/null`;
export const IMAGES = "docker images --quiet";

let made: Promise<PracticeNodes> | undefined;

/** The hosts that the test files of `own-hosts` share, as a user's own. They are removed after the last one. */
export function sharedHosts(): Promise<PracticeNodes> {
  made ??= makePracticeNodes(shop, { names: NAMES, readyTimeoutSec: 180 });
  return made;
}

after(async function () {
  this.timeout(300_000);
  await made?.then(
    (nodes) => nodes.remove(),
    () => undefined, // reported by the hook that asked for them
  );
});
