import assert from "node:assert/strict";
import type { Netns } from "../../../../lab/hosts/netns.ts";
import { neighboursIn } from "../../../../lab/hosts/tables.ts";

const OWN_MAC = "02:00:00:00:00:01";
const OTHER_MAC = "02:00:00:00:00:02";

/** A namespace with one interface, eth0, in which `ip` prints the entries. */
const netnsWith = (entries: object[]) =>
  ({
    host: { session: { readOrUndefined: async () => JSON.stringify(entries) } },
    enter: [],
    interfaces: [{ name: "eth0", link: { mac: OWN_MAC } }],
  }) as unknown as Netns;

describe("the ARP entries of a namespace", () => {
  for (const [kind, entry, isListed] of [
    ["a learned entry", { state: ["REACHABLE"], lladdr: OTHER_MAC }, true],
    ["a static entry", { state: ["NOARP"], lladdr: OTHER_MAC }, true],
    [
      "a static entry with the interface's own MAC address",
      { state: ["PERMANENT"], lladdr: OWN_MAC },
      true,
    ],
    [
      "the kernel's entry for an interface without ARP",
      { state: ["NOARP"], lladdr: OWN_MAC },
      false,
    ],
    ["an unresolved entry", { state: ["FAILED"] }, false],
  ] as const) {
    it(`${isListed ? "include" : "leave out"} ${kind}`, async () => {
      const printed = { dst: "172.20.0.3", dev: "eth0", ...entry };
      assert.deepEqual(await neighboursIn(netnsWith([printed])), isListed ? [printed] : []);
    });
  }
});
