import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../../support/environment/environment.ts";
import { IMAGES, NAMES, sharedHosts, shop, TRACES } from "../../support/hosts/ownHosts.ts";
import { containerOf, type PracticeNodes } from "../../support/hosts/practiceNodes.ts";
import { unchanged } from "../../support/stacks/previews.ts";

describe("an environment with the overlay lab, on existing hosts", function () {
  this.timeout(900_000);
  const { work, keyFile } = shop;
  const configFile = join(work, "ssh-config");
  let nodes: PracticeNodes;
  let lab: Environment;
  let hosts: Record<string, unknown>[];
  let clean: string[];

  const traces = () => nodes.onEach(`${TRACES}; ${IMAGES}; ip -o link show | cut -d: -f 2`);
  const settle = (
    change: (host: Record<string, unknown>, index: number) => Record<string, unknown> = (host) =>
      host,
  ) => lab.settle({ labs: ["overlay"], hosts: hosts.map(change), hostImages: { copy: true } });

  before(async () => {
    nodes = await sharedHosts();
    clean = await traces();
    const { addresses, hostKeys } = nodes;
    // Without a HostName, the login must go to the second host's `address`.
    writeFileSync(configFile, `Host *\n  User lab\n  IdentityFile ${keyFile}\n`);
    hosts = [
      {
        name: NAMES[0],
        address: addresses[0],
        hostKey: hostKeys[0],
        user: "lab",
        keyFile,
        sudo: true,
      },
      {
        name: NAMES[1],
        address: addresses[1],
        hostKey: hostKeys[1],
        sshConfig: configFile,
        sudo: true,
      },
    ];
    lab = await makeEnvironment();
    settle();
  });
  after(() => lab.remove());

  it("deploys over SSH alone as a user with sudo, passes its checks, and then previews no changes", async () => {
    await lab.stack.up();
    const results = await lab.verify();
    assert.deepEqual(failures(results), []);
    assert.equal(results.length, 21);
    await unchanged(lab);
  });

  it("moves to a spare host when a host's address and key change, and leaves no trace on the old host", async () => {
    const spare = { address: nodes.addresses[2], hostKey: nodes.hostKeys[2] };
    settle((host, index) => (index === 0 ? { ...host, ...spare } : host));
    await lab.stack.up();
    assert.deepEqual(failures(await lab.verify()), []);
    assert.equal((await traces())[0], clean[0]);
    settle();
    await lab.stack.up();
    assert.deepEqual(failures(await lab.verify()), []);
    assert.equal((await traces())[2], clean[2]);
  });

  it("leaves no trace on the hosts after a destroy, except for an image that the host's owner has tagged", async () => {
    const onFirst = (script: string) =>
      run("docker", ["exec", containerOf(shop.name, 1), "sh", "-euc", script]);
    await onFirst(`docker tag $(docker inspect --format {{.Image}} ${lab.named("test12")}) mine`);
    await lab.stack.destroy();
    await onFirst("docker image rm mine");
    assert.deepEqual(await traces(), clean);
  });
});
