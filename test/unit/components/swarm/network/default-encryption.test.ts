import assert from "node:assert/strict";
import { chooseEncryption } from "../../../../../components/swarm/network/defaultEncryption.ts";

const PRIVATE = ["10.0.0.11", "100.64.0.12"];
const MIXED = ["10.0.0.11", "198.51.100.12"];
const LAST = {
  new: undefined,
  clear: { isEncrypted: false, isEncryptedByDefault: false },
  "explicitly encrypted": { isEncrypted: true, isEncryptedByDefault: false },
  "by default encrypted": { isEncrypted: true, isEncryptedByDefault: true },
};

describe("an overlay without the argument encrypted", () => {
  for (const [last, addresses, choice] of [
    ["new", PRIVATE, "clear"],
    ["new", MIXED, "encrypted"],
    ["new", ["198.51.100.12"], "encrypted"],
    ["new", undefined, "undecided"],
    ["clear", PRIVATE, "clear"],
    ["clear", MIXED, "exposed"],
    ["clear", ["198.51.100.12"], "clear"],
    ["clear", undefined, "clear"],
    ["explicitly encrypted", PRIVATE, "clear"],
    ["explicitly encrypted", MIXED, "encrypted"],
    ["by default encrypted", PRIVATE, "encrypted"],
    ["by default encrypted", undefined, "encrypted"],
  ] as const) {
    it(`that was ${last} is ${choice} at ${addresses?.join(" and ") ?? "unknown addresses"}`, () =>
      assert.equal(chooseEncryption(addresses, LAST[last]), choice));
  }
});
