import assert from "node:assert/strict";
import { ANSWER_LIMIT_MIB, Answer } from "../../../../../components/internal/ssh/answer.ts";
import { RecordReader } from "../../../../../components/internal/ssh/records.ts";

describe("endless output in a session", () => {
  it("finds a split record after a line that is longer than any string of Node.js", () => {
    const reader = new RecordReader();
    const mebibyte = "x".repeat(2 ** 20);
    for (let count = 0; count < 520; count += 1) reader.read(mebibyte);
    assert.deepEqual(reader.read("<dockernet:ses"), []);
    assert.deepEqual(reader.read("sion> 3 end 0\n"), [{ number: 3, kind: "end", text: "0" }]);
  });

  it("counts both outputs of an answer against the limit", () => {
    const answer = new Answer();
    const mebibyte = "A".repeat(Math.floor((4 * 2 ** 20) / 3));
    for (let count = 0; count < ANSWER_LIMIT_MIB; count += 1)
      answer.add({ kind: "out", text: mebibyte });
    assert.equal(answer.isTooLong, false);
    answer.add({ kind: "err", text: mebibyte });
    assert.equal(answer.isTooLong, true);
  });
});
