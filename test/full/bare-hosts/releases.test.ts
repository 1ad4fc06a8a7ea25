import { itLivesOnBareHosts } from "../../support/hosts/freshPair.ts";

describe("two hosts with only systemd, sshd and sudo", function () {
  this.timeout(1_200_000);

  describe("Debian 12, overlay, from its package", () => itLivesOnBareHosts("bookworm", ["overlay"], 21));
  describe("Debian testing, overlay, from an archive", () => itLivesOnBareHosts("testing", ["overlay"], 21));
  describe("Debian 13, etcd and swarm, from its packages", () => itLivesOnBareHosts("trixie", ["etcd", "swarm"], 25));
});
