import { LabError } from "../../hosts/errors.ts";

/** A raw frame that tcpdump captured on one interface. */
export interface Frame {
  /** The capture time in microseconds since the epoch, by the clock of the capturing host. */
  readonly time: number;
  readonly linkType: number;
  readonly bytes: Buffer;
}

/** The magic number that starts a pcap file (pcap-savefile(5)), in both byte orders. */
const LITTLE_ENDIAN_MAGIC = Buffer.from("d4c3b2a1", "hex");
const BIG_ENDIAN_MAGIC = Buffer.from("a1b2c3d4", "hex");
const FILE_HEAD = 24;
const FRAME_HEAD = 16;
const MAX_FRAME = 262_144;

/**
 * Yields the frames in the output of `tcpdump -w -`. Skips any text that a login shell prints
 * before the pcap header.
 */
export async function* framesIn(chunks: AsyncIterable<Buffer>): AsyncGenerator<Frame> {
  let rest = Buffer.alloc(0);
  let isBig = false;
  let linkType: number | undefined;
  const numberAt = (at: number) => (isBig ? rest.readUInt32BE(at) : rest.readUInt32LE(at));
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    if (linkType === undefined) {
      const start = Math.min(
        ...[LITTLE_ENDIAN_MAGIC, BIG_ENDIAN_MAGIC]
          .map((magic) => rest.indexOf(magic))
          .filter((at) => at >= 0),
      );
      if (rest.length < start + FILE_HEAD) continue;
      isBig = rest[start] === BIG_ENDIAN_MAGIC[0];
      linkType = numberAt(start + 20) & 0xffff;
      rest = rest.subarray(start + FILE_HEAD);
    }
    while (rest.length >= FRAME_HEAD) {
      if (numberAt(8) > MAX_FRAME)
        throw new LabError(`tcpdump sent a frame of more than ${MAX_FRAME} bytes`);
      const end = FRAME_HEAD + numberAt(8);
      if (rest.length < end) break;
      yield {
        time: numberAt(0) * 1e6 + numberAt(4),
        linkType,
        bytes: rest.subarray(FRAME_HEAD, end),
      };
      rest = rest.subarray(end);
    }
  }
}
