import assert from "node:assert/strict";
import { freshPair, itComesUp, itLeavesBare } from "../../support/hosts/freshPair.ts";

describe("two hosts with only systemd, sshd and sudo", function () {
  this.timeout(1_200_000);

  describe("Debian testing with uutils and sudo-rs, overlay, from an archive", () => {
    const pair = freshPair("testing");
    itComesUp(pair, ["overlay"], 21);

    it("restores a backup", () => pair.restoresBackup());

    it("names the rule for a sudo that asks for a password", async () => {
      const allow = (what: string) => pair.hosts().on("h2", `echo 'admin ALL=(ALL) ${what}' >/etc/sudoers.d/admin`);
      await allow("ALL");
      const problems = await pair.problems().finally(() => allow("NOPASSWD: ALL"));
      assert.match(problems.find(({ id }) => id === "sudo")?.fix ?? "", /NOPASSWD/);
    });

    itLeavesBare(pair);
  });

  describe("Debian 13, etcd and swarm, from its packages", () => {
    const pair = freshPair("trixie");
    itComesUp(pair, ["etcd", "swarm"], 25);
    itLeavesBare(pair);
  });
});
