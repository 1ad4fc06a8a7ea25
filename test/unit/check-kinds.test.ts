import assert from "node:assert/strict";
import { KINDS } from "../../lab/checks/kinds.ts";

describe("the kinds of checks", () => {
  it("are named like their files", () => {
    assert.ok(Object.hasOwn(KINDS, "ping"));
    for (const [name, { schema }] of Object.entries(KINDS)) assert.equal(schema.shape.kind?.value, name);
  });

  it("say how they prove a check, and what a failure may come from", () => {
    for (const { how, mayBe } of Object.values(KINDS)) {
      for (const text of [how, mayBe]) assert.match(text, /^\S.*[^.]$/);
    }
  });
});
