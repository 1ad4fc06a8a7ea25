import assert from "node:assert/strict";
import { eventually } from "../../support/assertions.ts";
import { authorizeKeysScript } from "../../support/hosts/colleague.ts";
import {
  GUIDE,
  QUICK_UP,
  shopOfSuite,
  suggested,
  variablesOf,
} from "../../support/hosts/runningShop.ts";

const [RECOVER = "", ...SETTINGS] = GUIDE.forgetHost.split("\n");
const settingsOf = (variables: string): string => [variables, ...SETTINGS].join("\n");

describe("a project from the template with three managers", function () {
  this.timeout(1_200_000);
  const { hosts, owner, runs, refusal, hasItsRows } = shopOfSuite(async (user, bare) => {
    await bare.add();
    await bare.on("h3", authorizeKeysScript(user));
    await user.runs(`sed -i 's/node2: sshHost("node2")/&, node3: sshHost("node3")/' index.ts
      sed -i 's/const role = .*/const role = "manager";/' index.ts
      ${settingsOf(variablesOf(bare, 3))}`);
  });
  const onSurvivor = (script: string) => hosts().on("h2", script);
  const lastingIds = () =>
    onSurvivor(`docker info --format {{.Swarm.Cluster.ID}}
      docker inspect --format {{.Id}} shop-production_back-overlay shop-production-db-1`);
  let ids: string;
  before(async () => {
    ids = await lastingIds();
  });

  async function lose(name: string, how: "rebuild" | "replace"): Promise<void> {
    await hosts()[how](name);
    await hosts().on(name, authorizeKeysScript(owner()));
  }

  async function isWhole(): Promise<void> {
    await hasItsRows();
    assert.equal(await lastingIds(), ids);
    const nodes = await onSurvivor(
      "docker node ls --format '{{.Status}} {{.ManagerStatus}}' | sort",
    );
    assert.equal(nodes, "Ready Leader\nReady Reachable\nReady Reachable");
    await runs("pulumi preview --expect-no-changes");
  }

  it("forgets no host from which only the workstation is cut off", async () => {
    const rule = `INPUT -s ${hosts().gateway} -p tcp --dport 22 -j DROP`;
    const recover = "npx dockernet recover --lost node2 --yes";
    const before = await runs("pulumi stack export");
    for (const name of ["h1", "h2", "h3"]) await hosts().on(name, `iptables -I ${rule}`);
    assert.match(await refusal(recover), /--without-witness node2/);
    await hosts().on("h3", `iptables -D ${rule}`);
    assert.match(await refusal(`${recover} --without-witness node2`), /node2 is not lost/);
    for (const name of ["h1", "h2"]) await hosts().on(name, `iptables -D ${rule}`);
    assert.equal(await runs("pulumi stack export"), before);
  });

  it("replaces the first manager by the guide, and founds no swarm behind a firewall", async () => {
    await lose("h1", "replace");
    await runs(`${variablesOf(hosts(), 1)}\n${GUIDE.forgetHost}`);

    const rule = `INPUT -s ${hosts().sshAddress("h1")} -p tcp --dport 2377 -j DROP`;
    // The guard's chain returns to the rest of INPUT.
    for (const name of ["h2", "h3"]) await hosts().on(name, `iptables -A ${rule}`);
    assert.match(await refusal(QUICK_UP), /tcp\/2377/);
    assert.equal(
      await hosts().on("h1", "docker info --format {{.Swarm.LocalNodeState}}"),
      "inactive",
    );
    for (const name of ["h2", "h3"]) await hosts().on(name, `iptables -D ${rule}`);

    await runs(GUIDE.rebuild);
    await isWhole();
  });

  it("keeps the swarm, the overlay and the rows when two managers are lost", async () => {
    await lose("h1", "rebuild");
    await lose("h3", "replace");
    // A leader that has lost its quorum goes on answering for up to 20 s.
    await eventually(() => assert.rejects(onSurvivor("docker node ls")), 60_000, 1_000);
    const refused = await refusal(`host=node1; ${RECOVER}`);
    const printed = await runs(`host=node1; ${RECOVER} ${suggested("--lost", refused)}`);
    await onSurvivor(
      `test -d ${suggested("/var/lib/docker/dockernet-swarm/before-", printed)}/raft`,
    );
    for (const number of [1, 3]) await runs(settingsOf(variablesOf(hosts(), number)));
    await runs(GUIDE.rebuild);
    await isWhole();
  });
});
