import { posix } from "node:path";
import { isCdiName } from "../../container/args/devices.ts";
import type { Engine } from "../../host/engine/engine.ts";
import { valuesAfter } from "../../internal/shell/facts.ts";
import {
  LOCAL_SHELL,
  runScript,
  type ScriptShell,
  textOf,
} from "../../internal/shell/hostShell.ts";
import { assignments, readScript } from "../../internal/shell/scriptText.ts";
import { errorTail } from "../../internal/util/run.ts";
import { copyVariables } from "../declare/copies/copyVariables.ts";
import { volumeNamesOf } from "../plan/stores.ts";
import { currentHoldings, recordedSiteHoldings } from "./held.ts";
import type { FileFacts, RuleInput, Survey } from "./types.ts";
import { engineNeedsOf } from "./versions.ts";

const SCRIPT = new URL("survey.sh", import.meta.url);
const TIMEOUT_MS = 120_000;

/**
 * Reads what the review of a plan must know about an engine and its host. `sudo` is true if the
 * project's files are copied through sudo. Throws if the engine or the host does not answer.
 */
export async function surveySite(
  context: Omit<RuleInput, "facts">,
  engine: Engine,
  sudo: boolean | undefined,
): Promise<Survey> {
  const { site } = context;
  const declared = site.services.map((service) => service.declared);
  const volumeNames = site.services.flatMap(volumeNamesOf);
  const devices = declared.flatMap((each) => each.devices ?? []).map(({ source }) => source);
  const hasLogOptions = declared.some(({ logging }) => logging?.options);

  const [containers, { networks, overlays }, volumes, platform, cdi, version, logDriver] =
    await Promise.all([
      engine.containers(),
      surveyNetworks(engine),
      engine.volumes([...new Set(volumeNames)]),
      declared.some((each) => each.platform || each.build?.platforms)
        ? engine.platform()
        : undefined,
      devices.some(isCdiName) ? engine.cdi() : undefined,
      engineNeedsOf(site).length > 0 || hasLogOptions ? engine.version() : undefined,
      hasLogOptions ? engine.logDriver() : undefined,
    ]);
  const facts = { containers, networks, overlays, volumes, platform, cdi, version, logDriver };
  if (site.access === "api") return facts;
  const shell = site.access === "ssh" ? { ...engine.askingShell, sudo } : LOCAL_SHELL;
  return { ...facts, files: await surveyFiles({ ...context, facts }, shell) };
}

async function surveyNetworks(engine: Engine): Promise<Pick<Survey, "networks" | "overlays">> {
  const listed = await engine.networks();
  const localIds = listed.filter(({ Scope }) => Scope === "local").map(({ ID }) => ID);
  const overlays = listed.filter(({ Scope }) => Scope !== "local");
  return { networks: await engine.inspectNetworks(localIds), overlays };
}

export async function surveyFiles(
  context: RuleInput,
  shell: ScriptShell,
): Promise<FileFacts | undefined> {
  const paths = pathsToInspect(context);
  if (paths.length === 0) return undefined;
  const variables = {
    ...copyVariables(context.plan, context.site.copies),
    PATHS: paths.join("\n"),
  };
  const script = `${assignments(variables)}\n${readScript(SCRIPT)}`;
  const timeoutMs = Math.ceil(TIMEOUT_MS * (shell.slowness ?? 1));
  const printed = await runScript(shell, script, { timeoutMs }).catch((error) => {
    throw new Error(errorTail(error, 1), { cause: error });
  });
  const listed = (word: string) => valuesAfter(textOf(printed), word);
  const [managedFolder] = listed("managed");
  if (managedFolder === undefined) throw new Error("the list of the host's files is incomplete");
  return {
    managedFolder,
    missing: listed("missing"),
    empty: listed("empty"),
    write: listed("write"),
    remove: listed("remove"),
    retain: listed("retain"),
    conflict: listed("conflict"),
  };
}

function pathsToInspect(context: RuleInput): string[] {
  const { services, access } = context.site;
  const sources = services.flatMap(({ binds }) => binds.map(({ hostPath }) => hostPath));
  const formerSources = [...currentHoldings(context), ...recordedSiteHoldings(context)]
    .filter(({ kind }) => kind === "folder")
    .map(({ value }) => value);
  // A local engine may run in a VM, which has other devices than the workstation.
  const devices =
    access === "ssh" ? services.flatMap(({ declared }) => declared.devices ?? []) : [];
  const deviceFiles = devices.map(({ source }) => source).filter((source) => !isCdiName(source));
  const paths = [...sources, ...formerSources, ...deviceFiles];
  return [...new Set(paths.map((path) => posix.normalize(path).replace(/(?<=.)\/$/, "")))];
}
