import assert from "node:assert/strict";
import { eventually, naming } from "../../support/assertions.ts";
import { visit } from "../../support/hosts/application.ts";
import { bareHostsOfSuite, isAsItWas } from "../../support/hosts/bareHosts.ts";
import { makeTeam } from "../../support/hosts/colleague.ts";
import { itKeepsNeighbourOut } from "../../support/hosts/neighbour.ts";
import {
  createReadmeProject,
  createReadmeStack,
  settleStack,
} from "../../support/hosts/readmeProject.ts";
import { makeShopOwner, type OwnerOfBothKinds } from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";
import { conclusivePreview } from "../../support/stacks/previews.ts";

const HOSTS = ["h1", "h2"];
const PORTS = {
  dev: { etcdPort: 2379, counterPort: 5000, nginxPort: 80 },
  prod: { etcdPort: 2479, counterPort: 5001, nginxPort: 8080 },
};
type StackName = keyof typeof PORTS;

describe("the README's own program, as dev and prod on the same two bare hosts", function () {
  this.timeout(1_200_000);
  this.bail(true);
  const hosts = bareHostsOfSuite("trixie");
  let owner: OwnerOfBothKinds;
  let bare: string[][];

  const urlOf = (port: number) => `http://${hosts().sshAddress("h1")}:${port}/`;
  const settle = (stack: StackName, settings: object) => settleStack(owner, stack, settings);
  const setEnvironment = (host: string, line: string) =>
    hosts().on(host, `echo ${line} >/etc/environment`);
  const isUnchanged = (stack: StackName) =>
    conclusivePreview(() => owner.runs(`pulumi up --yes --stack ${stack} --expect-no-changes`));

  before(async () => {
    owner = await makeShopOwner("owner", makeTeam(), hosts(), await tarballOf());
    await createReadmeProject(owner, hosts());
    // The hosts' engines reject this version of the API.
    for (const host of HOSTS) await setEnvironment(host, "DOCKER_API_VERSION=1.12");
    bare = await Promise.all(HOSTS.map(hosts().contents));
  });
  after(() => owner?.remove());

  async function refusesOtherEngine(): Promise<void> {
    await setEnvironment("h1", "DOCKER_HOST=unix:///run/other.sock");
    await assert.rejects(owner.runs("pulumi preview --stack dev"), naming("DOCKER_HOST"));
    await setEnvironment("h1", "DOCKER_API_VERSION=1.12");
  }

  for (const stack of ["dev", "prod"] as const) {
    it(`deploys ${stack} with one up, counts visits, and is unchanged at the second up`, async () => {
      await createReadmeStack(owner, hosts(), stack, PORTS[stack]);
      if (stack === "dev") await refusesOtherEngine();
      await (stack === "dev" ? owner.plain : owner).runs(`pulumi up --yes --stack ${stack}`);

      const counter = urlOf(PORTS[stack].counterPort);
      assert.deepEqual([await visit(counter), await visit(counter)], [1, 2]);
      assert.equal((await fetch(urlOf(PORTS[stack].nginxPort))).status, 200);
      const names = `docker ps --format {{.Names}} --filter name=${stack} | sort`;
      assert.deepEqual(await Promise.all(HOSTS.map((host) => hosts().on(host, names))), [
        `${stack}-nginx\nshop-${stack}-hits-web`,
        `shop-${stack}-hits-redis`,
      ]);
      await isUnchanged(stack);
    });
  }

  itKeepsNeighbourOut({
    hosts,
    up: () => owner.runs("pulumi up --yes --stack dev"),
    assertUnchanged: () => isUnchanged("dev"),
    async reboot() {
      await hosts().stop("h1");
      await hosts().start("h1");
      await eventually(() => fetch(urlOf(PORTS.prod.nginxPort)), 180_000);
      // The engines may need a minute to find each other again. A visit would change the count.
      const findsRedis = "docker exec shop-prod-hits-web sh -c 'getent hosts $REDIS_HOST'";
      await eventually(() => hosts().on("h1", findsRedis), 180_000);
    },
  });

  for (const [setting, holder] of [
    ["etcdPort", "shop/dev"],
    ["nginxPort", "dev-nginx"],
  ] as const) {
    it(`names ${holder} in a preview in which prod gets the ${setting} of dev`, async () => {
      await settle("prod", { [setting]: PORTS.dev[setting] });
      const { code, printed } = await owner.tries("pulumi preview --stack prod");
      await settle("prod", PORTS.prod);
      assert.notEqual(code, 0);
      naming(holder)({ message: printed });
    });
  }

  it("keeps prod running when dev, which has installed Docker and made the swarm, is destroyed", async () => {
    await owner.runs("pulumi destroy --yes --stack dev");
    assert.equal(await visit(urlOf(PORTS.prod.counterPort)), 3);
    await isUnchanged("prod");
  });

  it("leaves both hosts as they were when prod is destroyed too", async () => {
    await owner.runs("pulumi destroy --yes --stack prod");
    for (const [index, host] of HOSTS.entries()) await isAsItWas(hosts(), host, bare[index] ?? []);
  });
});
