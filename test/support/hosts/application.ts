import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { PROJECT } from "../../../toolchain/environment.ts";
import { eventually, naming } from "../assertions.ts";
import { linesOf } from "../environment/plainPulumi.ts";
import { uniqueName } from "../workshop.ts";
import { type BareHosts, isAsItWas } from "./bareHosts.ts";
import {
  authorizeKeysScript,
  type Colleague,
  makeColleague,
  makeTeam,
  type Team,
} from "./colleague.ts";

/**
 * Linux programs that a user's workstation may lack, and that the simulated users therefore lack.
 */
const LINUX = ["ip", "ss", "iptables", "nft", "nsenter", "systemctl", "apt-get", "ping", "tcpdump"];

/** Returns the dockernet settings from the last `yaml` code block of a Markdown page. */
export function settingsOn(page: string) {
  const [, block = ""] =
    [...readFileSync(join(PROJECT, page), "utf8").matchAll(/^```yaml\n(.*?)^```$/gms)].at(-1) ?? [];
  return parse(block.replaceAll("dockernet:", "")).config;
}

/** Requests the hit counter's page, and returns the count that the page shows. */
export async function visit(url: string | undefined): Promise<number> {
  const options = { headers: { connection: "close" }, signal: AbortSignal.timeout(30_000) };
  const page = await (await fetch(url ?? assert.fail("no URL"), options)).text();
  return Number(/seen (\d+) times/.exec(page)?.[1] ?? assert.fail(page));
}

const urlIn = (printed: string, service: string) =>
  new RegExp(`^${service} +(http\\S+)$`, "m").exec(printed)?.[1];

const BOTH = ["h1", "h2"];

/**
 * Creates a simulated user who has neither root nor Docker, and authorizes the user's SSH key on
 * both hosts.
 */
export async function makeUser(name: string, team: Team, hosts: BareHosts): Promise<Colleague> {
  const user = await makeColleague(name, team, LINUX);
  for (const host of BOTH) await hosts.on(host, authorizeKeysScript(user));
  return user;
}

/** Returns the settings that the README of 2.0.0 shows for two machines, on the given test hosts. */
export const readmeSettings = (hosts: BareHosts) => ({
  labs: ["etcd", "swarm", "counter", "ports"],
  ports: { host: "node1" },
  counter: { host: "node1", redisHost: "node2" },
  publishAddress: "0.0.0.0",
  hostImages: hosts.registry.hostImages,
  hosts: hosts.settings.map(({ keyFile: _, ...host }, index) => ({
    ...host,
    name: `node${index + 1}`,
    ...(hosts.sshAddress(host.name) !== host.address && {
      sshAddress: hosts.sshAddress(host.name),
    }),
  })),
});

/**
 * Deploys a new environment with `npm start`, and requests both URLs that the command prints.
 * Returns the URL of the hit counter, whose count is then 2.
 */
export async function startAndVisit(
  user: Colleague,
  environment: string,
  { hostsWithoutPing = 0 } = {},
): Promise<string | undefined> {
  const printed = await user.runs(`npm start -- ${environment}`);
  // Apart from a missing ping, the only warning is that two etcd members tolerate no failure.
  assert.equal(printed.match(/^warning |warning: /gm)?.length, 1 + hostsWithoutPing, printed);
  assert.doesNotMatch(printed, /^skipped /m);
  const url = urlIn(printed, "counter");
  assert.deepEqual([await visit(url), await visit(url)], [1, 2]);
  assert.equal((await fetch(urlIn(printed, "web") ?? "")).status, 200);
  return url;
}

export async function rebootAndVerify(
  hosts: BareHosts,
  user: Colleague,
  environment: string,
): Promise<void> {
  await Promise.all(BOTH.map(hosts.stop));
  await Promise.all(BOTH.map(hosts.start));
  await eventually(() => user.runs(`npx lab verify ${environment}`), 600_000, 2_000);
}

/**
 * Defines tests in which two users run the README's example on two bare hosts. `changes` overrides
 * settings from the README. The last test restores the hosts to their bare state.
 */
export function itRunsTheReadme(hosts: () => BareHosts, changes: object = {}): void {
  const name = uniqueName("readme");
  let first: Colleague;
  let second: Colleague;
  let bare: string[][];
  let url: string | undefined;

  const settings = () => ({ ...readmeSettings(hosts()), ...changes });
  const previewsNothing = `npx pulumi preview -s ${name} --expect-no-changes --config dockernet:probes=strict`;
  const swapped = () => ({ ...settings(), hosts: settings().hosts.toReversed() });

  before(async () => {
    const team = makeTeam();
    first = await makeUser("first", team, hosts());
    second = await makeUser("second", team, hosts());
    bare = await Promise.all(BOTH.map(hosts().contents));
  });
  after(() => {
    for (const user of [first, second]) user?.remove();
  });

  it("previews what a plain CLI will build on each host, in at most 25 lines", async () => {
    first.settle(name, settings());
    await first.runs(`npm run setup -- ${name}\npulumi stack init ${name}`);
    const printed = await first.runs(`pulumi preview --stack ${name}`);
    const [overview = ""] = /^ {4}node1 \(.*?\n\n/ms.exec(printed) ?? assert.fail(printed);
    const [onFirst = "", onSecond = ""] = overview.split("node2 (");
    assert.ok(linesOf(overview).length <= 25, overview);
    assert.match(onFirst, new RegExp(`dockernet-${name}-web .*:\\d+->80/tcp`));
    assert.match(onSecond, new RegExp(`dockernet-${name}-redis `));
  });

  it("deploys with npm start alone, and counts visits at the printed URL", async () => {
    url = await startAndVisit(first, name);
    const volumes = await Promise.all(
      BOTH.map((host) => hosts().on(host, "docker volume ls --quiet")),
    );
    assert.deepEqual(volumes, ["", `dockernet-${name}-redis-hits`]);
  });

  it("prints at most 30 lines for an unchanged up of a plain CLI, with each note in full", async () => {
    const printed = await first.runs(`pulumi up --yes --stack ${name}`);
    assert.ok(linesOf(printed).length <= 30, printed);
    assert.ok(printed.includes(`${url}`), printed);
    if (settings().labs.includes("etcd")) assert.match(printed, /etcdctl .* member list$/m);
  });

  it("keeps the hit count when both hosts reboot", async () => {
    await rebootAndVerify(hosts(), first, name);
    assert.equal(await visit(url), 3);
  });

  it("previews no change for a second user, even with the hosts listed in reverse order", async () => {
    second.pull(first, name);
    await second.runs(`npm run setup -- ${name}\n${previewsNothing}`);
    second.settle(name, swapped());
    await second.runs(previewsNothing);
  });

  it("supports lab inspect, sweep, graph and explain from the second user's workstation", async () => {
    const printed = await second.runs(
      ["inspect", "sweep", "graph --live"].map((verb) => `npx lab ${verb} ${name}`).join("\n"),
    );
    assert.doesNotMatch(printed, /no answer/);
    assert.match(
      await second.runs(`npx lab explain ${name} flask-redis redis`),
      /demo@node2 vxlan0/,
    );
  });

  it("refuses a change of counter.host that would move redis to the other host", async () => {
    second.settle(name, { ...swapped(), counter: { host: "node1" } });
    const { code, printed } = await second.tries(`npx pulumi up -s ${name} --yes --skip-preview`);
    assert.notEqual(code, 0);
    naming("on node2", "redis-hits", "discardData")({ message: printed });
    second.settle(name, swapped());
    await second.runs(previewsNothing);
  });

  it("keeps the hit count when the second user changes the counter's port", async () => {
    second.settle(name, { ...swapped(), counter: { ...settings().counter, port: 8080 } });
    const moved = urlIn(await second.runs(`npm start -- ${name}`), "counter");
    assert.deepEqual([moved, await visit(moved)], [`http://${hosts().sshAddress("h1")}:8080/`, 4]);
  });

  it("refuses to drop etcd and the counter, until a person says yes to npm start on a terminal", async () => {
    const volumes = () => hosts().on("h2", "find /var/lib -path '*/volumes/*-redis-hits'");
    const { counter: _, ...others } = settings();
    second.settle(name, { ...others, labs: ["ports"] });
    const { code, printed } = await second.tries(`npx pulumi up -s ${name} --yes`);
    assert.notEqual(code, 0);
    naming("redis-hits", "etcd cluster", "discardData")({ message: printed });
    assert.notEqual((await second.tries(`npm start -- ${name} --yes`)).code, 0);
    assert.match(await volumes(), /redis-hits/);

    // On any other terminal, Pulumi would take the answers for a reply to its query of the colours.
    await second.runs(
      `while echo y; do sleep 2; done | TERM=dumb script -qec 'npm start -- ${name}' /dev/null`,
    );
    assert.equal(await volumes(), "");
    assert.doesNotMatch(await second.runs(`npx pulumi config -s ${name}`), /discardData/);
  });

  it("restores both hosts to their original state when the second user destroys the environment", async () => {
    await second.runs(`npx pulumi destroy -s ${name} --yes`);
    for (const [index, host] of BOTH.entries()) await isAsItWas(hosts(), host, bare[index] ?? []);
  });
}
