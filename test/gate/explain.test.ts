import assert from "node:assert/strict";
import { CAUSES } from "../support/explain/causes.ts";
import { buildFixture, type Fixture, fixtureIn } from "../support/explain/fixture.ts";
import { itExplainsAndFixes } from "../support/explain/mending.ts";
import type { World } from "../support/world.ts";

describe("lab explain FROM TO[:PORT], without an environment", function () {
  this.timeout(300_000);
  let world: World;
  let fixture: Fixture;

  before(async () => {
    ({ world, fixture } = await buildFixture());
  });
  after(() => world?.remove());

  const fromSources = () => fixtureIn(world, {});
  const hopsOf = async (words: string) =>
    [...(await fromSources().explain(words)).text.matchAll(/^ {2}((?:this )?\w+ \S+)/gm)].map(
      ([, hop]) => hop?.replace(/veth\w+/, "veth"),
    );

  it("lists each interface on a path through a router or DNAT, and accepts a Compose service as the sender", async () => {
    assert.deepEqual(await hopsOf("left right"), [
      "left eth0",
      "router to-left",
      "router to-right",
      "right eth0",
    ]);
    assert.deepEqual(await hopsOf("wan 192.0.2.1:15432"), [
      "wan eth0",
      "this host uplink",
      "this host front0",
      "this host veth",
      "db eth0",
    ]);
    await fixture.isHealthy("api database:5432");
  });

  for (const cause of CAUSES.filter(({ isInGate }) => isInGate))
    itExplainsAndFixes(() => fixture, cause);
});
