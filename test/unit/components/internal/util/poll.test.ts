import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";
import { poll } from "../../../../../components/internal/util/poll.ts";

describe("poll", () => {
  const never = () => false;
  const inOneMinute = () => Date.now() + 60_000;

  it("returns the first final value, even if that value is undefined", async () => {
    const values = ["down", "starting", undefined, "unread"];
    const until = (value: string | undefined) => value === undefined;
    const last = await poll(() => values.shift(), { until, end: inOneMinute(), pauseMs: 1 });
    assert.deepEqual([last, values], [undefined, ["unread"]]);
  });

  it("reads once if the time limit has already passed", async () => {
    let count = 0;
    assert.equal(await poll(() => ++count, { until: never, end: 0, pauseMs: 1 }), 1);
  });

  it("waits for a read that outlasts the time limit, and returns its value", async () => {
    const read = () => setTimeout(30, "late");
    assert.equal(await poll(read, { until: never, end: Date.now() + 5, pauseMs: 1 }), "late");
  });

  it("passes on an error without reading again", async () => {
    const read = () => Promise.reject(new RangeError());
    await assert.rejects(poll(read, { until: never, end: inOneMinute(), pauseMs: 1 }), RangeError);
  });

  it("ends a pause as soon as the signal aborts", async () => {
    const stop = new AbortController();
    const polling = { until: never, end: inOneMinute(), pauseMs: 60_000, signal: stop.signal };
    const result = poll(() => 0, polling);
    await setTimeout(5);
    stop.abort();
    await assert.rejects(result, { name: "AbortError" });
  });
});
