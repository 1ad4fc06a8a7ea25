import assert from "node:assert/strict";
import { copyCheckout } from "../../support/clone.ts";
import { readmeSettings, visit } from "../../support/hosts/application.ts";
import { bareHostsOfSuite, isAsItWas } from "../../support/hosts/bareHosts.ts";
import { makePlainUser, type PlainUser } from "../../support/hosts/plainUser.ts";
import { PROCESS_IDS } from "../../support/hosts/processes.ts";
import { type Checkout, checkOut } from "../../support/released/checkout.ts";
import { scratchFolder } from "../../support/workshop.ts";

/** The last release whose labs have the tutorial's names on all hosts, and own their swarm. */
const RELEASE = "cbf80df7";
const HOSTS = ["h1", "h2"];

describe("an environment of 2.0.0 with that README's settings, and prod on the same hosts", function () {
  this.timeout(1_800_000);
  this.bail(true);
  const hosts = bareHostsOfSuite("trixie");
  let clone: Checkout;
  let owner: PlainUser;
  let colleague: PlainUser;
  let bare: string[][];
  let mineUrl: string;

  const prodUrl = () => `http://${hosts().sshAddress("h1")}:5000/`;
  const processIds = () => Promise.all(HOSTS.map((host) => hosts().on(host, PROCESS_IDS)));
  const logIn = (user: PlainUser, stack: string) =>
    user.runs(`npm ci
      ssh-add ${hosts().settings[0]?.keyFile}
      pulumi login --local
      export PULUMI_CONFIG_PASSPHRASE=test
      pulumi stack init ${stack}`);

  before(async () => {
    bare = await Promise.all(HOSTS.map(hosts().contents));
    clone = await checkOut(RELEASE);
    clone.settle("mine", readmeSettings(hosts()));
    owner = await makePlainUser(clone.folder);
    await logIn(owner, "mine");
    await owner.runs("pulumi up --skip-preview");
    mineUrl = JSON.parse(await owner.runs("pulumi stack output urls --json")).counter;
    assert.equal(await visit(mineUrl), 1);

    const folder = scratchFolder();
    await copyCheckout(folder);
    colleague = await makePlainUser(folder);
  });
  after(() => {
    for (const user of [owner, colleague]) user?.remove();
    clone?.remove();
  });

  it("builds prod in the swarm that 2.0.0 has marked", async () => {
    colleague.fillIn("prod", hosts());
    await logIn(colleague, "prod");
    await colleague.runs(`pulumi config set --path etcd.clientPort 2479
      pulumi config set --path etcd.peerPort 2480
      pulumi up --skip-preview`);
    assert.deepEqual([await visit(prodUrl()), await visit(mineUrl)], [1, 2]);
    await colleague.isUnchanged("prod");
  });

  it("upgrades the older environment without a replacement or a restart", async () => {
    const before = await processIds();
    await clone.pull();
    const printed = await owner.runs("npm ci >/dev/null 2>&1; pulumi preview --json 2>/dev/null");
    const steps: { op: string; urn: string }[] = JSON.parse(printed).steps;
    const isNewRecord = ({ op, urn }: (typeof steps)[number]) =>
      op === "create" && /-(volumes|data)$/.test(urn);
    const others = steps.filter(
      (step) => !["same", "update"].includes(step.op) && !isNewRecord(step),
    );
    assert.deepEqual(
      others.map(({ op, urn }) => `${op} ${urn}`),
      [],
    );

    await owner.runs("pulumi up --skip-preview");
    assert.deepEqual(await processIds(), before);
    assert.equal(await visit(mineUrl), 3);
    await owner.isUnchanged("mine");
    assert.match(await owner.runs("npx lab verify mine"), /^[1-9]\d* passed, 0 failed$/m);
  });

  it("keeps prod's node in the swarm when a third environment drops that host", async () => {
    const settle = (count: number) =>
      colleague.edit("third", (settings) => {
        settings.set("config", {
          "dockernet:labs": ["swarm"],
          "dockernet:swarm": { containers: false, services: false },
          "dockernet:hostImages": hosts().registry.hostImages,
          "dockernet:hosts": hosts()
            .settings.slice(0, count)
            .map((host, index) => ({ ...host, name: `node${index + 1}` })),
        });
      });
    const nodeIds = () => hosts().on("h1", "docker node ls --quiet");
    const before = await nodeIds();
    await colleague.runs("pulumi stack init third --no-select");
    for (const count of [2, 1]) {
      settle(count);
      await colleague.runs("pulumi up --stack third --skip-preview");
    }
    await colleague.runs("pulumi destroy --stack third --skip-preview");
    assert.equal(await nodeIds(), before);
    assert.equal(await visit(prodUrl()), 2);
  });

  it("keeps prod when the environment that made the swarm goes, and ends the swarm with prod", async () => {
    await owner.runs("pulumi destroy --skip-preview");
    assert.equal(await visit(prodUrl()), 3);
    await colleague.runs("pulumi destroy --skip-preview");
    for (const [index, host] of HOSTS.entries()) await isAsItWas(hosts(), host, bare[index] ?? []);
  });
});
