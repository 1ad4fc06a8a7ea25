import assert from "node:assert/strict";
import { answersOf, keptAnswers, recordings } from "../../../../support/released/answers.ts";

describe("the readers of the state", () => {
  for (const recording of recordings()) {
    it(`give the kept answers for the stored state ${recording}`, () => {
      assert.deepEqual(answersOf(recording), keptAnswers(recording));
    });
  }
});
