import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { PROJECT } from "../../../toolchain/environment.ts";
import { eventually, naming } from "../assertions.ts";
import { uniqueName } from "../workshop.ts";
import { type BareHosts, isAsItWas } from "./bareHosts.ts";
import { admitting, type Colleague, makeColleague, makeTeam, type Team } from "./colleague.ts";

/** Programs of Linux that a workstation may lack. */
const LINUX = ["ip", "ss", "iptables", "nft", "nsenter", "systemctl", "apt-get", "ping", "tcpdump"];

/** The settings in the last `yaml` block of a page. */
export function settingsOn(page: string) {
  const [, block = ""] =
    [...readFileSync(join(PROJECT, page), "utf8").matchAll(/^```yaml\n(.*?)^```$/gms)].at(-1) ?? [];
  return parse(block.replaceAll("dockernet:", "")).config;
}

/** Visits the hit counter, and returns its count. */
export async function visit(url: string | undefined): Promise<number> {
  const options = { headers: { connection: "close" }, signal: AbortSignal.timeout(30_000) };
  const page = await (await fetch(url ?? assert.fail("no URL"), options)).text();
  return Number(/seen (\d+) times/.exec(page)?.[1] ?? assert.fail(page));
}

const urlIn = (printed: string, service: string) =>
  new RegExp(`^${service} +(http\\S+)$`, "m").exec(printed)?.[1];

const BOTH = ["h1", "h2"];

/** A user without root and Docker who may log in to the hosts. */
export async function makeUser(name: string, team: Team, hosts: BareHosts): Promise<Colleague> {
  const user = await makeColleague(name, team, LINUX);
  for (const host of BOTH) await hosts.on(host, admitting(user));
  return user;
}

/** The README's settings, for these hosts. */
export const readmeSettings = (hosts: BareHosts) => ({
  ...settingsOn("README.md"),
  hostImages: hosts.registry.hostImages,
  hosts: hosts.settings.map(({ keyFile: _, ...host }, index) => ({
    ...host,
    name: `node${index + 1}`,
  })),
});

/**
 * Brings a new environment up with one command, and visits both printed URLs. Returns the counter's
 * URL; its count is 2.
 */
export async function startAndVisit(
  user: Colleague,
  environment: string,
): Promise<string | undefined> {
  const printed = await user.runs(`npm start -- ${environment}`);
  // The only warning is about the two members of etcd.
  assert.equal(printed.match(/^warning |warning: /gm)?.length, 1, printed);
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
 * The README's example on two bare hosts, by two users. `changes` replace settings of the README.
 * It leaves the hosts bare.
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

  it("comes up with one command, and counts visits at the printed URL", async () => {
    first.settle(name, settings());
    url = await startAndVisit(first, name);
    const volumes = await Promise.all(
      BOTH.map((host) => hosts().on(host, "docker volume ls --quiet")),
    );
    assert.deepEqual(volumes, ["", `dockernet-${name}-redis-hits`]);
  });

  it("keeps the count when both hosts reboot", async () => {
    await rebootAndVerify(hosts(), first, name);
    assert.equal(await visit(url), 3);
  });

  it("shows a second user no change, also with the hosts in another order", async () => {
    second.pull(first, name);
    await second.runs(`npm run setup -- ${name}\n${previewsNothing}`);
    second.settle(name, swapped());
    await second.runs(previewsNothing);
  });

  it("is inspected, drawn and swept from that workstation", async () => {
    const printed = await second.runs(
      ["inspect", "sweep", "graph --live"].map((verb) => `npx lab ${verb} ${name}`).join("\n"),
    );
    assert.doesNotMatch(printed, /no answer/);
    assert.match(
      await second.runs(`npx lab explain ${name} flask-redis redis`),
      /demo@node2 vxlan0/,
    );
  });

  it("refuses to move redis", async () => {
    second.settle(name, { ...swapped(), counter: { host: "node1" } });
    const { code, printed } = await second.tries(`npx pulumi up -s ${name} --yes --skip-preview`);
    assert.notEqual(code, 0);
    naming("node2", "node1", "counter.redisHost")({ message: printed });
    second.settle(name, swapped());
    await second.runs(previewsNothing);
  });

  it("gets another port from the second user, and keeps the count", async () => {
    second.settle(name, { ...swapped(), counter: { ...settings().counter, port: 8080 } });
    const moved = urlIn(await second.runs(`npm start -- ${name}`), "counter");
    assert.deepEqual(
      [moved, await visit(moved)],
      [`http://${hosts().settings[0]?.address}:8080/`, 4],
    );
  });

  it("is destroyed by the second user, which leaves the hosts as they were", async () => {
    await second.runs(`npx pulumi destroy -s ${name} --yes`);
    for (const [index, host] of BOTH.entries()) await isAsItWas(hosts(), host, bare[index] ?? []);
  });
}
