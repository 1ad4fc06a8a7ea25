import assert from "node:assert/strict";
import { join } from "node:path";
import { runDoctor } from "../../../lab/operate/doctor/doctor.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
  recovers,
} from "../environment/environment.ts";
import { labCommand } from "../environment/labCommand.ts";
import { assertSameData } from "../etcd/sameData.ts";
import type { Release } from "../images/hosts.ts";
import { unchanged } from "../stacks/previews.ts";
import { scratchFolder } from "../workshop.ts";
import { serveDebianArchives } from "./archives.ts";
import { type BareHosts, isAsItWas, makeBareHosts, type Surroundings } from "./bareHosts.ts";

/** Returns a script that runs etcdctl with the TLS files of the member whose name ends in `host`. */
export const etcdctl = (host: string, words: string) =>
  `cd /etc/dockernet-etcd-*${host}/now; etcdctl --cacert ca.pem --cert cert.pem --key key.pem --endpoints https://127.0.0.1:2379 ${words}`;

/**
 * Provides two bare hosts and an environment for the duration of the calling suite. The hosts pull
 * all images from the test registry, unless the settings override `hostImages`.
 */
export function freshPair(release: Release, surroundings?: Surroundings) {
  let hosts: BareHosts;
  let lab: Environment;
  let archive: Awaited<ReturnType<typeof serveDebianArchives>>;
  let bare: string[];

  before(async () => {
    hosts = await makeBareHosts(release, surroundings);
    archive = await serveDebianArchives(hosts.gateway);
    const made = await makeEnvironment();
    lab = {
      ...made,
      settle: (settings) => made.settle({ hostImages: hosts.registry.hostImages, ...settings }),
    };
    bare = await hosts.contents("h1");
  });
  after(async () => {
    archive?.close();
    await hosts?.remove();
    lab?.forget();
  });

  const pair = {
    hosts: () => hosts,
    lab: () => lab,
    /** `engine` and `etcd` return the settings that download Docker and etcd from this machine. */
    engine: () => archive.engine,
    etcd: () => archive.etcd,
    /** Writes the environment's settings file, with the hosts' current SSH login details. */
    settle: (labs: readonly string[], overlay: object = {}) =>
      lab.settle({ labs, hosts: hosts.settings, overlay: { engine: archive.engine, ...overlay } }),
    doctor: () => runDoctor(lab.name, lab.env),
    problems: async () => (await pair.doctor()).filter(({ level }) => level === "problem"),
    /**
     * Runs `pulumi up`, then asserts that there are exactly `checks` checks, that all pass, and
     * that a preview shows no change.
     */
    async comesUp(checks: number) {
      await lab.stack.up();
      const results = await lab.verify();
      assert.deepEqual([failures(results), results.length], [[], checks]);
      await unchanged(lab);
    },
    async survivesReboot() {
      await Promise.all(["h1", "h2"].map((name) => hosts.stop(name).then(() => hosts.start(name))));
      await recovers(lab, 180_000);
    },
    /** Backs up a key, loses the key through `lose`, and asserts that a restore returns the key. */
    async restoresBackup(lose = (): Promise<unknown> => hosts.on("h1", etcdctl("h1", "del kept"))) {
      const file = join(scratchFolder(), "etcd.tar");
      const succeeds = async (verb: string, ...words: string[]) => {
        const { code, stdout, stderr } = await labCommand(lab, verb, ...words);
        assert.equal(code, 0, stdout + stderr);
      };
      await hosts.on("h1", etcdctl("h1", "put kept yes"));
      await succeeds("backup", file);
      await lose();
      await succeeds("restore", file, "--yes");
      assert.equal(await hosts.on("h2", etcdctl("h2", "get --print-value-only kept")), "yes");
      await assertSameData(["h1", "h2"], hosts.on);
    },
    isBare: (name: string) => isAsItWas(hosts, name, bare),
  };
  return pair;
}

export type FreshPair = ReturnType<typeof freshPair>;

/**
 * Defines the first tests of a suite on two bare hosts, which deploy the labs and reboot the hosts.
 */
export function itComesUp(pair: FreshPair, labs: readonly string[], checks: number): void {
  it("has no problem in lab doctor, and passes all checks after one pulumi up", async () => {
    pair.settle(labs);
    assert.deepEqual(await pair.problems(), []);
    await pair.comesUp(checks);
  });

  it("passes all checks after both hosts have rebooted", () => pair.survivesReboot());
}

/** Defines the last test of a suite on two bare hosts, which destroys the environment. */
export function itLeavesBare(pair: FreshPair): void {
  it("restores the hosts' packages, units, users and files when it is destroyed", async () => {
    await pair.lab().stack.destroy();
    for (const name of ["h1", "h2"]) await pair.isBare(name);
  });
}
