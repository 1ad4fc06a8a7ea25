import assert from "node:assert/strict";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { startRequests } from "../../../bench/requests.ts";
import { eventually, naming } from "../../support/assertions.ts";
import { visit } from "../../support/hosts/application.ts";
import { bareHostsOfSuite } from "../../support/hosts/bareHosts.ts";
import { makeTeam } from "../../support/hosts/colleague.ts";
import { PROCESS_IDS } from "../../support/hosts/processes.ts";
import { PINGS, pingsFromStranger } from "../../support/hosts/stranger.ts";
import {
  createShop,
  DATABASE,
  makeShopOwner,
  privateAddressAnswers,
  type ShopOwner,
  suggestedSetting,
  TYPE_CHECK,
} from "../../support/hosts/templateProject.ts";
import { tarballOf } from "../../support/package/packed.ts";

describe("a project from the template of 1.2.0, on hosts with a public and a private interface", function () {
  this.timeout(1_800_000);
  const hosts = bareHostsOfSuite("trixie", { cloud: "two-interfaces" });
  const UP = "pulumi up --yes --skip-preview";
  const UNCHANGED = "pulumi preview --expect-no-changes";
  let owner: ShopOwner;
  let visits: number;

  const url = () => `http://${hosts().sshAddress("h1")}/`;
  const processes = () => Promise.all(["h1", "h2"].map((host) => hosts().on(host, PROCESS_IDS)));

  async function refusal(): Promise<string> {
    const { code, printed } = await owner.tries("pulumi preview");
    assert.notEqual(code, 0, printed);
    return printed;
  }

  async function servesItsRowsOnlyToVisitors() {
    await eventually(async () => assert.ok((await visit(url())) > visits), 120_000, 1_000);
    assert.equal(await pingsFromStranger(hosts(), DATABASE), 0);
    await owner.runs(UNCHANGED);
  }

  before(async () => {
    owner = await makeShopOwner("owner", makeTeam(), hosts(), await tarballOf("e43d33a3"));
    await createShop(owner, hosts(), []);
    await owner.runs(`pulumi config set --secret dbPassword a-password; ${UP}`);
  });
  after(() => owner?.remove());

  it("must accept its clear overlays, and gets the port guard without a restart or a lost request", async () => {
    assert.equal(await pingsFromStranger(hosts(), DATABASE), PINGS);
    copyFileSync(await tarballOf(), join(owner.home, "next.tgz"));
    await owner.runs(`npm install ../next.tgz; ${TYPE_CHECK}`);
    const before = await processes();
    const endRequests = startRequests(url());
    const refused = await refusal();
    naming(hosts().sshAddress("h1"), "encrypted")({ message: refused });
    await owner.runs(suggestedSetting(refused));
    const printed = await owner.runs("pulumi up --yes");
    const { sent, failed } = await endRequests();
    console.log(`      ${failed} of ${sent} requests failed`);
    assert.doesNotMatch(printed, /replace|delete/);
    assert.deepEqual([failed, await processes()], [0, before]);
    visits = sent;
    await servesItsRowsOnlyToVisitors();
  });

  it("hands its rows to a new project from the current template", async () => {
    await owner.runs(`pulumi destroy --yes --skip-preview
      find . ../package "\${PULUMI_BACKEND_URL#file://}" -mindepth 1 -delete; mv ../next.tgz ../dockernet.tgz`);
    await createShop(owner, hosts(), privateAddressAnswers(hosts()));
    const printed = await owner.runs(`pulumi config set --secret dbPassword a-password; ${UP}`);
    assert.doesNotMatch(printed, /warning/);
    await servesItsRowsOnlyToVisitors();
  });
});
