import assert from "node:assert/strict";
import { quote } from "../../../../components/internal/util/quote.ts";
import { openSession } from "../../../../lab/hosts/sessions.ts";
import { judgeTrackedFlows } from "../../../../lab/network/diagnosis/causes/staleFlows.ts";
import { fakePrograms } from "../../fakes.ts";

describe("the tracked flows of a published UDP port", () => {
  it("are untested, and no fault, on a host where they cannot be read", async () => {
    const { program, sh } = fakePrograms();
    program("conntrack", "exit 127");
    program("sed", "exit 2");
    const session = openSession("a", async (command) => {
      const { status, stdout } = sh(command.map(quote).join(" "));
      if (status !== 0) throw new Error("failed");
      return stdout;
    });
    const before = { protocol: "udp", source: "192.0.2.2", destination: "192.0.2.1", port: 5140 };
    const after = { ...before, destination: "172.30.1.2", port: 514 };
    const netns = { kind: "host", name: "a", enter: [], host: { session } };
    const at = { containers: [{ published: ["0.0.0.0:5140->514/udp"] }] };
    const request = { at, flow: after, translations: [{ netns, before, after }] };
    const { faults, untested } = await judgeTrackedFlows(request as never);
    assert.deepEqual([faults.length, untested.length], [0, 1]);
  });
});
