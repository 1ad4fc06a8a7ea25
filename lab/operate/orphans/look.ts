import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import {
  errorTail,
  type FactScript,
  printable,
  quote,
  readScript,
  shellScript,
} from "../../../components/internal/index.ts";
import { userKeyFile } from "../../../stacks/environment/unlabelled.ts";
import { PROJECT, PROJECT_NAME } from "../../../toolchain/environment.ts";
import { SERVICE_LABEL } from "../../hosts/containers.ts";
import { lacksEngine } from "../../hosts/engineInfo.ts";
import { readNetworks } from "../../hosts/networks.ts";
import { readJson } from "../../hosts/readJson.ts";
import type { HostSession } from "../../hosts/session.ts";
import { inspectAsJson } from "../../hosts/sessions.ts";
import { environmentOwnerMark, identityOf } from "../../verify/declared/ours.ts";
import { ORPHAN_KINDS, SWEPT_KINDS } from "./kinds.ts";
import type { SweptObject } from "./ours.ts";

const REPORT = readScript(new URL("report.sh", import.meta.url));
const SCRIPTS = SWEPT_KINDS.flatMap((kind): FactScript[] => {
  const script = ORPHAN_KINDS[kind]?.script;
  if (script === undefined || kind === "key file") return [];
  return [{ script, call: `${REPORT}\nreport_owned ${quote(kind)}` }];
});
/**
 * The script that lists a host's objects that carry an owner mark (project/stack), in the format of
 * owned.sh. The final `echo end` keeps the last mark intact when the output is trimmed, because a
 * mark with trailing spaces names a different owner.
 */
const FIND = `${shellScript(SCRIPTS)}echo end\n`;
const KEYS = join(PROJECT, ".dockernet", "keys");
/**
 * The time limit for listing a host's objects. The limit is longer than that of a probe, because a
 * host may be busy or have many containers.
 */
const TIMEOUT_MS = 60_000;
const OURS = ["--filter", `label=dockernet.project=${PROJECT_NAME}`];

export interface HostSearch {
  readonly found: readonly SweptObject[];
  /** Messages about the parts of the host that could not be inspected, each with the reason. */
  readonly unseen: readonly string[];
}

/**
 * Lists every object on a host that may belong to this project, without changing anything. Throws
 * if the workstation's engine does not respond. If the engine of another host does not respond, the
 * search continues, because that host may still have systemd units and data to remove. The error is
 * then returned in the result's `unseen` list.
 */
export async function searchHost(
  session: HostSession,
  host: string | undefined,
): Promise<HostSearch> {
  const docker = dockerObjects(session, host).then(
    (found): HostSearch => ({ found, unseen: [] }),
    (error): HostSearch => {
      if (host === undefined) throw error;
      return { found: [], unseen: [errorTail(error, 1)] };
    },
  );
  const looks = await Promise.all([docker, markedObjects(session, host)]);
  return {
    found: looks.flatMap(({ found }) => found),
    unseen: looks.flatMap(({ unseen }) => unseen),
  };
}

const lines = (text: string): string[] => text.split("\n").filter((line) => line !== "");

const Volumes = z.array(
  z.object({ Name: z.string(), Labels: z.record(z.string(), z.string()).nullable() }),
);

async function dockerObjects(
  session: HostSession,
  host: string | undefined,
): Promise<SweptObject[]> {
  if (await lacksEngine(session)) return [];
  const inspect = async (kind: "network" | "volume") => {
    const ids = lines(await session.run(["docker", kind, "ls", "--quiet", ...OURS], TIMEOUT_MS));
    return inspectAsJson("the host", session.run, kind, ids);
  };
  const containers = [...(await session.containers()).values()];
  // Networks are inspected by id, because an engine allows two networks with the same name.
  const networks = readNetworks(await inspect("network"));
  const volumes = readJson(Volumes, await inspect("volume"), "docker volume inspect");
  return [
    // Skip the containers of swarm tasks. The swarm removes them along with their service, and
    // recreates them as long as the service exists.
    ...containers
      .filter(({ labels }) => labels[SERVICE_LABEL] === undefined)
      .map(({ id, name, labels }): SweptObject => ({ kind: "container", id, name, labels, host })),
    ...networks.map(({ id, name, labels }): SweptObject => {
      const users = containers.filter(({ addresses }) => Object.hasOwn(addresses, name));
      return { kind: "network", id, name, labels, host, users };
    }),
    ...(await Promise.all(
      volumes.map(async ({ Name: name, Labels }): Promise<SweptObject> => {
        const filter = ["--all", "--quiet", "--no-trunc", "--filter", `volume=${name}`];
        const ids = lines(await session.run(["docker", "ps", ...filter], TIMEOUT_MS));
        const users = containers.filter(({ id }) => ids.includes(id));
        return { kind: "volume", id: name, name, labels: Labels ?? {}, host, users };
      }),
    )),
  ];
}

async function markedObjects(session: HostSession, host: string | undefined): Promise<HostSearch> {
  // Pass the script on standard input, because Linux limits a command-line argument to 128 KiB.
  const rows = lines(await session.run(["sh", "-s"], TIMEOUT_MS, FIND)).map((line) =>
    line.split("\t"),
  );
  const found = rows.flatMap(([text, name = "", mark]): SweptObject[] => {
    const kind = SWEPT_KINDS.find((each) => each === text);
    return kind && mark !== undefined ? [{ kind, name, id: name, mark, host }] : [];
  });
  const unseen = rows.flatMap(([word, what, detail]): string[] => {
    if (word === "hidden") return [`${what}, which only root can inspect (running as ${detail})`];
    if (word === "failed") return [`objects of the kind "${what}": ${detail}`];
    return [];
  });
  return { found, unseen: unseen.map(printable) };
}

/** Returns the SSH key files that environments have created in this checkout. */
export function keyFiles(): SweptObject[] {
  if (!existsSync(KEYS)) return [];
  return readdirSync(KEYS).flatMap((stack): SweptObject[] => {
    const name = join(PROJECT, userKeyFile(identityOf(stack)));
    return existsSync(name) || existsSync(`${name}.dockernet`)
      ? [{ kind: "key file", name, id: name, mark: environmentOwnerMark(stack), host: undefined }]
      : [];
  });
}
