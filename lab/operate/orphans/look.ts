import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { errorTail } from "../../../components/lib/util/run.ts";
import { userKeyFile } from "../../../stacks/environment/unlabelled.ts";
import { PROJECT, PROJECT_NAME } from "../../../toolchain/environment.ts";
import { SERVICE_LABEL } from "../../hosts/containers.ts";
import { lacksEngine } from "../../hosts/engineInfo.ts";
import { shellScript } from "../../hosts/facts.ts";
import { readNetworks } from "../../hosts/networks.ts";
import { readJson } from "../../hosts/readJson.ts";
import type { HostSession } from "../../hosts/session.ts";
import { inspected } from "../../hosts/sessions.ts";
import { identityOf, markOf } from "../../verify/declared/ours.ts";
import { KINDS, SWEPT_KINDS } from "./kinds.ts";
import type { SweptObject } from "./ours.ts";

const SCRIPTS = SWEPT_KINDS.flatMap((kind) =>
  kind === "key file" ? [] : (KINDS[kind]?.script ?? []),
);
/**
 * Prints lines of owned.sh. The last line keeps spaces at the end of a mark, which make it another
 * mark, from being trimmed.
 */
const FIND = `${shellScript(SCRIPTS.map((script) => ({ script, call: "owned" })))}echo end\n`;
const KEYS = join(PROJECT, ".dockernet", "keys");
/** Longer than a probe's timeout, because a host may be busy or have many containers. */
const TIMEOUT_MS = 60_000;
const OURS = ["--filter", `label=dockernet.project=${PROJECT_NAME}`];

/** The result of searching a host. */
export interface HostSearch {
  readonly found: readonly SweptObject[];
  /** What could not be seen, and why. */
  readonly unseen: readonly string[];
}

/**
 * Lists everything on a host that may be this project's; changes nothing. Throws when its engine
 * does not answer. On a host, which may have lost its engine and still have units and data, the
 * engine is only reported.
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
  const looks = await Promise.all([docker, marked(session, host)]);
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
    return inspected("the host", session.run, kind, ids);
  };
  const containers = [...(await session.containers()).values()];
  // By id, because an engine allows two networks with the same name.
  const networks = readNetworks(await inspect("network"));
  const volumes = readJson(Volumes, await inspect("volume"), "docker volume inspect");
  return [
    // Task containers are removed with their service, and come back while it exists.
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

async function marked(session: HostSession, host: string | undefined): Promise<HostSearch> {
  // An argument may have only 128 KiB.
  const rows = lines(await session.run(["sh", "-s"], TIMEOUT_MS, FIND)).map((line) =>
    line.split("\t"),
  );
  const hidden = rows.filter(([kind]) => kind === "hidden");
  const found = rows.flatMap(([text, name = "", mark]): SweptObject[] => {
    const kind = SWEPT_KINDS.find((each) => each === text);
    return kind && mark !== undefined ? [{ kind, name, id: name, mark, host }] : [];
  });
  return {
    found,
    unseen: hidden.map(
      ([, what, who]) => `${what}, which only root can inspect (running as ${who})`,
    ),
  };
}

/** The keys in files of this checkout, by environment. */
export function keyFiles(): SweptObject[] {
  if (!existsSync(KEYS)) return [];
  return readdirSync(KEYS).flatMap((stack): SweptObject[] => {
    const name = join(PROJECT, userKeyFile(identityOf(stack)));
    return existsSync(name) || existsSync(`${name}.dockernet`)
      ? [{ kind: "key file", name, id: name, mark: markOf(stack), host: undefined }]
      : [];
  });
}
