import pMap from "p-map";
import { publishedPorts } from "../../observe/containers.ts";
import { type Finding, problem } from "../../observe/finding.ts";
import { accepts, socketsIn } from "../../observe/listeners.ts";
import type { Netns } from "../../observe/netns.ts";
import { ifSeen } from "../../observe/probeError.ts";
import { sh } from "../../observe/shell.ts";
import type { Atlas } from "../../trace/atlas.ts";
import { nearestAddress, sharedNetworks } from "../../trace/ends.ts";
import type { Path } from "../../trace/path.ts";

const socketsOf = ({ host, enter }: Netns) => ifSeen(socketsIn(host.session, enter));

/** Why no socket takes a connection at the end of its path; nothing if one does, or that cannot be seen. */
export async function socketCauses(
  atlas: Atlas,
  from: Netns,
  { at, flow: { destination, port = 0 } }: Path,
): Promise<Finding[]> {
  const all = await socketsOf(at);
  const onPort = all?.filter((each) => each.port === port) ?? [];
  if (!all || onPort.some((each) => accepts(each, destination))) return [];
  const misplaced = at.kind === "host" ? await publishedElsewhere(at, destination, port) : undefined;
  if (misplaced) return [misplaced];
  const [socket] = onPort;
  if (socket) {
    const what = `${socket.owner} in ${at.name} listens on ${socket.address}:${port} only, and the packet is for ${destination}`;
    // On a host, 0.0.0.0 would include its public address.
    return [problem("listener-address", what, sh`make it listen on ${at.kind === "host" ? destination : "0.0.0.0"}`)];
  }
  const isOwnLoopback = at === from && at.kind === "container" && destination.startsWith("127.");
  const meant = isOwnLoopback
    ? await localhost(atlas, from, port)
    : at.kind === "host"
      ? await unpublished(atlas, at, destination, port)
      : undefined;
  return [
    meant ??
      nobodyListens(
        at,
        port,
        all.flatMap((each) => (accepts(each, destination) ? each.port : [])),
      ),
  ];
}

function nobodyListens({ name, kind, containers: [container] }: Netns, port: number, open: readonly number[]): Finding {
  const what = `nothing listens on port ${port} of ${name}`;
  if (kind !== "container" || !container)
    return problem("listener-missing", what, sh`start the service on port ${port}`);
  const mapped = publishedPorts(container).find((each) => each.port === port && open.includes(each.inside));
  if (mapped)
    return problem(
      "listener-missing",
      `${what}; that is its port on the host`,
      sh`connect to ${name}:${mapped.inside}`,
    );
  if (open[0] !== undefined)
    return problem(
      "listener-missing",
      `${what}; it listens on ${[...new Set(open)].join(", ")}`,
      sh`connect to ${name}:${open[0]}`,
    );
  const state = container.health === "starting" ? " yet: it is still starting" : ", or on any other";
  return problem(
    "listener-missing",
    `${what}${state}`,
    sh`start the service on port ${port}, or wait for it: docker logs --follow ${container.name}`,
  );
}

async function listeningOn(candidates: readonly Netns[], port: number): Promise<Netns[]> {
  const listens = async (netns: Netns) => ((await socketsOf(netns))?.some((each) => each.port === port) ? [netns] : []);
  return (await pMap(candidates, listens, { concurrency: 8 })).flat();
}

async function localhost(atlas: Atlas, from: Netns, port: number): Promise<Finding | undefined> {
  const { all, root } = await atlas.census(from.host);
  const near = await Promise.all(
    all.map(async (each) => ((await sharedNetworks(atlas, from, each)).length > 0 ? [each] : [])),
  );
  const [meant] = await listeningOn([...near.flat(), root], port);
  if (!meant) return undefined;
  const hasName = (await sharedNetworks(atlas, from, meant)).some((network) => network !== "bridge");
  const what = `localhost in ${from.name} is that container itself, and port ${port} is open in ${meant.name}`;
  const target = hasName ? meant.name : await nearestAddress(atlas, from, meant);
  return problem("localhost", what, target && sh`connect to ${target}:${port}`);
}

async function publishedElsewhere({ host }: Netns, destination: string, port: number): Promise<Finding | undefined> {
  for (const container of (await ifSeen(host.session.containers()))?.values() ?? []) {
    const found = publishedPorts(container).find(
      (each) => each.port === port && !["0.0.0.0", destination].includes(each.address),
    );
    if (!found) continue;
    const what = `port ${port} of ${container.name} is published on ${found.address} only, and the packet is for ${destination}`;
    return problem(
      "port-address",
      what,
      sh`create ${container.name} again with --publish ${destination}:${port}:${found.inside}`,
    );
  }
  return undefined;
}

async function unpublished(
  atlas: Atlas,
  { host }: Netns,
  destination: string,
  port: number,
): Promise<Finding | undefined> {
  const containers = (await atlas.census(host)).all.filter(({ kind }) => kind === "container");
  const found = (await listeningOn(containers, port)).flatMap((each) => each.containers.slice(0, 1));
  const [container] = found;
  if (!container) return undefined;
  const other = publishedPorts(container).find(
    ({ inside, address }) => inside === port && ["0.0.0.0", destination].includes(address),
  );
  const what = `port ${port} is open in ${found.map(({ name }) => name).join(", ")}, but not published as port ${port} of ${host.name}`;
  return problem(
    "port-unpublished",
    what,
    other
      ? sh`connect to ${destination}:${other.port}`
      : sh`create ${container.name} again with --publish ${destination}:${port}:${port}`,
  );
}
