import assert from "node:assert/strict";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { quote } from "../../../components/internal/util/quote.ts";
import { eventually } from "../../support/assertions.ts";
import { GUIDE, QUICK_UP, shopOfSuite, suggested } from "../../support/hosts/runningShop.ts";
import { writeSshConfig } from "../../support/hosts/templateProject.ts";

describe("a project from the template after a mishap", function () {
  this.timeout(1_200_000);
  const { hosts, team, owner, runs, refusal, hasItsRows, url } = shopOfSuite();
  const backend = fileURLToPath(team.env.PULUMI_BACKEND_URL ?? "");
  const running = (name: string) => hosts().on(name, "docker ps --quiet --filter health=healthy");
  const answers = () =>
    eventually(async () => assert.ok((await fetch(`${url()}healthz`)).ok), 180_000, 2_000);

  it("refuses to forget a host that answers, or that only has a new host key", async () => {
    assert.equal((await owner().tries("npx dockernet recover --lost node2 --yes")).code, 2);
    const node2 = hosts().settings[1] ?? assert.fail();
    node2.hostKey = await hosts().on(
      "h2",
      `cd /etc/ssh; rm ssh_host_ed25519_key*; ssh-keygen -q -t ed25519 -N '' -C '' -f ssh_host_ed25519_key
      systemctl restart ssh; cat ssh_host_ed25519_key.pub`,
    );
    writeSshConfig(owner().home, hosts());
    assert.equal((await owner().tries("npx dockernet recover --lost node2 --yes")).code, 2);
    const before = await running("h2");
    await runs(`pulumi config set --plaintext node2HostKey ${quote(node2.hostKey)}; ${QUICK_UP}`);
    assert.equal(await running("h2"), before);
  });

  it("cleans up after a killed release, but not under a run that may be alive", async () => {
    // The creation of a job is pending for as long as the job runs.
    const pid = await runs(`sed -i 's/\\[nginx, -t\\]/[sleep, "900"]/' compose.yaml
      setsid ${QUICK_UP} >/dev/null 2>&1 & echo $!`);
    await eventually(() => hosts().on("h1", "docker ps | grep sleep"), 180_000, 1_000);
    assert.match(await refusal("npx dockernet recover --yes"), new RegExp(`kill -INT ${pid}`));
    process.kill(Number(pid), "SIGKILL");

    const lock = `${backend}/.pulumi/locks/organization/shop/production/*.json`;
    await runs(`sed -i 's/"hostname":"/&ci-/' ${lock}; cp ${lock} ~/foreign.json`);
    assert.match(await refusal("npx dockernet recover --yes"), /pulumi cancel --yes/);
    await runs(`sed -i 's/"hostname":"ci-/"hostname":"/' ${lock}
      sed -i 's/\\[sleep, "900"\\]/[nginx, -t]/' compose.yaml`);

    const refused = await refusal("pulumi preview");
    assert.match(refused, /npx dockernet recover --stack production$/m);
    assert.doesNotMatch(refused, /projectName/);
    const before = await running("h1");
    assert.match(await runs(GUIDE.killedJob), /shop-production-nginx-test-1.*\n +Caution/);
    assert.equal(await running("h1"), before);
    await hasItsRows();

    await runs(`mkdir -p ${dirname(lock)}; cp ~/foreign.json ${dirname(lock)}`);
    await runs(GUIDE.foreignLock);
    await runs(`test ! -e ${lock}`);
  });

  it("keeps the rows when the state is lost", async () => {
    await runs(`rm -r ${backend}/.pulumi/stacks`);
    const [init, ...rest] = GUIDE.lostState.split("\n");
    const refused = await refusal(`${init}; pulumi up --yes`);
    assert.doesNotMatch(refused, /projectName|shop-production_data/);
    const plan = await refusal(`${suggested("npx dockernet", refused)} --dry-run`);
    assert.match(plan, /shop-production-web-1.*shop-production-db-1/s);
    const unnamed = await refusal("npx dockernet recover --unrecorded --host node1 --yes");
    assert.match(await refusal(`${suggested("npx dockernet", unnamed)} --dry-run`), /-web-1/);
    await runs(rest.join("\n"));
    await hasItsRows();
    await runs("pulumi preview --expect-no-changes");
  });

  it("ships a change with the printed targets while the worker is off", async () => {
    await hosts().stop("h2");
    await runs("sed -i 's|listen 80;|& location /sorry { return 200 sorry; }|' nginx.conf");
    const command = suggested("pulumi up --stack", await refusal("pulumi preview"));
    assert.equal(suggested("pulumi up --stack", await refusal(QUICK_UP)), command);
    await eventually(async () => assert.equal(await running("h1"), ""), 300_000, 2_000);
    await runs(`${command} --yes`);
    assert.equal(await (await fetch(`${url()}sorry`)).text(), "sorry");
  });

  it("refuses to drop the dead worker, or to delete from it while it is gone", async () => {
    const gone = 's/identity: name,/& gone: name === "node2",/';
    const moved = 's/db: "node2"/db: "node1"/';
    await runs("cp index.ts ../index.ts");
    for (const edit of [`${moved}; s/, node2: sshHost("node2")//`, moved, `${moved}; ${gone}`]) {
      const refused = await refusal(`sed ${quote(edit)} ../index.ts >index.ts; ${QUICK_UP}`);
      assert.match(suggested("npx dockernet", refused), /--lost node2$/);
    }
    await runs(`sed ${quote(gone)} ../index.ts >index.ts; ${QUICK_UP}`);
  });

  it("takes a host back that was gone, with one up", async () => {
    await hosts().start("h2");
    await eventually(() => hosts().on("h2", "docker ps"), 120_000, 1_000);
    await runs(`cp ../index.ts .; ${QUICK_UP}`);
    await answers();
    await hasItsRows();
  });

  it("offers no targets while the manager is off", async () => {
    await hosts().stop("h1");
    const refused = await refusal("pulumi preview");
    assert.match(refused, /--lost node1/);
    assert.doesNotMatch(refused, /--target/);
    await hosts().start("h1");
    await answers();
  });

  it("refuses a renamed stack, and keeps its rows and engines with the printed setting", async () => {
    const claims = () => hosts().on("h1", "ls /var/lib/dockernet-guard/*.claim");
    const formerClaim = await claims();
    const refused = await refusal("pulumi stack rename live; pulumi preview");
    await refusal(QUICK_UP);
    await hasItsRows();
    await runs(`${suggested("pulumi config set", refused)}; ${QUICK_UP}`);
    await answers();
    await hasItsRows();
    await runs("pulumi preview --expect-no-changes");
    assert.equal(await hosts().on("h1", "cat /var/lib/dockernet-engine/owner"), "shop/live");
    assert.ok(!(await claims()).includes(formerClaim));
  });

  it("destroys a stack whose worker has just died", async () => {
    await hosts().cutPower("h2");
    await runs("npx dockernet recover --lost node2 --yes");
    assert.equal(await hosts().on("h1", "docker node ls --format {{.Hostname}}"), "h1");
    await runs("pulumi destroy --yes");
    assert.equal(await hosts().on("h1", "command -v dockerd || :"), "");
  });
});
