import assert from "node:assert/strict";
import { keyDamage } from "../../../../../components/internal/shell/hostKey.ts";
import { naming } from "../../../../support/assertions.ts";
import { HOST_KEY as KEY } from "../../../../support/hosts/hostKey.ts";

describe("an ed25519 host key", () => {
  it("is whole with a comment, a tab or a line ending", () => {
    for (const key of [KEY, `${KEY} root@node1`, `${KEY}\r\n`, KEY.replace(" ", "\t ")])
      assert.equal(keyDamage(key), undefined, key);
  });

  for (const [what, key, ...named] of [
    ["lacks five characters", KEY.slice(0, -5), "63", "68"],
    ["lacks four characters, and so is still base64", `${KEY.slice(0, -4)} root@node1`, "64"],
    ["has a space", `${KEY.slice(0, 50)} ${KEY.slice(50)} root@node1`, "space", "38"],
    ["has two line breaks", KEY.replace(/.{30}/g, "$&\n  "), "line break", "18"],
    ["runs into its comment", `${KEY}root@node1`, "78"],
    ["has a character that is not base64", `${KEY.slice(0, -1)}…`, "wrong character"],
    ["is the manual's placeholder", "ssh-ed25519 AAAA…", "68"],
  ] as const) {
    it(`is refused with the cause if it ${what}`, () => {
      naming(...named)({ message: keyDamage(key) ?? "" });
    });
  }
});
