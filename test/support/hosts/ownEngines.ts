import assert from "node:assert/strict";
import type { Finding } from "../../../components/internal/util/finding.ts";
import { settingsAfter } from "../advice.ts";
import { uniqueName } from "../workshop.ts";
import { makeUser, readmeSettings, rebootAndVerify, startAndVisit, visit } from "./application.ts";
import { assertSameContents, type BareHosts } from "./bareHosts.ts";
import { type Colleague, makeTeam } from "./colleague.ts";

const INSTALL = "DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends";

/** A script that installs Debian 13's Docker 26 package, as an administrator would. */
export const INSTALL_DOCKER_26 = `apt-get -qq update
  ${INSTALL} docker.io docker-cli curl iproute2
  usermod --append --groups docker admin
  systemctl start docker`;

/**
 * A script that installs Docker 28 from Debian 14 on a Debian 13 host. The script removes Debian
 * 14's apt source afterwards, so that both hosts later install the same version of etcd.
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
 * A script that lists an engine's objects, swarm state and firewall rules. The list omits the DNS
 * rules for 127.0.0.11, which exist only because the test host is itself a container.
 */
const ENGINE_CONTENTS = `docker ps --all --format '{{.ID}} {{.Names}} {{.State}}'
  docker images --all --digests --format '{{.ID}} {{.Repository}} {{.Tag}}' | sort
  docker network ls --format '{{.Name}} {{.Driver}}'
  docker volume ls --quiet
  docker info --format '{{.ServerVersion}} {{.Swarm.LocalNodeState}}'
  iptables-save | grep '^-A' | grep -vF 127.0.0.11 | sort`;

/** A script whose output changes if the engine or the host owner's container `theirs` restarts. */
const RUNNING_SINCE = "pidof dockerd; docker inspect --format '{{.State.StartedAt}}' theirs";

/** Matches the data files of Docker and containerd, which change during normal use. */
const ENGINE_DATA = /^\/var\/lib\/(docker|containerd)\//;

/**
 * Defines tests that run the README's example on two Debian 13 hosts that already have Docker
 * (versions 26 and 28). Each host also runs a container that dockernet must not disturb.
 */
export function itRunsBesideOwnEngines(hosts: () => BareHosts): void {
  const name = uniqueName("beside");
  const onBoth = (script: string) =>
    Promise.all(["h1", "h2"].map((host) => hosts().on(host, script)));
  const contentsOf = async (host: string) => {
    const files = (await hosts().contents(host)).filter((line) => !ENGINE_DATA.test(line));
    // Ignore veth interfaces, because a container's veth gets a new name at each start.
    const lasting = files.filter((line) => !line.startsWith("veth"));
    return [...lasting, ...(await hosts().on(host, ENGINE_CONTENTS)).split("\n")];
  };
  let user: Colleague;
  let contentsBefore: string[][];
  let url: string | undefined;

  before(async () => {
    await Promise.all([hosts().on("h1", INSTALL_DOCKER_26), hosts().on("h2", INSTALL_DOCKER_28)]);
    const versions = await onBoth("docker info --format '{{.ServerVersion}}' | cut -d . -f 1");
    assert.deepEqual(versions, ["26", "28"]);
    await onBoth(
      `docker run --detach --restart always --name theirs ${hosts().registry.hostImages.box} sleep infinity`,
    );
    await onBoth(`${INSTALL} tcpdump`);
    user = await makeUser("owner", makeTeam(), hosts());
    user.settle(name, readmeSettings(hosts()));
    await user.runs(`npm run setup -- ${name}`);
  });
  after(() => user?.remove());

  const doctor = async (): Promise<Finding[]> => {
    const { printed } = await user.tries(`npx lab doctor ${name} --json 2>/dev/null`);
    return JSON.parse(printed);
  };

  it("refuses the overlay lab and advises the README's settings, which deploy without restarting an engine or container", async () => {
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
    url = await startAndVisit(user, name, { hostsWithoutPing: 2 });
    assert.deepEqual(await onBoth(RUNNING_SINCE), runningSince);
  });

  it("warns in lab doctor that the hosts lack ping, with a fix that installs ping", async () => {
    const aboutPing = async () => (await doctor()).filter(({ id }) => id === "ping");
    const warnings = await aboutPing();
    assert.deepEqual(
      warnings.map(({ on }) => on),
      ["node1", "node2"],
    );
    await onBoth(`${warnings[0]?.fix} -qq --no-install-recommends`);
    assert.deepEqual(await aboutPing(), []);
  });

  it("captures a ping from flask to redis as VXLAN on the other host", async () => {
    assert.match(
      await user.runs(`npx lab capture ${name} flask-redis redis --ping`),
      /node2 eth0 .* VXLAN/,
    );
    await onBoth("apt-get purge -qq iputils-ping");
  });

  it("keeps the hit count when both hosts reboot", async () => {
    await rebootAndVerify(hosts(), user, name);
    assert.equal(await visit(url), 3);
  });

  it("keeps the hit count when the overlay network is replaced", async () => {
    user.settle(name, { ...readmeSettings(hosts()), swarm: { network: "10.11.0.0/24" } });
    await user.runs(`npm start -- ${name}`);
    assert.equal(await visit(url), 4);
  });

  it("restores both hosts in a destroy, without restarting an engine or the owner's containers", async () => {
    const runningSince = await onBoth(RUNNING_SINCE);
    await user.runs(`npx pulumi destroy -s ${name} --yes`);
    assert.deepEqual(await onBoth(RUNNING_SINCE), runningSince);
    assertSameContents(await contentsOf("h1"), contentsBefore[0] ?? []);
    assertSameContents(await contentsOf("h2"), contentsBefore[1] ?? []);
  });
}
