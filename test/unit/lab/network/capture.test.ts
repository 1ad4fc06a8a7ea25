import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { Readable } from "node:stream";
import fc from "fast-check";
import { readScript } from "../../../../components/internal/shell/scriptText.ts";
import { reportOf } from "../../../../lab/commands/terminal/packets.ts";
import { decode, ETHERNET } from "../../../../lab/network/capture/decode.ts";
import { type CapturePoint, Journeys } from "../../../../lab/network/capture/journeys.ts";
import { framesIn } from "../../../../lab/network/capture/pcap.ts";
import { pcapngWriter, readPcapng } from "../../../../lab/network/capture/pcapng.ts";
import { fakePrograms } from "../../fakes.ts";

const SEEDED = { seed: 4789 };
const hex = (text: string) => Buffer.from(text.replaceAll(" ", ""), "hex");
/** Returns an Ethernet frame with an ICMP echo packet between two addresses of 10.0.0.0/24. */
const echo = (type: string, from: string, to: string) =>
  hex(
    `${"02".repeat(12)} 0800 4500001c 00074000 40010000 0a0000${from} 0a0000${to} ${type}000000 00010001`,
  );
const [NEAR, FAR] = ["near", "fär"].map((name) => ({ name, node: `container:${name}` })) as [
  CapturePoint,
  CapturePoint,
];
const seen = (place: CapturePoint, time: number, bytes: Buffer) => ({
  place,
  frame: { time, bytes, linkType: ETHERNET },
  packet: decode(bytes),
});
/**
 * A ping and its reply, each captured on both sides of a NAT, plus one unrelated ping. The clock of
 * the far host is behind the clock of the near host.
 */
const SIGHTINGS = [
  seen(NEAR, 2 ** 50, echo("08", "01", "03")),
  seen(FAR, 1, echo("08", "02", "03")),
  seen(FAR, 2, echo("00", "03", "02")),
  seen(NEAR, 2 ** 50 + 3, echo("00", "03", "01")),
  seen(FAR, 3, echo("08", "09", "03")),
];

function linedUp(sightings: typeof SIGHTINGS) {
  const journeys = new Journeys({
    places: [NEAR, FAR],
    addresses: ["10.0.0.1", "10.0.0.2", "10.0.0.3"],
  });
  for (const each of sightings) journeys.add(each, 5);
  assert.deepEqual(journeys.take(5), []);
  return journeys.take(6);
}

describe("packet capture", () => {
  it("matches each packet across NAT, in whatever order the captured frames arrive", () => {
    const property = fc.property(
      fc.shuffledSubarray(SIGHTINGS, { minLength: SIGHTINGS.length }),
      (sightings) => {
        const hops = linedUp(sightings).map((each) =>
          reportOf(each).hops.map(({ at, source, nat }) => `${at} ${source} ${nat}`),
        );
        assert.deepEqual(hops, [
          ["near 10.0.0.1 false", "fär 10.0.0.2 true"],
          ["fär 10.0.0.3 false", "near 10.0.0.3 true"],
        ]);
      },
    );
    fc.assert(property, SEEDED);
    assert.equal(linedUp([...SIGHTINGS, ...SIGHTINGS]).length, 4, "repeated packets stay apart");
  });

  it("decodes any bytes into text without control characters", () => {
    const property = fc.property(fc.nat(42), fc.uint8Array({ maxLength: 80 }), (kept, rest) => {
      const { summary, source } = decode(
        Buffer.concat([echo("08", "01", "02").subarray(0, kept), rest]),
      );
      assert.match(summary + source.address, /^[ -~]+$/);
    });
    fc.assert(property, { ...SEEDED, numRuns: 1_000 });
  });

  it("parses tcpdump output in either byte order, in 1-byte chunks, after a banner", async () => {
    const head = "00".repeat(16);
    for (const text of [
      `d4c3b2a1 ${head} 01000000 02000000 03000000 01000000 01000000 ff`,
      `a1b2c3d4 ${head} 00000001 00000002 00000003 00000001 00000001 ff`,
    ]) {
      const chunks = [...Buffer.from("Welcome\n"), ...hex(text)].map((byte) => Buffer.of(byte));
      assert.deepEqual(await Readable.from(framesIn(Readable.from(chunks))).toArray(), [
        { time: 2_000_003, linkType: 1, bytes: hex("ff") },
      ]);
    }
  });

  it("reads back the pcapng file that it wrote, and does not crash on a damaged file", () => {
    const journeys = linedUp(SIGHTINGS);
    const parts: Buffer[] = [];
    journeys.forEach(pcapngWriter((bytes) => parts.push(bytes)));
    const file = Buffer.concat(parts);
    assert.deepEqual(readPcapng(file)?.map(reportOf), journeys.map(reportOf));
    assert.equal(readPcapng(file.subarray(0, -1)), undefined);
    const damaged = (at: number, byte: number) =>
      (readPcapng(Buffer.from(file).fill(byte, at, at + 1))?.length ?? 0) <= 3;
    fc.assert(fc.property(fc.nat(file.length - 1), fc.nat(255), damaged), {
      ...SEEDED,
      numRuns: 1_000,
    });
  });

  it("stops the capturing process when no heartbeat arrives on standard input", async () => {
    const { program, PATH } = fakePrograms();
    program("tcpdump", "exec sleep 600");
    const shell = spawn("sh", ["-s"], { env: { PATH } });
    shell.stdin.write(
      `SILENCE_SEC=0.2\n${readScript(new URL("../../../../lab/network/capture/tcpdump.sh", import.meta.url))}\ncapture tcpdump\n`,
    );
    assert.deepEqual(await once(shell, "exit"), [143, null]);
  });
});
