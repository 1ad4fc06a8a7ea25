import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { run } from "../../../components/internal/util/run.ts";
import { naming } from "../../support/assertions.ts";
import { copyCheckout } from "../../support/clone.ts";
import { blocksOfReadme } from "../../support/guides.ts";
import { visit } from "../../support/hosts/application.ts";
import { bareHostsOfSuite, isAsItWas } from "../../support/hosts/bareHosts.ts";
import {
  diagnosticsIn,
  makePlainUser,
  type PlainUser,
  refusedSettings,
} from "../../support/hosts/plainUser.ts";
import { scratchFolder } from "../../support/workshop.ts";

const HOSTS = ["h1", "h2"];
const PORTS = {
  prod: { etcd: 2379, counter: 5000, web: 80 },
  staging: { etcd: 2479, counter: 5001, web: 8080 },
};
type Stack = keyof typeof PORTS;
const STACKS = ["prod", "staging"] as const;

/** Splits a block of the README before the first line that begins with `words`. */
function splitAt(block: string, words: string): [before: string, rest: string] {
  const index = block.indexOf(`\n${words}`);
  assert.notEqual(index, -1, words);
  return [block.slice(0, index), block.slice(index)];
}

describe("the README's dev, prod and staging, with a plain CLI in a clean clone", function () {
  this.timeout(1_800_000);
  this.bail(true);
  const [devBlock = "", prodBlock = "", stagingBlock = ""] = blocksOfReadme("dev and prod");
  const [buildDev, destroyDev] = splitAt(devBlock, "pulumi destroy");
  const [buildProd, destroyProd] = splitAt(prodBlock, "pulumi destroy");
  const hosts = bareHostsOfSuite("trixie");
  let user: PlainUser;
  let bare: string[][];

  const urlOf = (port: number) => `http://${hosts().sshAddress("h1")}:${port}/`;
  const onBoth = (script: string) => Promise.all(HOSTS.map((host) => hosts().on(host, script)));
  const etcdctl = (stack: Stack, host: string, words: string) =>
    hosts().on(
      host,
      `cd /etc/dockernet-etcd-dockernet-${stack}-${host.replace("h", "node")}/now
      etcdctl --cacert ca.pem --cert cert.pem --key key.pem --endpoints https://127.0.0.1:${PORTS[stack].etcd} ${words}`,
    );
  const serves = async (stack: Stack, count: number) => {
    assert.equal(await visit(urlOf(PORTS[stack].counter)), count);
    assert.equal((await fetch(urlOf(PORTS[stack].web))).status, 200);
    for (const host of HOSTS)
      assert.equal(await etcdctl(stack, host, "get --print-value-only name"), stack);
  };

  before(async () => {
    const folder = scratchFolder();
    await copyCheckout(folder);
    user = await makePlainUser(folder);
    bare = await Promise.all(HOSTS.map(hosts().contents));
  });
  after(() => user?.remove());

  it("builds dev on practice nodes, changes nothing at the second up, and destroys dev", async () => {
    const printed = await user.runs(buildDev);
    const [url] = /http:\/\/[\d.]+:5000\//.exec(printed) ?? assert.fail(printed);
    assert.equal(await visit(url), 1);
    await user.isUnchanged("dev");
    assert.match(await user.runs("npx lab verify dev"), /^[1-9]\d* passed, 0 failed$/m);

    await user.runs(destroyDev);
    const ofDev = ["--quiet", "--filter", "label=dockernet.stack=dev"];
    assert.equal(await run("docker", ["ps", "--all", ...ofDev]), "");
    assert.equal(await run("docker", ["volume", "ls", ...ofDev]), "");
  });

  it("names what to fill in for prod, and then builds prod with only flask, redis and nginx", async () => {
    const blanks = ["hosts.0.address", "hosts.0.user", "hosts.1.address", "hosts.1.user"];
    assert.deepEqual(refusedSettings(await user.fails(buildProd)), blanks);

    user.fillIn("prod", hosts());
    await user.runs(`ssh-add ${hosts().settings[0]?.keyFile}`);
    await user.runs(splitAt(buildProd, "pulumi preview")[1]);
    await etcdctl("prod", "h1", "put name prod");
    await serves("prod", 1);
    assert.deepEqual(await onBoth("docker ps --format {{.Names}} | sort"), [
      "dockernet-prod-flask-redis\ndockernet-prod-web",
      "dockernet-prod-redis",
    ]);
    await user.isUnchanged("prod");
  });

  it("names all four ports that a copy repeats, and builds the copy with other ports", async () => {
    const [copy, rest] = splitAt(stagingBlock, "pulumi config");
    const refused = refusedSettings(await user.fails(`${copy}\npulumi preview --stack staging`));
    assert.deepEqual(refused.sort(), [
      "counter.port",
      "etcd.clientPort",
      "etcd.peerPort",
      "ports.port",
    ]);

    await user.runs(rest);
    await etcdctl("staging", "h1", "put name staging");
    await serves("staging", 1);
    await serves("prod", 2);
    const overlays =
      "docker network ls --filter label=dockernet.lab=swarm --format {{.Name}} | sort";
    assert.equal(await hosts().on("h1", overlays), "dockernet-prod-demo\ndockernet-staging-demo");
    for (const stack of STACKS) await user.isUnchanged(stack);
  });

  it("finds each environment healthy, and refuses to recover a healthy etcd", async () => {
    for (const stack of STACKS) {
      assert.match(await user.runs(`npx lab doctor ${stack}`), /^0 problems, /m);
      assert.match(await user.runs(`npx lab verify ${stack}`), /^[1-9]\d* passed, 0 failed$/m);
      assert.equal((await user.tries(`npx lab recover ${stack} --from node1 --yes`)).code, 2);
    }
  });

  // Each environment recovers first once, because the first one installs Docker and forms the swarm.
  // The count starts again with redis's host, node2, and goes on after node1 is emptied.
  for (const [host, name, order, count] of [
    ["h2", "node2", STACKS, 1],
    ["h1", "node1", STACKS.toReversed(), 2],
  ] as const) {
    it(`brings both environments back by the printed advice after ${name} is emptied`, async () => {
      await hosts().rebuild(host);
      const withFormerKey = diagnosticsIn(await user.fails("pulumi preview --stack prod"));
      assert.equal(withFormerKey.match(/ssh_host_ed25519_key/g)?.length, 1, withFormerKey);

      for (const stack of order) {
        user.fillIn(stack, hosts());
        const message = diagnosticsIn(await user.fails(`pulumi preview --stack ${stack}`));
        assert.equal(message.match(/error:|warning:/g)?.length, 1, message);
        naming(name)({ message });
        assert.equal(message.includes(`dockernet-${stack}-redis-hits`), name === "node2");
        const advice = message.match(/npx lab .*/g) ?? assert.fail(message);
        for (const command of advice) await user.runs(`${command} --yes`);
      }
      for (const stack of STACKS) {
        await serves(stack, count);
        await user.isUnchanged(stack);
      }
    });
  }

  it("answers every request to prod while staging is destroyed", async () => {
    let isDestroyed = false;
    const destroy = user.runs("pulumi destroy --stack staging").finally(() => {
      isDestroyed = true;
    });
    const visits = async () => {
      let count = await visit(urlOf(PORTS.prod.counter));
      while (!isDestroyed) {
        count += 1;
        await serves("prod", count);
        await setTimeout(200);
      }
    };
    await Promise.all([destroy, visits()]);
    await user.isUnchanged("prod");
  });

  it("leaves both hosts as they were when prod is destroyed", async () => {
    await user.runs(destroyProd);
    for (const [index, host] of HOSTS.entries()) await isAsItWas(hosts(), host, bare[index] ?? []);
  });
});
