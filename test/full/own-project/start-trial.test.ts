import assert from "node:assert/strict";
import { eventually, naming } from "../../support/assertions.ts";
import { QUICK_UP, shopOfSuite, suggested } from "../../support/hosts/runningShop.ts";

const DISK = "/var/lib/docker";
const PROJECT = "shop-production";

describe("a release of the template onto a host that cannot start a container", function () {
  this.timeout(900_000);
  const { hosts, runs, refusal, hasItsRows } = shopOfSuite(async (owner, bare) => {
    await bare.on("h1", `mount -t tmpfs -o size=4g,nr_inodes=400k tmpfs ${DISK}`);
    await owner.runs(`sed -i 's/^  proxy:/&\\n    environment: {EDIT: proxy-0}/' compose.yaml
      sed -i 's/{POSTGRES_PASSWORD/{EDIT: db-0, POSTGRES_PASSWORD/' compose.yaml`);
  });
  const edit = (service: string, number: number) =>
    runs(`sed -i 's/EDIT: ${service}-[0-9]*/EDIT: ${service}-${number}/' compose.yaml`);
  const onBoth = (script: string) => Promise.all(["h1", "h2"].map((h) => hosts().on(h, script)));
  const running = () => onBoth("docker ps --quiet");
  const leftovers = async () =>
    (await onBoth("{ docker ps --all; docker images; } | grep dockernet-probe || :")).join("");
  const setDisk = (options: string) => hosts().on("h1", `mount -o remount,${options} ${DISK}`);
  const setAvailability = (availability: string) =>
    runs(
      `sed -i 's/role, address.* } as const/role, address, availability: role === "worker" ? "${availability}" : "active" } as const/' index.ts`,
    );

  async function isRefusedWithSiteUp(command: string, ...named: string[]): Promise<string> {
    const before = await running();
    const message = await refusal(command);
    naming(...named)({ message });
    assert.doesNotMatch(message, /Warning: /);
    assert.deepEqual(await running(), before);
    return message;
  }

  it("stops on a full disk, and goes through after the printed cure", async () => {
    const usedKib = Number(await hosts().on("h1", `df --output=used ${DISK} | tail -n 1`));
    await setDisk(`size=${usedKib + 20_000}k`);
    const { nginx } = hosts().registry.hostImages;
    await hosts().on(
      "h1",
      `docker run --detach --name chatty --network none --entrypoint sh ${nginx} -c 'while :; do seq 20000; sleep 0.1; done'`,
    );
    const free = () => hosts().on("h1", `df --output=avail ${DISK} | tail -n 1`);
    await eventually(async () => assert.equal(Number(await free()), 0), 60_000);

    await edit("proxy", 1);
    const message = await isRefusedWithSiteUp(QUICK_UP, "node1", `${PROJECT}-proxy-1`, "no space");
    assert.doesNotMatch(message, /Docker Desktop/);
    await hasItsRows();
    await edit("proxy", 0);
    await runs(QUICK_UP);

    await hosts().on("h1", "docker kill chatty");
    assert.match(await hosts().on("h1", suggested("sudo du", message)), /docker/);
    await hosts().on("h1", suggested("sudo find", message));
    await edit("proxy", 1);
    const before = await running();
    await runs(QUICK_UP);
    assert.notDeepEqual(await running(), before);
    await hasItsRows();
    await hosts().on("h1", `docker logs ${PROJECT}-web-1; docker rm chatty`);
    await setDisk("size=4g");
    assert.equal(await leftovers(), "");
    await runs("pulumi preview --expect-no-changes");
  });

  it("stops without inodes", async () => {
    const used = await hosts().on("h1", `df --output=iused ${DISK} | tail -n 1`);
    await setDisk(`nr_inodes=${Number(used) + 5}`);
    await edit("proxy", 2);
    await isRefusedWithSiteUp(QUICK_UP, "node1", "no space", "df -i");
    await setDisk("nr_inodes=400k");
    await edit("proxy", 1);
    await hasItsRows();
  });

  it("drains a node, but refuses in the preview to replace a container there", async () => {
    await setAvailability("drain");
    await runs(QUICK_UP);
    await edit("db", 1);
    await isRefusedWithSiteUp("pulumi preview", "node2", `${PROJECT}-db-1`, "drain");
    await isRefusedWithSiteUp(QUICK_UP, "node2", `${PROJECT}-db-1`, "drain");
    await setAvailability("pause");
    await isRefusedWithSiteUp("pulumi preview", "node2", `${PROJECT}-db-1`, "pause");
    await hasItsRows();
  });

  it("replaces that container in the update that ends the drain", async () => {
    const [, before] = await running();
    await setAvailability("active");
    await runs("pulumi up --yes");
    assert.notEqual((await running())[1], before);
    await hasItsRows();
  });

  it("stops with the site up if the worker cannot reach its manager", async () => {
    const rule = "OUTPUT -p tcp --dport 2377 -j REJECT --reject-with tcp-reset";
    await hosts().on("h2", `iptables -I ${rule}`);
    await edit("db", 2);
    try {
      await isRefusedWithSiteUp(QUICK_UP, "node2");
    } finally {
      await hosts().on("h2", `iptables -D ${rule}`);
    }
    await eventually(() => runs(QUICK_UP), 120_000, 2_000);
    await hasItsRows();
  });

  it("only warns if a replacement frees the last address of a bridge or an overlay", async () => {
    // The overlay has six addresses: for the gateway, the two hosts and the three containers.
    const subnet = (cidr: string) => `ipam: {config: [{subnet: ${cidr}}]}`;
    await runs(`sed -i 's|^  front:.*|  front: {${subnet("10.62.0.0/29")}}|
      s|^  back:.*|  back: {internal: true, ${subnet("10.62.1.0/29")}}|' compose.yaml`);
    await runs(QUICK_UP);
    const { nginx } = hosts().registry.hostImages;
    const filler = `--label filler --network ${PROJECT}_front --entrypoint sleep ${nginx} 600`;
    await hosts().on("h1", `while docker run --detach ${filler}; do :; done`);
    await edit("proxy", 3);
    await edit("db", 3);
    const before = await running();
    const printed = await runs(QUICK_UP);
    for (const [index, after] of (await running()).entries()) {
      assert.notEqual(after, before[index]);
      assert.match(printed, new RegExp(`warning: on node${index + 1}: .*no available`));
    }
    await hosts().on(
      "h1",
      "docker ps --all --quiet --filter label=filler | xargs docker rm --force",
    );
    await hasItsRows();
  });

  it("removes what a killed trial has left in the destroy", async () => {
    const { resources } = JSON.parse(await runs("pulumi stack export --show-secrets")).deployment;
    for (const [host, node] of Object.entries({ h1: "node1", h2: "node2" })) {
      const step = resources.find(({ urn }: { urn: string }) => urn.endsWith(`${node}-cleanup`));
      const [, name] =
        /CONTAINER='(dockernet-probe-\w+)'/.exec(JSON.stringify(step)) ?? assert.fail(node);
      await hosts().on(
        host,
        `head -c 1024 /dev/zero | docker import - ${name}; docker create --name ${name} ${name} true`,
      );
    }
    await runs(
      "pulumi destroy --yes --skip-preview --target '**ComposeProject::app' --target-dependents",
    );
    assert.equal(await leftovers(), "");
  });
});
