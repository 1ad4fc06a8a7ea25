import assert from "node:assert/strict";
import { assertSurvivesFailingCalls } from "../../support/hosts/failingCalls.ts";
import { freshPair } from "../../support/hosts/freshPair.ts";
import { itOutlives } from "../../support/hosts/goneHost.ts";
import { itKeepsNeighbourOut } from "../../support/hosts/neighbour.ts";
import { unchanged } from "../../support/stacks/previews.ts";

describe("two Debian 12 hosts that have only systemd, sshd and sudo", function () {
  this.timeout(1_200_000);
  const pair = freshPair("bookworm");
  const settings = { labs: ["overlay", "ports"], ports: { host: "h1" } };

  it("deploys the overlay and ports labs, and outputs no URL for a port on a host's loopback address", async () => {
    pair.lab().settle({ ...settings, hosts: pair.hosts().settings });
    await pair.comesUp(26);
    assert.deepEqual((await pair.lab().outputs()).urls, {});
  });

  itKeepsNeighbourOut({
    hosts: pair.hosts,
    up: () => pair.lab().stack.up(),
    assertUnchanged: () => unchanged(pair.lab()),
    reboot: pair.survivesReboot,
  });

  it("reports no drift if a program call of a probe fails", () =>
    assertSurvivesFailingCalls(pair.lab().stack, "holds", [
      /^engine-h1@/,
      /^etcd-.*h1@/,
      /^h1@/,
      /^h1-guard@/,
      /-demo@/,
      /demo-engine-2@/,
      /-image@h1$/,
    ]));

  it("keeps the overlay and its containers when etcd is restored after losing all data", async () => {
    const { named } = pair.lab();
    const onBoth = (script: (name: string) => string) =>
      Promise.all(["h1", "h2"].map((name) => pair.hosts().on(name, script(name))));
    const ids = () =>
      onBoth(() => `docker network inspect -f '{{.Id}}' ${named("demo")}; docker ps --quiet`);
    const loseData = (name: string) =>
      `systemctl stop dockernet-etcd-${named(name)}; rm -r /var/lib/private/dockernet-etcd-${named(name)}/data`;
    const before = await ids();
    await pair.restoresBackup(() => onBoth(loseData));
    assert.deepEqual(await ids(), before);
    await unchanged(pair.lab());
  });

  // The test loses h1 because h1 is the host that created the overlay network.
  itOutlives(pair, "h1", { ...settings, ports: { host: "h2" } });
});
