import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { messageOf } from "../assertions.ts";
import { failures } from "../environment/environment.ts";
import { unchanged } from "../stacks/previews.ts";
import { etcdctl, type FreshPair } from "./freshPair.ts";

export const INSTALL_DOCKER = `apt-get -qq update
  DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends curl docker.io iproute2 procps
  usermod --append --groups docker admin`;

const UPGRADE_DOCKER = `echo 'deb http://deb.debian.org/debian trixie main' >/etc/apt/sources.list.d/trixie.list
  apt-get -qq update
  DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends docker.io docker-cli containerd runc
  apt-mark auto docker-cli # as after a full upgrade, which installs what docker.io recommends
  systemctl restart docker`;

const ENGINE_PROGRAMS = "command -v dockerd || command -v docker || :";

/**
 * Rewrites the source address of SSH connections to each host while the calling suite runs, so that
 * the workstation appears to be behind the host's router. `sources` maps each host's name to the
 * address that the host sees.
 */
export function logInFrom({ hosts }: FreshPair, sources: Readonly<Record<string, string>>): void {
  const translate = (verb: string) => async () => {
    for (const { name, address } of hosts().settings) {
      const rule = `POSTROUTING -d ${address} -p tcp --dport 22 -j SNAT --to-source ${sources[name]}`;
      await run("iptables", ["--wait", "-t", "nat", verb, ...rule.split(" ")]);
    }
  };
  before(translate("-I"));
  after(translate("-D"));
}

/**
 * Defines tests that remove labs from an environment with a running overlay lab. Afterwards only
 * the `ports` lab is left, on h1.
 */
export function itRemovesUnusedEngines({ hosts, lab }: FreshPair): void {
  const changeTo = async (labs: readonly string[]) => {
    lab().settle({ labs, hosts: hosts().settings, ports: { host: "h1" } });
    await lab().stack.up();
    assert.deepEqual(failures(await lab().verify()), []);
  };

  it("uninstalls the engines and keeps etcd's keys when only the etcd lab remains", async () => {
    await hosts().on("h1", etcdctl("h1", "put kept yes"));
    await changeTo(["etcd"]);
    for (const name of ["h1", "h2"]) assert.equal(await hosts().on(name, ENGINE_PROGRAMS), "");
    assert.equal(await hosts().on("h2", etcdctl("h2", "get --print-value-only kept")), "yes");
  });

  it("keeps an engine that another lab uses, and removes only the engine's cluster store setting", async () => {
    const containers = () =>
      hosts().on("h1", "docker ps --quiet --filter label=dockernet.lab=ports | grep .");
    await changeTo(["overlay", "ports"]);
    const before = await containers();
    await changeTo(["ports"]);
    assert.equal(await containers(), before);
    assert.equal(await hosts().on("h1", "docker info --format '{{.ClusterStore}}'"), "");
    assert.equal(await hosts().on("h2", ENGINE_PROGRAMS), "");
    await unchanged(lab());
  });
}

/**
 * Defines tests that upgrade Docker on h2 under a running overlay lab on Debian 12. These tests
 * destroy the environment, so they must come last. The destroy must succeed although h2's endpoints
 * are still in etcd when h1 removes the network.
 */
export function itOutlivesUpgrade(pair: FreshPair): void {
  const { hosts, lab } = pair;

  it("starts an engine that was upgraded to Docker 26, and blames the version in preview, up and doctor", async () => {
    await hosts().on("h2", UPGRADE_DOCKER);
    assert.match(await hosts().on("h2", "docker info --format '{{.ServerVersion}}'"), /^26\./);
    const told = [
      (await lab().stack.preview()).stdout,
      await messageOf(lab().stack.up()),
      (await pair.problems()).find(({ id, on }) => id === "overlay-engine" && on === "h2")?.what ??
        "",
    ];
    for (const text of told) assert.match(text, /26\.1\.\d.* 20\.10/);
  });

  it("can still be destroyed after the Docker upgrade, which uninstalls both engines", async () => {
    await lab().stack.destroy();
    await pair.isBare("h1");
    assert.equal(await hosts().on("h2", ENGINE_PROGRAMS), "");
  });
}
