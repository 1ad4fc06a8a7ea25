import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as pulumi from "@pulumi/pulumi";
import {
  acceptingCommand,
  DISCARD_SETTING,
  isLossAccepted,
} from "../../../../../components/host/data/acceptedLosses.ts";
import { recordResources } from "../../../mocks.ts";

describe("the setting that accepts a loss", () => {
  const store = (value: string) => pulumi.runtime.setAllConfig({ [DISCARD_SETTING]: value });
  const follow = (command: string) =>
    store(String(execFileSync("sh", ["-c", `pulumi() { printf %s "$7"; }; ${command}`])));
  before(() => recordResources());
  afterEach(() => pulumi.runtime.setAllConfig({}));

  it("covers the machine of an entry of 1.4.0, and no other machine or project", () => {
    store("shop@projects/acme/instances/db");
    assert.equal(isLossAccepted({ component: "shop", serial: "projects/acme/instances/db" }), true);
    assert.equal(isLossAccepted({ component: "shop", serial: "0123456789abcdef" }), false);
    assert.equal(
      isLossAccepted({ component: "blog", serial: "projects/acme/instances/db" }),
      false,
    );
  });

  it("takes any id from the printed command, and drops only the component's earlier entries", () => {
    store("shop@earlier,blog@kept");
    const id = "a,b 'c'";
    follow(acceptingCommand([{ component: "shop", serial: id }]));
    const accepted = [
      isLossAccepted({ component: "shop", serial: id }),
      isLossAccepted({ component: "blog", serial: "kept" }),
      isLossAccepted({ component: "shop", serial: "earlier" }),
    ];
    assert.deepEqual(accepted, [true, true, false]);
  });

  it("keeps the entry for a component's first VM when the loss of its second VM is accepted", () => {
    const recorded = ["first", "second"].map((serial) => ({ component: "shop", serial }));
    store("shop@first");
    follow(acceptingCommand(recorded.slice(1), recorded));
    assert.deepEqual(recorded.map(isLossAccepted), [true, true]);
  });
});
