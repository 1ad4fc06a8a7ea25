import assert from "node:assert/strict";
import { removeLeftovers } from "../../../lab/operate/orphans/remove.ts";
import { findLeftovers } from "../../../lab/operate/orphans/survey.ts";
import { type Environment, makeEnvironment } from "../../support/environment/environment.ts";
import { NAMES, sharedHosts, shop, TRACES } from "../../support/hosts/ownHosts.ts";
import type { PracticeNodes } from "../../support/hosts/practiceNodes.ts";

/**
 * Shell code that creates look-alikes that a sweep must keep: an etcd member and a token without an
 * owner mark, and an etcd member of another environment.
 */
const LOOK_ALIKES = `mkdir -p /var/lib/dockernet-etcd-other /var/lib/dockernet-etcd-unmarked
  echo dockernet/other >/var/lib/dockernet-etcd-other/owner; echo t >/var/lib/dockernet-etcd-x.token
  printf '[Service]\\nExecStart=/bin/true\\n' >/etc/systemd/system/dockernet-etcd-unmarked.service`;

describe("lab sweep on a user's host whose environment has lost its state", function () {
  this.timeout(600_000);
  const { keyFile } = shop;
  const [node] = NAMES;
  let nodes: PracticeNodes;
  let lab: Environment;
  let clean: string[];

  const traces = () => nodes.onEach(TRACES);
  const left = async () =>
    (await findLeftovers(lab.name, lab.env)).map(({ kind, name: what }) => `${kind} ${what}`);

  before(async () => {
    nodes = await sharedHosts();
    await nodes.onEach(LOOK_ALIKES);
    clean = await traces();
    const address = nodes.addresses[0];
    const hostKey = nodes.hostKeys[0];
    const host = { name: node, address, hostKey, user: "lab", keyFile, sudo: true };
    lab = await makeEnvironment({
      labs: ["overlay", "namespaces"],
      hosts: [host],
      hostImages: { copy: true },
      namespaces: { host: node },
    });
    await lab.stack.up();
  });
  after(async () => {
    await lab.remove();
    // A sweep does not remove images, so prune the copied image.
    await nodes.onEach("docker image prune --all --force");
    await nodes.onEach(
      "rm -r /var/lib/dockernet-etcd-* /etc/systemd/system/dockernet-etcd-unmarked.service",
    );
  });

  it("finds no leftovers while the Pulumi state records every object", async () => {
    assert.deepEqual(await left(), []);
  });

  it("finds containers, a network, namespaces, the cluster store, the port guard and the etcd member by their owner marks, and removes every trace", async () => {
    const { deployment, ...rest } = await lab.stack.exportStack();
    await lab.stack.importStack({ ...rest, deployment: { ...deployment, resources: [] } });
    const [claim] =
      /\w+(?=\.claim)/.exec(String(await nodes.onEach("ls /var/lib/dockernet-guard || :"))) ?? [];
    const leftovers = await findLeftovers(lab.name, lab.env);
    assert.deepEqual(
      leftovers.map(({ kind, name: what, host }) => `${kind} ${what} ${host}`),
      [
        ...["outsider", "test12"].map((each) => `container ${lab.named(each)} ${node}`),
        `network ${lab.named("demo")} ${node}`,
        ...[1, 2].map((each) => `namespace dockernet-${lab.name}-test${each} ${node}`),
        `cluster store docker.service ${node}`,
        `port guard ${claim} ${node}`,
        `etcd member ${lab.named(node)} ${node}`,
        `receipts /run ${node}`,
      ],
    );
    const removals = await removeLeftovers(leftovers);
    assert.deepEqual(
      removals
        .filter(({ outcome }) => outcome !== "removed")
        .map(({ outcome, reason }) => `${outcome}: ${reason}`),
      [],
    );
    assert.deepEqual(await traces(), clean);
    assert.deepEqual(await left(), []);
  });
});
