import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { recovers } from "../../support/environment/environment.ts";
import { freshPair, itComesUp, itLeavesBare } from "../../support/hosts/freshPair.ts";
import { ALL_IMAGES, itSharesImages } from "../../support/hosts/imageOwners.ts";
import { INSTALL_DOCKER_26 } from "../../support/hosts/ownEngines.ts";
import { unchanged } from "../../support/stacks/previews.ts";

/**
 * A script that enables containerd's image store. The store is bind-mounted from a volume, because
 * the test host is a container whose root file system cannot hold a nested overlayfs.
 */
const CONTAINERD_STORE = `mkdir -p /etc/docker /var/lib/containerd /var/lib/docker/store
  mount --bind /var/lib/docker/store /var/lib/containerd
  echo '{"features": {"containerd-snapshotter": true}}' >/etc/docker/daemon.json`;

describe("two hosts with only systemd, sshd and sudo", function () {
  this.timeout(1_200_000);

  describe("the overlay lab from an archive, on Debian testing with uutils and sudo-rs", () => {
    const pair = freshPair("testing", { hasMirror: true });
    itComesUp(pair, ["overlay"], 21);

    it("restores a backup", () => pair.restoresBackup());

    it("suggests a NOPASSWD rule if sudo asks for a password", async () => {
      const allow = (what: string) =>
        pair.hosts().on("h2", `echo 'admin ALL=(ALL) ${what}' >/etc/sudoers.d/admin`);
      await allow("ALL");
      const problems = await pair.problems().finally(() => allow("NOPASSWD: ALL"));
      assert.match(problems.find(({ id }) => id === "sudo")?.fix ?? "", /NOPASSWD/);
    });

    itLeavesBare(pair);
  });

  describe("the etcd and swarm labs from Debian 13's packages", () => {
    const pair = freshPair("trixie", { hasMirror: true });
    itComesUp(pair, ["etcd", "swarm"], 25);
    itLeavesBare(pair);

    describe("with preinstalled engines, where only h2 uses containerd's image store", () => {
      const { hosts, lab } = pair;
      const onBoth = (script: string) =>
        Promise.all(["h1", "h2"].map((name) => hosts().on(name, script)));
      const settle = (hostImages: object) =>
        lab().settle({ labs: ["swarm"], hosts: hosts().settings, hostImages });
      const comesUpWithTwoIds = async () => {
        await lab().stack.up();
        await recovers(lab(), 60_000);
        await unchanged(lab());
        const [one, other] = await onBoth(
          "docker inspect --format {{.Image}} $(docker ps --quiet --filter name=web)",
        );
        assert.notEqual(one, other);
      };

      before(async () => {
        await hosts().on("h2", CONTAINERD_STORE);
        await onBoth(INSTALL_DOCKER_26);
      });

      itSharesImages(() => {
        const { address, user, hostKey, keyFile } = hosts().settings[1] ?? assert.fail();
        const connection = {
          host: address,
          user,
          hostKey,
          privateKey: readFileSync(keyFile, "utf8"),
        };
        return {
          host: { kind: "ssh", connection },
          on: (script) => hosts().on("h2", script),
          registry: hosts().registry,
        };
      });

      it("runs the swarm with copied images, although the image IDs differ between the hosts", async () => {
        settle({ copy: true });
        await comesUpWithTwoIds();
      });

      it("runs the swarm with images that each host builds itself", async () => {
        const { debian, redis } = hosts().registry.hostImages;
        settle({ debian, redis });
        await comesUpWithTwoIds();
      });

      it("leaves no image on either host after destroy", async () => {
        await lab().stack.destroy();
        assert.deepEqual(await onBoth(ALL_IMAGES), ["", ""]);
      });
    });
  });
});
