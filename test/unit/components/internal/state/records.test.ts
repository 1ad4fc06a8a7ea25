import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import fc from "fast-check";
import { unknown, valueIfKnown } from "../../../../../components/internal/pulumi/sdk.ts";
import { ExportedState } from "../../../../../components/internal/state/fromExport.ts";
import { GuardRecord } from "../../../../../components/internal/state/records/host.ts";
import { OwnerRecord } from "../../../../../components/internal/state/records/script.ts";
import {
  SwarmNodeRecord,
  SwarmRejoinRecord,
  SwarmRolesRecord,
} from "../../../../../components/internal/state/records/swarm.ts";
import {
  hostNameOf,
  nameOf,
  stepNameOf,
} from "../../../../../components/internal/state/resource.ts";
import { hasValue } from "../../../../../components/internal/state/scriptRun.ts";
import { storedStep } from "../../../../support/stacks/storedSteps.ts";

const CLAIM = {
  claimName: "a",
  owner: "p/s",
  addresses: ["10.0.0.1"],
  admitted: ["x y", "z y"],
  nodes: ["10.0.0.1"],
  leavers: [],
  attempt: 2,
};

describe("a step's record", () => {
  it("reads back any text that it has written, even one that looks like an assignment", () => {
    const piece = fc.constantFrom("'", "\n", "\\", "=", "OWNER='other'\n", "ä", " ");
    const anyText = fc.array(piece).map((pieces) => pieces.join(""));
    const readsBack = fc.property(anyText, anyText, (claimName, owner) => {
      const claim = { ...CLAIM, claimName, owner };
      const step = storedStep("PortGuard", "guard", GuardRecord.format(claim));
      assert.deepEqual(GuardRecord.read(step), { ...claim, doubt: undefined });
    });
    fc.assert(readsBack, { seed: 1 });
  });

  it("keeps an output secret, and an unknown output unknown", async () => {
    const { ADDRESSES, ADMITTED } = GuardRecord.write({
      ...CLAIM,
      addresses: pulumi.secret(["a", "b"]),
      admitted: pulumi.output(unknown as string[]),
    });
    assert.equal(await valueIfKnown(ADDRESSES), "a b");
    assert.equal(await pulumi.isSecret(pulumi.output(ADDRESSES)), true);
    assert.equal(await valueIfKnown(ADMITTED), undefined);
  });

  it("is not found in another component's step that has the same variables", () => {
    const step = storedStep("Container", "guard", GuardRecord.format(CLAIM));
    assert.equal(GuardRecord.read(step), undefined);
  });

  it("tells a swarm's nodes from its other steps, even a node whose name ends in roles", () => {
    const place = { address: "10.0.0.1", dataAddress: "10.0.0.1" };
    const node = SwarmNodeRecord.format({ ...place, dataPort: 4789, pools: [], poolPrefix: 24 });
    const rejoin = SwarmRejoinRecord.format({ ...place, join: "10.0.0.2", token: "t" });
    const state = [
      storedStep("SwarmCluster", "swarm-web-roles", { ...node, NODES: "10.0.0.1" }),
      storedStep("SwarmCluster", "swarm-rejoin-of-a-1", rejoin),
    ];
    const counts = [SwarmNodeRecord, SwarmRejoinRecord, SwarmRolesRecord].map(
      (record) => record.readAll(state).length,
    );
    assert.deepEqual(counts, [1, 1, 0]);
  });

  it("has the variables that follow a user's variable with an odd name", () => {
    const step = storedStep("Lab", "own", { "DB-PASSWORD": "x", OWNER: "p/s" });
    assert.deepEqual(OwnerRecord.read(step), { owner: "p/s" });
    assert.equal(hasValue(step, "OWNER", "p/s"), true);
    assert.equal(hasValue(step, "ADDED_LATER", ""), true);
  });
});

describe("a stored resource", () => {
  it("keeps :: and @ in its name", () => {
    const step = storedStep("Lab", "a::b@c", {});
    assert.deepEqual(
      [nameOf(step), stepNameOf(step), hostNameOf(step)],
      ["a::b@c@host", "a::b@c", "host"],
    );
  });

  it("keeps the fields of an export that dockernet does not know, for the next import", () => {
    const resource = { ...storedStep("Lab", "a", {}), later: { field: 1 } };
    const secrets_providers = { type: "cloud", state: { url: "key", encryptedkey: "x" } };
    const exported = {
      version: 4,
      features: ["later"],
      deployment: { manifest: {}, secrets_providers, resources: [resource] },
    };
    assert.deepEqual(ExportedState.parse(exported), exported);
  });
});
