import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { build, goProgramNamed } from "../../../toolchain/offline/build.ts";
import { eventually } from "../../support/assertions.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../../support/environment/environment.ts";
import { assertSameEtcdData, firewall, on } from "../../support/environment/onNode.ts";
import {
  type Operation,
  readLocally,
  servesQuorumReads,
  startClients,
} from "../../support/etcd/historyClients.ts";

const MEMBERS = [1, 2, 3] as const;
/** How long each disturbance lasts: long enough for several etcd election timeouts. */
const HOLD_MS = 8_000;
const SETTLING_MS = 120_000;
const PEERS = "--protocol tcp --match multiport --ports 2380";
const FOLDER = join(PROJECT, ".dockernet", "history");

/** To debug a history that is not linearizable, open its visualization in .dockernet/history. */
describe("an etcd cluster that serves clients while its members are killed, partitioned and replaced", function () {
  this.timeout(1_200_000);
  let lab: Environment;
  let checker: string;
  let urls: readonly string[];
  let operations: readonly Operation[];
  const stale: Operation[] = [];

  before(async () => {
    checker = await build(goProgramNamed("linearizable"));
    lab = await makeEnvironment({ labs: ["overlay"], overlay: { nodes: MEMBERS.length } });
    await lab.stack.up();
    const { checks } = await lab.outputs();
    const [known = {}] = checks.flatMap((check) =>
      check.kind === "quorum" ? [check.members] : [],
    );
    urls = MEMBERS.map(
      (number) => known[`docker-node${number}`] ?? assert.fail(`no member ${number}`),
    );
  });
  after(() => lab.remove());

  const leader = async () => {
    for (const number of MEMBERS) {
      const said = await on(lab, number, "curl -fsS -m 3 http://127.0.0.1:2379/v2/stats/self || :");
      if (said.includes('"StateLeader"')) return number;
    }
    return assert.fail("no member is the leader");
  };
  const another = async () => ((await leader()) % MEMBERS.length) + 1;
  const unit = (number: number) => `dockernet-etcd-docker-node${number}`;

  const DISTURBANCES: Readonly<Record<string, () => Promise<unknown>>> = {
    nothing: () => setTimeout(HOLD_MS),
    "the leader is killed": async () => {
      const number = await leader();
      await on(lab, number, `systemctl kill --signal KILL ${unit(number)}`);
      await setTimeout(HOLD_MS);
    },
    "another member is killed, and starts again later": async () => {
      const number = await another();
      await on(
        lab,
        number,
        `systemctl kill --signal KILL ${unit(number)}; systemctl stop ${unit(number)}`,
      );
      await setTimeout(HOLD_MS);
      await on(lab, number, `systemctl start ${unit(number)}`);
    },
    "the leader is cut off": async () => {
      const number = await leader();
      const heal = await firewall(
        lab,
        number,
        ...["INPUT", "OUTPUT"].map((chain) => `${chain} ${PEERS} --jump DROP`),
      );
      try {
        await setTimeout(HOLD_MS);
        // The isolated member still serves local reads from its stale data. Record those reads
        // under client number 100, which no real client uses.
        stale.push(...(await readLocally(100, urls[number - 1] ?? "")));
      } finally {
        await heal();
      }
    },
    "a member loses 30 % of the packets from its peers": async () => {
      const rule = `INPUT ${PEERS} --match statistic --mode random --probability 0.3 --jump DROP`;
      const heal = await firewall(lab, await another(), rule);
      await setTimeout(HOLD_MS);
      await heal();
    },
    "the leader is replaced": async () => {
      const host = `docker-node${await leader()}`;
      await lab.stack.up({
        replace: [`**EtcdMember$command:remote:Command::etcd-${host}@${host}`],
      });
    },
  };

  const judge = async (name: string, history: readonly Operation[]) => {
    mkdirSync(FOLDER, { recursive: true });
    const input = JSON.stringify(history);
    writeFileSync(join(FOLDER, `${name}.json`), input);
    return JSON.parse(await run(checker, [join(FOLDER, `${name}.html`)], { input })).verdict;
  };

  it("serves requests on every member again after each disturbance", async () => {
    const clients = startClients(urls);
    operations = clients.operations;
    try {
      for (const [what, disturb] of Object.entries(DISTURBANCES)) {
        const before = operations.length;
        await disturb();
        const allTakePart = async () =>
          assert.ok((await Promise.all(urls.map(servesQuorumReads))).every(Boolean), what);
        await eventually(allTakePart, SETTLING_MS);
        assert.ok(
          operations.length - before > 100,
          `${what}: ${operations.length - before} operations`,
        );
      }
    } finally {
      await clients.stop();
    }
    assert.deepEqual(failures(await lab.verify()), []);
    await assertSameEtcdData(lab, [...MEMBERS]);
  });

  it("gives its clients a linearizable history", async () =>
    assert.equal(await judge("history", operations), "linearizable"));

  it("fails the linearizability check if an isolated member's stale reads are added (control)", async () => {
    assert.ok(stale.length > 0);
    assert.equal(await judge("control", [...operations, ...stale]), "not linearizable");
  });
});
