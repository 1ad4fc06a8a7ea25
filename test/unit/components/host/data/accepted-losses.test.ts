import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import * as pulumi from "@pulumi/pulumi";
import { isAccepted, lossProblem } from "../../../../../components/host/data/acceptedLosses.ts";
import type { Loss } from "../../../../../components/host/data/losses.ts";
import { DISCARD_SETTING } from "../../../../../components/host/data/stores.ts";
import { recordResources } from "../../../../support/stacks/registered.ts";

const onVm = (component: string, machine: string): Loss => ({
  store: { kind: "volume", name: "rows", host: "a", machine },
  former: { ids: [], component, title: component, names: [], mounts: [] },
  contents: { kind: "unseen" },
  cause: "machine left",
});
const ofVolume = (created: string, cause: Loss["cause"] = "deleted"): Loss => ({
  store: { kind: "volume", name: "rows", host: "a", machine: "host-a" },
  contents: { kind: "data", created },
  cause,
});

describe("the setting that accepts a loss", () => {
  const store = (value: string) => pulumi.runtime.setAllConfig({ [DISCARD_SETTING]: value });
  function follow(loss: Loss): void {
    const command = lossProblem([loss]).split("\n").at(-1);
    store(String(execFileSync("sh", ["-c", `pulumi() { printf %s "$7"; }; ${command}`])));
  }
  before(() => recordResources());
  afterEach(() => pulumi.runtime.setAllConfig({}));

  it("covers the machine of an entry of 1.4.0, and no other machine or project", () => {
    const id = "projects/acme/instances/db";
    store(`shop@${id}`);
    const losses = [onVm("shop", id), onVm("shop", "0123456789abcdef"), onVm("blog", id)];
    assert.deepEqual(losses.map(isAccepted), [true, false, false]);
  });

  it("takes any id from the printed command, and keeps the earlier entries", () => {
    store("blog@kept");
    follow(onVm("shop", "a,b 'c'"));
    assert.deepEqual([onVm("shop", "a,b 'c'"), onVm("blog", "kept")].map(isAccepted), [true, true]);
  });

  it("covers a volume under both rules, but not a later volume of that name", () => {
    follow(ofVolume("monday"));
    const losses = [ofVolume("monday"), ofVolume("monday", "unmounted"), ofVolume("tuesday")];
    assert.deepEqual(losses.map(isAccepted), [true, true, false]);
  });

  it("is not offered while a host is silent", () => {
    const silent: Loss = { ...ofVolume(""), contents: { kind: "silent", silence: "no route" } };
    const problem = lossProblem([silent, ofVolume("monday")]);
    assert.match(problem, /cannot tell.*no route/s);
    assert.doesNotMatch(problem, /discardData/);
  });
});
