import { LabError } from "../../hosts/errors.ts";

/** A frame as an interface saw it. */
export interface Frame {
  /** Microseconds since the epoch, by the clock of its host. */
  readonly time: number;
  readonly linkType: number;
  readonly bytes: Buffer;
}

/** The first bytes of pcap-savefile(5), as little-endian and as big-endian hosts write them. */
const [LITTLE, BIG] = [Buffer.from("d4c3b2a1", "hex"), Buffer.from("a1b2c3d4", "hex")];
const [FILE_HEAD, FRAME_HEAD] = [24, 16];
/** The most that tcpdump captures of a frame. */
const MAX_FRAME = 262_144;

/** Reads what `tcpdump -w -` prints, after any greeting of a login shell. */
export async function* framesIn(chunks: AsyncIterable<Buffer>): AsyncGenerator<Frame> {
  let rest = Buffer.alloc(0);
  let isBig = false;
  let linkType: number | undefined;
  const numberAt = (at: number) => (isBig ? rest.readUInt32BE(at) : rest.readUInt32LE(at));
  for await (const chunk of chunks) {
    rest = Buffer.concat([rest, chunk]);
    if (linkType === undefined) {
      const start = Math.min(
        ...[LITTLE, BIG].map((magic) => rest.indexOf(magic)).filter((at) => at >= 0),
      );
      if (rest.length < start + FILE_HEAD) continue;
      isBig = rest[start] === BIG[0];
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
