import { decode } from "./decode.ts";
import type { CapturedPacket, CapturePoint, Journey } from "./journeys.ts";

/** The block types and option codes of the pcapng file format (draft-ietf-opsawg-pcapng). */
const BLOCK = { section: 0x0a0d0d0a, interface: 1, packet: 6 } as const;
const OPTION = { comment: 1, name: 2, description: 3 } as const;

function words(...numbers: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * numbers.length);
  for (const [index, number] of numbers.entries()) bytes.writeUInt32LE(number, 4 * index);
  return bytes;
}

const aligned = (length: number): number => Math.ceil(length / 4) * 4;
const padded = (bytes: Buffer): Buffer => Buffer.concat([bytes], aligned(bytes.length));
const option = (code: number, text: string): Buffer =>
  Buffer.concat([words(code + Buffer.byteLength(text) * 2 ** 16), padded(Buffer.from(text))]);

function block(type: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat([...parts, words(0)]);
  return Buffer.concat([words(type, body.length + 12), body, words(body.length + 12)]);
}

/**
 * Writes the header of a pcapng file and returns a function that appends one journey (all captures
 * of one packet). The file is valid after each journey. Each interface's description holds the
 * topology id of the interface's owner, and each frame's comment holds its journey number.
 */
export function pcapngWriter(write: (bytes: Buffer) => void): (journey: Journey) => void {
  const places: CapturePoint[] = [];
  write(block(BLOCK.section, words(0x1a2b3c4d, 1, 0xffffffff, 0xffffffff)));
  return ({ number, sightings }) => {
    for (const { place, frame } of sightings) {
      const { time, bytes, linkType } = frame;
      if (!places.includes(place)) {
        places.push(place);
        write(
          block(
            BLOCK.interface,
            words(linkType, 0),
            option(OPTION.name, place.name),
            option(OPTION.description, place.node),
          ),
        );
      }
      const head = words(
        places.indexOf(place),
        Math.floor(time / 2 ** 32),
        time % 2 ** 32,
        bytes.length,
        bytes.length,
      );
      write(block(BLOCK.packet, head, padded(bytes), option(OPTION.comment, `packet ${number}`)));
    }
  };
}

/**
 * Parses a file that {@link pcapngWriter} wrote. Returns undefined if the file is damaged or was
 * written by another program.
 */
export function readPcapng(file: Buffer): Journey[] | undefined {
  if (file.length < 12 || file.readUInt32LE(0) !== BLOCK.section) return undefined;
  const places: (CapturePoint & { readonly linkType: number })[] = [];
  const journeys = new Map<number, CapturedPacket[]>();
  for (let rest = file; rest.length > 0; ) {
    const length = rest.length < 12 ? 0 : rest.readUInt32LE(4);
    if (length < 20 || length > rest.length) return undefined;
    const type = rest.readUInt32LE(0);
    const body = rest.subarray(8, length - 4);
    rest = rest.subarray(length);
    if (type === BLOCK.interface) {
      const name = optionIn(body, 8, OPTION.name);
      const node = optionIn(body, 8, OPTION.description);
      places.push({ name, node, linkType: body.readUInt16LE(0) });
    }
    if (type !== BLOCK.packet) continue;
    if (body.length < 20) return undefined;
    const place = places[body.readUInt32LE(0)];
    const size = body.readUInt32LE(12);
    const comment = optionIn(body, 20 + aligned(size), OPTION.comment);
    const number = Number(/^packet (\d+)$/.exec(comment)?.[1]);
    if (!place || !number) return undefined;
    const { linkType } = place;
    const frame = {
      time: body.readUInt32LE(4) * 2 ** 32 + body.readUInt32LE(8),
      linkType,
      bytes: body.subarray(20, 20 + size),
    };
    if (!journeys.has(number)) journeys.set(number, []);
    journeys.get(number)?.push({ place, frame, packet: decode(frame.bytes, linkType) });
  }
  return [...journeys].map(([number, sightings]) => ({ number, sightings }));
}

function optionIn(body: Buffer, start: number, code: number): string {
  for (let at = start; at + 4 <= body.length; at += 4 + aligned(body.readUInt16LE(at + 2))) {
    if (body.readUInt16LE(at) === code)
      return body.toString("utf8", at + 4, at + 4 + body.readUInt16LE(at + 2));
  }
  return "";
}
