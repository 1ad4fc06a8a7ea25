import {
  INSTALL_DOCKER,
  itOutlivesUpgrade,
  itRemovesUnusedEngines,
  logInFrom,
} from "../../support/hosts/engineChanges.ts";
import { freshPair, itLeavesBare } from "../../support/hosts/freshPair.ts";
import { itContinuesWithoutFirst, itOutlives } from "../../support/hosts/goneHost.ts";
import { itOutlivesNodes } from "../../support/hosts/goneNode.ts";

describe("two Debian 12 hosts whose SSH logins come from the default subnets of docker0 and docker_gwbridge", function () {
  this.timeout(1_200_000);
  const pair = freshPair("bookworm", { hasMirror: true });
  logInFrom(pair, { h1: "172.17.5.5", h2: "172.18.5.5" });
  const up = async () => {
    pair.settle(["overlay"]);
    await pair.comesUp(21);
  };
  /**
   * Rebuilds h2 with Docker preinstalled. Unlike an engine that dockernet installs, a preinstalled
   * engine uses Docker's default address pools.
   */
  const rebuildWithDocker = async () => {
    await pair.hosts().rebuild("h2");
    await pair.hosts().on("h2", INSTALL_DOCKER);
  };

  describe("an overlay lab that is replaced by other labs", () => {
    before(up);
    itRemovesUnusedEngines(pair);
    itLeavesBare(pair);
  });

  describe("an overlay lab whose first host is removed from the settings", () => {
    before(up);
    itContinuesWithoutFirst(pair);
    itLeavesBare(pair);
  });

  describe("an overlay lab whose Docker engine is upgraded", () => {
    before(up);
    itOutlivesUpgrade(pair);
  });

  describe("an overlay lab that loses its second host, which did not create the network", () => {
    before(() => rebuildWithDocker().then(up));
    itOutlives(pair, "h2");
  });

  describe("a swarm that loses hosts", () => {
    before(rebuildWithDocker);
    itOutlivesNodes(pair);
  });
});
