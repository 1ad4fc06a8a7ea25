import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { type Environment, failures } from "../../support/environment/environment.ts";
import {
  labCommand,
  type Outcome,
  plannedRecoverySteps,
} from "../../support/environment/labCommand.ts";
import { mutationsOf } from "../../support/environment/mutations.ts";
import { sharedEnvironment } from "../../support/environment/singleHost.ts";

/**
 * Faults in the environment's own objects. The test applies these faults together, in an order in
 * which no fault undoes another.
 */
const OURS = [
  "redis is on its network without its name",
  "the loopback of a namespace and of a container is set down",
  "the loopback of the other namespace has a second address",
  "a process listens on the closed port of the outside host",
  "containers of the default bridge are on a second network, which has a name server",
  "containers have an additional interface",
  "containers resolve names that docker0 does not provide",
  "a link is cut",
  "veth ends of containers are removed from docker0",
  "veth ends of containers are removed from user-defined bridges",
];
const RULES = [
  "packets to the outside keep their private source address",
  "one bridge lets the other's containers in",
];
/**
 * Faults caused by containers or firewall rules that the environment does not own, plus two faults
 * in the environment's own objects.
 */
const FOREIGN = [
  ...RULES,
  "containers that should be isolated, or the host's, are on a bridge and published",
  "the outside host is stopped",
  "containers are moved from their network to another one",
];
/**
 * Faults that replace a lab's containers with unrelated containers, plus all faults that are in
 * neither `OURS` nor `FOREIGN`.
 */
const REPLACED = [
  "containers of the user-defined bridge are on a second network",
  "an end of the veth pair is set down, and the host has interfaces of these names",
  "containers have the host's network namespace",
  "a container has a public address",
  "a back end is published and a front end is not",
];

describe("lab recover on an environment that was broken by hand", function () {
  this.timeout(600_000);
  let lab: Environment;
  const mutations = mutationsOf(() => lab);
  const named = (base: string) => `dockernet-${lab.name}-${base}`;
  const recover = (...args: string[]) => labCommand(lab, "recover", ...args);
  const breakBy = async (names: readonly string[]) => {
    for (const name of names)
      await (mutations.find(({ what }) => what === name) ?? assert.fail(name)).apply();
  };
  const visit = async () => {
    const url = (await lab.outputs()).urls.counter ?? assert.fail("no counter");
    const [, hits] =
      /seen (\d+) times/.exec(await (await fetch(url)).text()) ?? assert.fail("no hits");
    return Number(hits);
  };
  /**
   * Disconnects and restarts the containers on the scratch network, then removes the network. A
   * container that `up` reconnects also keeps its manual connection, and needs the restart to get
   * eth0 back.
   */
  const removeScratch = async () => {
    const attached = await run("docker", [
      "ps",
      "--quiet",
      "--filter",
      `network=${named("scratch")}`,
    ]);
    for (const id of attached.split("\n").filter(Boolean)) {
      await run("docker", ["network", "disconnect", named("scratch"), id]);
      await run("docker", ["restart", id]);
    }
    await run("docker", ["network", "rm", named("scratch")]);
  };
  const wasGreen = (outcome: Outcome) =>
    assert.match(
      outcome.stdout,
      / recovered: \d+ passed, 0 failed/,
      outcome.stdout + outcome.stderr,
    );

  beforeEach(async () => {
    lab = await sharedEnvironment();
  });
  // After a failed test, remove the rules, containers and networks that the environment does not
  // own, because a destroy would leave them behind.
  afterEach(async function () {
    if (this.currentTest?.state !== "failed") return;
    for (const { what, undo } of mutations)
      if (RULES.includes(what))
        await Promise.resolve()
          .then(undo)
          .catch(() => {});
    await run("docker", ["rm", "--force", ...["test10", "test11"].map(named)]).catch(() => {});
    await removeScratch().catch(() => {});
    await run("docker", ["network", "rm", named("public")]).catch(() => {});
  });

  it("reports nothing to recover and exits with 0 when all checks pass", async () => {
    const { code, stdout } = await recover();
    assert.match(stdout, /\d+ checks pass, nothing to recover/);
    assert.equal(code, 0);
  });

  it(`reports ${OURS.length} simultaneous faults and asks for --yes, then repairs them and keeps the hit count`, async () => {
    const objects = await lab.objects();
    const hits = await visit();
    await breakBy(OURS);

    const asked = await recover();
    assert.equal(asked.code, 1, asked.stderr);
    assert.match(asked.stdout, /\d+ of \d+ checks fail, in .*counter/);
    assert.match(asked.stdout, /terminal.* --yes/);

    const repaired = await recover("--yes");
    wasGreen(repaired);
    assert.equal(repaired.code, 0);
    assert.ok((await visit()) > hits, "the hits are lost");
    assert.deepEqual(await lab.objects(), objects);
    // The environment does not own the scratch network, so `lab recover` has kept that network.
    await removeScratch();
  });

  it("prints removal commands for containers and rules that the environment does not own, and recovers once they are run", async () => {
    await breakBy(FOREIGN);
    assert.ok((await plannedRecoverySteps(lab)).includes("container-detached"));
    const plan = JSON.parse((await recover("--json")).stdout) as { foreign: { fix: string }[] };
    const commands = plan.foreign.map(({ fix }) => fix);
    try {
      const general = (command: string) =>
        command.replace(/\d+(\.\d+){3}(\/\d+)?/g, "ADDRESS").replace(/ -m comment .* -j/, " -j");
      assert.deepEqual(commands.map(general).sort(), [
        `docker rm --force ${named("test10")}`,
        `docker rm --force ${named("test11")}`,
        "iptables -t filter -D DOCKER-USER -p icmp -m conntrack --ctorigdst ADDRESS -j ACCEPT",
        "iptables -t nat -D POSTROUTING -s ADDRESS -p tcp -j RETURN",
      ]);
      const tried = await recover("--yes");
      assert.equal(tried.code, 1, tried.stdout + tried.stderr);
      for (const base of ["test10", "test11"])
        assert.ok(tried.stdout.includes(`docker rm --force ${named(base)}`));
    } finally {
      for (const command of commands) await run("sh", ["-c", command]);
    }
    wasGreen(await recover("--yes"));
    assert.deepEqual(failures(await lab.verify()), []);
    await removeScratch();
  });

  it("repairs the remaining faults, so that every defined mutation is covered", async () => {
    assert.deepEqual(
      mutations
        .map(({ what }) => what)
        .filter((what) => ![...OURS, ...FOREIGN, ...REPLACED].includes(what)),
      [],
    );
    await breakBy(REPLACED);
    const plan = JSON.parse((await recover("--json")).stdout) as { foreign: { fix: string }[] };
    for (const { fix } of plan.foreign) await run("sh", ["-c", fix]);
    wasGreen(await recover("--yes"));
    assert.deepEqual(failures(await lab.verify()), []);
    await removeScratch();
    await run("docker", ["network", "rm", named("public")]);
  });
});
