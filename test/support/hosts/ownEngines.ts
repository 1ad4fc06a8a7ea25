import assert from "node:assert/strict";
import type { Finding } from "../../../lab/hosts/finding.ts";
import { settingsAfter } from "../advice.ts";
import { uniqueName } from "../workshop.ts";
import { makeUser, readmeSettings, rebootAndVerify, startAndVisit, visit } from "./application.ts";
import { assertSameContents, type BareHosts } from "./bareHosts.ts";
import { type Colleague, makeTeam } from "./colleague.ts";

const INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends";

/** Debian 13's own Docker 26, as an administrator installs it. */
export const INSTALL_DOCKER_26 = `apt-get -qq update
  ${INSTALL} docker.io docker-cli curl iproute2
  usermod --append --groups docker admin
  systemctl start docker`;

/**
 * Docker 28 from Debian 14 on Debian 13. That release's list is removed again, so that etcd has the
 * same version on both hosts.
 */
const INSTALL_DOCKER_28 = `apt-get -qq update
  ${INSTALL} curl iproute2
  echo 'deb [check-valid-until=no] http://deb.debian.org/debian forky main' >/etc/apt/sources.list.d/forky.list
  apt-get -qq update
  ${INSTALL} docker.io docker-cli
  rm /etc/apt/sources.list.d/forky.list
  usermod --append --groups docker admin
  systemctl start docker`;

/**
 * The engine's objects, its swarm state and its firewall rules, without the DNS rules that a host
 * has because it is a container.
 */
const ENGINE_CONTENTS = `docker ps --all --format '{{.ID}} {{.Names}} {{.State}}'
  docker images --all --digests --format '{{.ID}} {{.Repository}} {{.Tag}}' | sort
  docker network ls --format '{{.Name}} {{.Driver}}'
  docker volume ls --quiet
  docker info --format '{{.ServerVersion}} {{.Swarm.LocalNodeState}}'
  iptables-save | grep '^-A' | grep -vF 127.0.0.11 | sort`;

/** Changes if the engine or the owner's container restarts. */
const RUNNING_SINCE = "pidof dockerd; docker inspect --format '{{.State.StartedAt}}' theirs";

/** Files that an engine rewrites in ordinary use. */
const ENGINE_DATA = /^\/var\/lib\/(docker|containerd)\//;

/**
 * The README's example on two hosts of Debian 13 that get Docker 26 and 28 first, each with
 * somebody's container.
 */
export function itRunsBesideOwnEngines(hosts: () => BareHosts): void {
  const name = uniqueName("beside");
  const onBoth = (script: string) =>
    Promise.all(["h1", "h2"].map((host) => hosts().on(host, script)));
  const contentsOf = async (host: string) => {
    const files = (await hosts().contents(host)).filter((line) => !ENGINE_DATA.test(line));
    // Each start of a container gives its veth a new name.
    const lasting = files.filter((line) => !line.startsWith("veth"));
    return [...lasting, ...(await hosts().on(host, ENGINE_CONTENTS)).split("\n")];
  };
  let user: Colleague;
  let contentsBefore: string[][];
  let url: string | undefined;

  before(async () => {
    // The previous suite's engine has left the chain DOCKER-USER in the kernel. The rules are
    // compared across a reboot, which drops that chain.
    await Promise.all(["h1", "h2"].map(hosts().stop));
    await Promise.all(["h1", "h2"].map(hosts().start));
    await Promise.all([hosts().on("h1", INSTALL_DOCKER_26), hosts().on("h2", INSTALL_DOCKER_28)]);
    const versions = await onBoth("docker info --format '{{.ServerVersion}}' | cut -d . -f 1");
    assert.deepEqual(versions, ["26", "28"]);
    await onBoth(
      `docker run --detach --restart always --name theirs ${hosts().registry.hostImages.box} sleep infinity`,
    );
    await onBoth(`${INSTALL} tcpdump`);
    user = await makeUser("owner", makeTeam(), hosts());
  });
  after(() => user?.remove());

  const doctor = async (): Promise<Finding[]> => {
    const { printed } = await user.tries(`npx lab doctor ${name} --json 2>/dev/null`);
    return JSON.parse(printed);
  };

  it("warns that the checks lack ping, with a command that installs it", async () => {
    user.settle(name, readmeSettings(hosts()));
    await user.runs(`npm run setup -- ${name}`);
    const aboutPing = async () => (await doctor()).filter(({ id }) => id === "ping");
    const warnings = await aboutPing();
    assert.deepEqual(
      warnings.map(({ on }) => on),
      ["node1", "node2"],
    );
    await onBoth(`${warnings[0]?.fix} -qq`);
    assert.deepEqual(await aboutPing(), []);
  });

  it("refuses the lab overlay with the README's settings as the fix, which leave engines and containers running", async () => {
    contentsBefore = await Promise.all(["h1", "h2"].map(contentsOf));
    const runningSince = await onBoth(RUNNING_SINCE);
    const withOverlay = { ...readmeSettings(hosts()), labs: ["overlay", "counter", "ports"] };
    user.settle(name, withOverlay);
    const problems = (await doctor()).filter(({ level }) => level === "problem");
    assert.deepEqual(
      problems.map(({ id, on }) => `${id} ${on}`),
      ["overlay-engine node1", "overlay-engine node2"],
    );

    const [advised = {}, ...further] = settingsAfter(problems[0]?.fix ?? "", withOverlay);
    assert.deepEqual([advised, further], [readmeSettings(hosts()), []]);
    user.settle(name, advised);
    url = await startAndVisit(user, name);
    assert.deepEqual(await onBoth(RUNNING_SINCE), runningSince);
  });

  it("captures a ping from flask to redis as VXLAN on the other host", async () => {
    assert.match(
      await user.runs(`npx lab capture ${name} flask-redis redis --ping`),
      /node2 eth0 .* VXLAN/,
    );
  });

  it("keeps the count when both hosts reboot", async () => {
    await rebootAndVerify(hosts(), user, name);
    assert.equal(await visit(url), 3);
  });

  it("keeps the count when the overlay network is replaced", async () => {
    user.settle(name, { ...readmeSettings(hosts()), swarm: { network: "10.11.0.0/24" } });
    await user.runs(`npm start -- ${name}`);
    assert.equal(await visit(url), 4);
  });

  it("leaves both hosts as they were after a destroy", async () => {
    const runningSince = await onBoth(RUNNING_SINCE);
    await user.runs(`npx pulumi destroy -s ${name} --yes`);
    assert.deepEqual(await onBoth(RUNNING_SINCE), runningSince);
    assertSameContents(await contentsOf("h1"), contentsBefore[0] ?? []);
    assertSameContents(await contentsOf("h2"), contentsBefore[1] ?? []);
  });
}
