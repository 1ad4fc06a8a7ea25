import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { expectedContainerOf } from "../../../lab/verify/findings/expected.ts";
import { pathBetween } from "../../../lab/verify/topology/paths.ts";
import { Lab, TINY } from "../../../stacks/environment/lab.ts";
import { createSharedResources } from "../../../stacks/environment/shared.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { joinParts } from "../../../stacks/topology/topology.ts";
import { naming } from "../../support/assertions.ts";
import { recordResources, settled } from "../../support/stacks/registered.ts";

describe("a lab's container with a second network", () => {
  it("appears on both networks in the topology", async () => {
    const identity = { project: "dockernet", stack: "practice" };
    const seen = await recordResources(identity);
    const shared = createSharedResources(parseConfig(identity, { labs: '["bridge"]' }, "debian"));
    const lab = new Lab("bridge", "bridge", shared, shared.siteOf(undefined));
    const front = lab.network("front", "front", { subnet: "172.30.1.0/24", gateway: "172.30.1.1" });
    const back = lab.network("back", "back", { subnet: "172.30.2.0/24", gateway: "172.30.2.1" });
    lab.container("web", { ...TINY, network: front, networks: [{ name: back.networkName }] });
    lab.container("db", { ...TINY, network: back });
    const unknown = { ...TINY, network: front, networks: [{ name: pulumi.output("other") }] };
    assert.throws(() => lab.container("proxy", unknown), naming("networks", "lab.network"));
    await settled(seen);

    const topology = joinParts([{ name: "bridge", parts: lab.parts }]);
    const { networks, interfaces } =
      expectedContainerOf(topology, "web", undefined) ?? assert.fail();
    assert.deepEqual(networks, ["front", "back"]);
    assert.deepEqual(interfaces, ["lo", "eth0", "eth1"]);
    assert.equal(pathBetween(topology, "container:web", "container:db").blocked, undefined);
  });
});
