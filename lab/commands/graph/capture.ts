import { readFileSync, statSync } from "node:fs";
import { LabError } from "../../hosts/errors.ts";
import { readPcapng } from "../../network/capture/pcapng.ts";
import type { PlayedHop } from "../../teach/page/browser/view.ts";
import type { Model } from "../../teach/picture/model.ts";
import { hopText, reportOf } from "../terminal/packets.ts";

/**
 * The size limit, in MiB, for a packet capture that `lab graph` animates. A file of this size holds
 * hours of playback.
 */
const MAX_MIB = 16;

/**
 * Reads the hops of each packet from a file written by `lab capture --pcap`. Throws if a packet was
 * captured at a place that is not in the diagram that `lab graph` draws.
 */
export function playedHops(file: string, { nodes }: Pick<Model, "nodes">): PlayedHop[] {
  const found = statSync(file, { throwIfNoEntry: false });
  if (!found?.isFile()) throw new LabError(`there is no file ${file}`);
  if (found.size > MAX_MIB * 2 ** 20)
    throw new LabError(
      `${file} is larger than ${MAX_MIB} MiB; capture less, with --count or --filter`,
    );
  const journeys = readPcapng(readFileSync(file));
  if (!journeys) throw new LabError(`${file} is damaged, or was not written by lab capture --pcap`);
  const played = journeys.map(reportOf).flatMap(({ number, summary, hops }) =>
    hops.map((hop) => ({
      packet: `${number}. ${summary}`,
      node: hop.node,
      at: hop.at,
      text: hopText(hop),
    })),
  );
  if (played.length === 0) throw new LabError(`${file} has no packets`);
  const unknownHop = played.find(({ node }) => !nodes.some(({ id }) => id === node));
  if (unknownHop)
    throw new LabError(`${file} was captured at ${unknownHop.at}, which is not in this picture`);
  return played;
}
