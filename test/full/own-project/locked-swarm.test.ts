import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { eventually } from "../../support/assertions.ts";
import { QUICK_UP, shopOfSuite } from "../../support/hosts/runningShop.ts";
import { DATABASE } from "../../support/hosts/templateProject.ts";

interface Fault {
  readonly id: string;
  readonly fix: string;
}

describe("a project from the template, whose swarm attaches no container", function () {
  this.timeout(1_200_000);
  const { hosts, owner, runs, refusal, hasItsRows, url } = shopOfSuite();
  const BOTH = "--host node1 --host node2";
  const answers = () =>
    eventually(async () => assert.ok((await fetch(`${url()}healthz`)).ok), 240_000, 2_000);
  const idsOf = (faults: readonly Fault[]) => faults.map(({ id }) => id);

  async function explain(words: string): Promise<Fault[]> {
    const { printed } = await owner().tries(`npx dockernet explain ${words} --json`);
    assert.match(printed, /^\{/);
    return JSON.parse(printed).faults;
  }

  /** Runs a fix on the host that the fix names, by its name or by its address. */
  function follow({ fix }: Fault, input = ""): Promise<string> {
    const [, place, command] = /^on (\S+): (.*)/.exec(fix) ?? assert.fail(fix);
    const host = hosts().settings.find(
      ({ address }, index) => place === address || place === `node${index + 1}`,
    );
    return hosts().on(host?.name ?? assert.fail(fix), `set +e; echo ${input} | { ${command}; }`);
  }

  const setWorker = (availability: string) =>
    hosts().on("h1", `docker node update --availability ${availability} h2`);
  const onDatabase = (verb: string) =>
    hosts().on(DATABASE.host, `docker ${verb} ${DATABASE.container}`);

  it("blames no network for a stopped database, and names a pause that keeps it from starting", async () => {
    await onDatabase("stop");
    assert.deepEqual(idsOf(await explain(`${BOTH} db web:8000`)), ["container-stopped"]);
    await setWorker("pause");
    await assert.rejects(onDatabase("start"), /deadline exceeded/);
    const faults = await explain(`${BOTH} web db:5432`);
    assert.deepEqual(idsOf(faults), ["swarm-availability", "container-stopped"]);
    for (const fault of faults) await follow(fault);
    await answers();
  });

  it("names the drain of the worker, with or without its manager, and the fixes start the database", async () => {
    await setWorker("drain");
    await assert.rejects(onDatabase("restart"), /deadline exceeded/);
    const faults = await explain(`${BOTH} web db:5432`);
    assert.deepEqual(idsOf(faults), ["swarm-availability", "container-stopped"]);
    assert.deepEqual(await explain(`${BOTH} db web:8000`), faults);

    const guessed = await explain("--host node2 db web:8000");
    const commandsOf = (some: readonly Fault[]) => some.map(({ fix }) => fix.split(": ")[1]);
    assert.deepEqual(commandsOf(guessed), commandsOf(faults));
    for (const fault of guessed) await follow(fault);
    await answers();
    await hasItsRows();
  });

  it("names the drain of the manager, and the fixes start a replica beside a running replica", async () => {
    const replica = "shop-production-web-1";
    await hosts().on("h1", "docker node update --availability drain h1");
    await assert.rejects(hosts().on("h1", `docker restart ${replica}`), /deadline exceeded/);
    const faults = await explain(`${BOTH} ${replica} db:5432`);
    assert.deepEqual(idsOf(faults), ["swarm-availability", "container-stopped"]);
    for (const fault of faults) await follow(fault);
    await eventually(
      async () => assert.deepEqual(await explain(`${BOTH} ${replica} db:5432`), []),
      60_000,
    );
  });

  it("advises only the unlock after a manager with autolock restarts, and then returns by itself", async () => {
    await hosts().on("h1", "docker swarm update --autolock");
    const key = await hosts().on("h1", "docker swarm unlock-key --quiet");
    await hosts().stop("h1");
    await hosts().start("h1");
    await hosts().on("h2", "systemctl restart docker");
    // The unit's limited attempts take 100 s.
    const attemptsEnd = setTimeout(120_000);

    for (const printed of [await runs("pulumi preview"), await refusal(QUICK_UP)])
      assert.deepEqual([...new Set(printed.match(/docker swarm \w+/g))], ["docker swarm unlock"]);
    const faults = await explain(`${BOTH} web db:5432`);
    assert.deepEqual(idsOf(faults), ["swarm-locked"]);
    for (const words of ["proxy web:8000", "db web:8000"])
      assert.deepEqual(await explain(`${BOTH} ${words}`), faults);
    const [ofWorker] = await explain("--host node2 db web:8000");
    assert.match(ofWorker?.fix ?? "", /docker swarm unlock$/);

    await attemptsEnd;
    for (const fault of faults) await follow(fault, key);
    await answers();
    await hasItsRows();
    await eventually(() => runs("pulumi preview --expect-no-changes"), 120_000, 2_000);
  });
});
