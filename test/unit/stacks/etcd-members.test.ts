import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { BUILDS } from "../../../index.ts";
import { buildLabs } from "../../../stacks/environment/buildLabs.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { naming } from "../../support/assertions.ts";
import { HOST_KEY } from "../../support/hosts/hostKey.ts";
import {
  type Registered,
  recordResources,
  settled,
  textOf,
} from "../../support/stacks/registered.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { buildWithMocks } from "../built.ts";

const MEMBERS = ["dockernet-prod-node1", "dockernet-prod-node2"];

/** Returns the distinct values that the scripts get for a variable. */
function valuesOf(seen: readonly Registered[], variable: string): string[] {
  const scripts = seen.map(({ inputs }) => textOf(inputs.stdin)).join("\n");
  const matches = scripts.matchAll(new RegExp(`^${variable}='(.*)'$`, "gm"));
  return [...new Set([...matches].map(([, value = ""]) => value))].sort();
}

describe("the etcd members of a lab", () => {
  const keyFile = join(scratchFolder(), "key");
  before(() => execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]));
  const hosts = [1, 2].map((number) => ({
    name: `node${number}`,
    address: `10.9.9.${number}`,
    hostKey: HOST_KEY,
    keyFile,
  }));
  const settingsOf = (lab: string, own: object = {}) => ({
    labs: JSON.stringify([lab]),
    hosts: JSON.stringify(hosts),
    [lab]: JSON.stringify(own),
  });

  for (const lab of ["etcd", "overlay"]) {
    it(`have derived names on the user's hosts in the lab ${lab}, and checks and URLs keep the hosts' names`, async () => {
      const { topology, checks, urls } = await buildWithMocks("prod", settingsOf(lab));
      assert.deepEqual(
        topology.nodes.filter(({ kind }) => kind === "member").map(({ id }) => id),
        [`member:${MEMBERS[0]}@node1`, `member:${MEMBERS[1]}@node2`],
      );
      const named = checks.flatMap((check) =>
        "member" in check && check.on === "node1" ? [[check.id, check.member]] : [],
      );
      const ids = ["9.2-member-node1", "9.3-health-node1", "9.3-certificates-node1"];
      if (lab === "overlay") ids.push("9.6-stored-node1");
      assert.deepEqual(
        named,
        ids.map((id) => [id, MEMBERS[0]]),
      );
      if (lab === "etcd") assert.equal(urls["etcd-node1"], "https://10.9.9.1:2379");
    });

    it(`listen on clientPort and peerPort in the lab ${lab}`, async () => {
      const ports = { clientPort: 2479, peerPort: 2480 };
      const { seen, topology, checks } = await buildWithMocks("prod", settingsOf(lab, ports));
      assert.deepEqual(valuesOf(seen, "CLIENT_PORT"), ["2479"]);
      assert.deepEqual(valuesOf(seen, "PEER_PORT"), ["2480"]);
      assert.doesNotMatch(JSON.stringify([topology, checks]), /2379|2380/);
      if (lab === "overlay")
        assert.deepEqual(valuesOf(seen, "ENDPOINT"), [
          "https://10.9.9.1:2479",
          "https://10.9.9.2:2479",
        ]);
    });

    it(`are refused with both settings if two ports are the same in the lab ${lab}`, async () => {
      for (const [own, first, second] of [
        [{ clientPort: 2380 }, "clientPort", "peerPort"],
        [{ clientPort: 2479, metricsPort: 2479 }, "clientPort", "metricsPort"],
        [{ metricsPort: 2380 }, "peerPort", "metricsPort"],
      ] as const) {
        const built = buildWithMocks("prod", settingsOf(lab, own));
        await assert.rejects(built, naming(`${lab}.${second}`, `${lab}.${first}`));
      }
    });
  }

  it("add no field to the checks if they have the names of their hosts", async () => {
    const { checks } = await buildWithMocks("mine", { labs: '["overlay"]' });
    assert.deepEqual(
      checks.filter((check) => "member" in check || "memberNames" in check),
      [],
    );
  });

  for (const continueFrom of ["node2", "dockernet-prod-node2"]) {
    it(`continue from dockernet-prod-node2 if the user names ${continueFrom}`, async () => {
      const identity = { project: "dockernet", stack: "prod" };
      const config = parseConfig(identity, settingsOf("etcd"), "debian");
      const seen = await recordResources(identity);
      buildLabs(BUILDS, { ...config, continueFrom });
      await settled(seen);
      const roster = seen.find(({ name }) => name === "etcd-roster");
      assert.match(textOf(roster?.inputs.stdin), /^asked dockernet-prod-node2$/m);
    });
  }
});
