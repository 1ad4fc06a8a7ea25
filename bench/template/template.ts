import assert from "node:assert/strict";
import { type BareHosts, makeBareHosts } from "../../test/support/hosts/bareHosts.ts";
import { NEWEST } from "../../test/support/released/releases.ts";
import { compose } from "../../toolchain/compose.ts";
import { runSetupSteps } from "../../toolchain/step.ts";
import {
  type BenchmarkRun,
  type ComparedTool,
  compare,
  markdownTable,
  report,
} from "../compare.ts";
import { type Relay, startRelay } from "./relay.ts";
import {
  composeOverSsh,
  emptyProgram,
  type Subject,
  shopOwnerOn,
  stateKiBOf,
  templateOf,
  writeGreeting,
} from "./subjects.ts";

const ROUND_TRIPS_MS = [0, 100];

/**
 * Times `pulumi up --yes` for `template-hosts` on near and on far hosts, and counts the logins to
 * the first host. The references are the last release, an empty Pulumi program, and Compose.
 */
export async function template(benchmark: BenchmarkRun): Promise<string> {
  await runSetupSteps([[compose]]);
  const hosts = await makeBareHosts("trixie", { hasMirror: true });
  const cleanUps: (() => unknown)[] = [hosts.remove];
  try {
    const first = await startRelay(hosts.sshAddress("h1"));
    cleanUps.push(first.close);
    const second = await startRelay(hosts.sshAddress("h2"));
    cleanUps.push(second.close);
    const relayed = {
      ...hosts,
      sshAddress: (name: string) => (name === "h1" ? first : second).address,
    };

    const owner = await shopOwnerOn(relayed, 8080);
    cleanUps.push(owner.remove);
    const formerOwner = await shopOwnerOn(relayed, 8081, NEWEST.commit);
    cleanUps.push(formerOwner.remove);
    const subjects = [
      templateOf("this checkout", owner, 8080),
      templateOf("last release", formerOwner, 8081),
      await emptyProgram(owner),
      await composeOverSsh(relayed, owner, benchmark.work, 8082),
    ];
    for (const subject of subjects) await subject.up();
    for (const relay of [first, second]) relay.cutConnections();

    const tools = subjects.map(
      (subject) => (roundTripMs: number) => toolOf(subject, hosts, [first, second], roundTripMs),
    );
    const timings = await compare(benchmark, ROUND_TRIPS_MS, ...tools);
    const [now, formerly] = [await stateKiBOf(owner), await stateKiBOf(formerOwner)];
    const sizes = [now, formerly, (now / formerly).toFixed(3)];
    return [
      report("The template at a round trip of N ms", timings),
      report("Logins to the first host", timings, "count"),
      `The state; KiB\n\n${markdownTable(["this checkout", "last release", "ratio"], [sizes])}`,
    ].join("\n\n");
  } finally {
    for (const cleanUp of cleanUps.reverse()) await cleanUp();
  }
}

function toolOf(
  { name, up, site }: Subject,
  hosts: BareHosts,
  relays: readonly [Relay, Relay],
  roundTripMs: number,
): ComparedTool {
  // With its own text, no subject gets its image from another subject's build cache.
  const greeting = `${site?.port} ${Date.now()}`;
  return {
    name,
    async before() {
      for (const relay of relays) relay.roundTripMs = roundTripMs;
      if (site) writeGreeting(site.folder, greeting);
    },
    tasks: { ...(site && { "a release of web": up }), "no change": up },
    counter: () => relays[0].logins,
    async check() {
      // The next task must not find this task's shared connection.
      for (const relay of relays) relay.cutConnections();
      if (!site) return;
      const page = await fetch(`http://${hosts.sshAddress("h1")}:${site.port}/`);
      assert.ok((await page.text()).includes(`${greeting}!`));
    },
  };
}
