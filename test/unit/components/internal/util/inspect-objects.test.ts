import assert from "node:assert/strict";
import {
  inspectObjects,
  unlessGone,
} from "../../../../../components/internal/util/inspectObjects.ts";
import { ABSENCE_MESSAGES, OTHER_ERRORS } from "../../../../support/absence.ts";

const failing = (stderr: string) => () =>
  Promise.reject(Object.assign(new Error(stderr), { stdout: "[]\n", stderr }));

describe("a docker command on an object that may be gone", () => {
  for (const [kind, said] of ABSENCE_MESSAGES) {
    it(`finds no ${kind} after: ${said}`, async () => {
      assert.deepEqual(JSON.parse(await inspectObjects(failing(said), kind, ["gone"])), []);
      assert.equal(await unlessGone(kind, failing(said)()), undefined);
    });
  }

  for (const [kind, said] of OTHER_ERRORS) {
    it(`throws for a ${kind} after: ${said}`, async () => {
      await assert.rejects(inspectObjects(failing(said), kind, ["gone"]));
      await assert.rejects(unlessGone(kind, failing(said)()));
    });
  }
});
