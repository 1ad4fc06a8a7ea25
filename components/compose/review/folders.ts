import { posix } from "node:path";
import { mayHoldData } from "../../host/data/stores.ts";
import { abridged } from "../../internal/util/lists.ts";
import { quoteIfNeeded } from "../../internal/util/quote.ts";
import { folderAbove, isWithin, pathsOverlap } from "../model/paths.ts";
import { firstContainerOf } from "../plan/history.ts";
import type { ComposePlan, Holding, PlannedBind } from "../plan/types.ts";
import { absoluteHostPath, currentHoldings, ownContainers, recordedHoldings } from "./held.ts";
import { scaleToZeroAdvice } from "./leftVolumes.ts";
import type { Problem, RuleInput } from "./types.ts";

// The rules for bind mounts. The engine creates a missing source without a word, so a wrong path
// would start a service without its data.

const MAX_NAMED_PATHS = 100;

interface SiteBind extends PlannedBind {
  readonly service: string;
  /** The absolute source on the host. */
  readonly path: string;
}

const bindsOf = (context: RuleInput): SiteBind[] =>
  context.site.services.flatMap(({ name, binds }) =>
    binds.map((bind) => ({
      ...bind,
      service: name,
      path: absoluteHostPath(context, bind.hostPath),
    })),
  );

const mountedSources = (context: RuleInput): string[] =>
  ownContainers(context).flatMap(({ Mounts }) => Mounts.map(({ Source }) => Source));

const isMissing = ({ facts }: RuleInput, path: string): boolean =>
  facts?.files?.missing.includes(path) ?? false;

const isMissingOrEmpty = (context: RuleInput, path: string): boolean =>
  isMissing(context, path) || (context.facts?.files?.empty.includes(path) ?? false);

/** Returns the project's files that are copied to a mount's source. */
const copiesFor = ({ site }: RuleInput, { projectPath }: SiteBind): string[] =>
  (site.copies?.files ?? [])
    .map(({ path }) => path)
    .filter((path) => projectPath !== undefined && isWithin(projectPath, path));

const projectFolderOf = (context: RuleInput): string =>
  absoluteHostPath(context, context.plan.hostFolder ?? ".");

export function folderProblems(context: RuleInput): Problem[] {
  if (!context.facts) return [];
  const otherLogin = otherLoginProblem(context);
  if (otherLogin) return [otherLogin];
  const { plan, history } = context;
  const isRenamed = history.record?.projectName !== plan.project.model.name;
  const held = isRenamed ? [] : [...currentHoldings(context), ...recordedHoldings(context)];
  const former = held.filter(({ kind }) => kind === "folder");
  const ofBinds = bindsOf(context).flatMap((bind) => {
    const moved = formerPathsOf(context, bind, former)
      .map((formerPath) => movedProblem(context, bind, formerPath))
      .find(Boolean);
    return moved ?? missingProblem(context, bind, former) ?? [];
  });
  return [...ofBinds, ...conflictProblems(context)];
}

/**
 * Returns the other paths that may have had a mount's data. `former` has the engine's holdings
 * before the record's.
 */
function formerPathsOf(context: RuleInput, bind: SiteBind, former: readonly Holding[]): string[] {
  const { service, path, target } = bind;
  const own = former.filter(({ holder }) => holder === service);
  const atTarget = own.find((holding) => holding.target === posix.resolve(target));
  if (atTarget ? atTarget.value === path : own.some(({ value }) => value === path)) return [];
  // The same edit may rename the service, or change the mount's target.
  const planned = bindsOf(context).map((each) => each.path);
  const isLeft = ({ value }: Holding) => !planned.includes(value) && !isWithin(path, value);
  return former
    .filter((holding) => holding === atTarget || isLeft(holding))
    .map(({ value }) => value);
}

/** The folder that dockernet manages depends on the SSH user. */
function otherLoginProblem(context: RuleInput): Problem | undefined {
  const { plan, site } = context;
  if (!site.copies || plan.hostFolder !== undefined) return undefined;
  const folder = projectFolderOf(context);
  const planned = bindsOf(context).map(({ path }) => path);
  const other = mountedSources(context)
    .filter((source) => source.includes(`/dockernet/compose/${plan.project.model.name}/files`))
    .find((source) => !isWithin(folder, source) && !planned.includes(source));
  if (other === undefined) return undefined;
  const message =
    `the project's containers mount ${other}, but this login would use ${folder}. ` +
    "Log in as before: with the same user, and with or without sudo";
  return { id: "folder-moved", message };
}

/** A relative source can lead to another folder without any edit of the Compose file. */
function movedProblem(
  context: RuleInput,
  { service, path, readOnly, projectPath, outsidePath }: SiteBind,
  formerPath: string,
): Problem | undefined {
  const relativePath = projectPath ?? outsidePath;
  if (readOnly || relativePath === undefined) return undefined;
  const formerFolder = folderAbove(formerPath, relativePath);
  if (formerFolder === undefined || isMissingOrEmpty(context, formerPath)) return undefined;
  // After a failed update that has renamed the project, the old containers still mount the managed
  // folder of the former name. The record no longer has that folder, unless `hostFolder` named it.
  const isManaged = /\/dockernet\/compose\/[^/]+\/files$/.test(formerFolder);
  const isRecorded = recordedHoldings(context).some(({ value }) => value === formerPath);
  if (isManaged && !isRecorded && context.plan.hostFolder === undefined) return undefined;

  let fix = `set hostFolder to ${JSON.stringify(formerFolder)}`;
  if (projectPath === undefined) fix = "write that absolute path in the Compose file";
  else if (formerFolder === context.facts?.files?.managedFolder) fix = "remove hostFolder";
  const lines = [
    `services.${service}.volumes: would mount ${path}, but the service's data is in ${formerPath}.`,
    `To keep using that data, ${fix}. If the mount holds no data, mark it :ro.`,
    "To move the data, run one up with this change, move the files, and undo the change:",
    ...scaleToZeroAdvice(context, service).map((line) => `  ${line}`),
  ];
  return { id: "folder-moved", message: lines.join("\n") };
}

function missingProblem(
  context: RuleInput,
  bind: SiteBind,
  former: readonly Holding[],
): Problem | undefined {
  const { site, history } = context;
  const { service, path, mustExist, projectPath } = bind;
  const problem = (text: string): Problem => ({
    id: "folder-missing",
    message: `services.${service}.volumes: ${text}`,
  });
  const reason = bind.propagation
    ? `the mount is ${bind.propagation}`
    : "create_host_path is false";
  if (mustExist && site.access === "api" && !mountedSources(context).includes(path)) {
    return problem(
      `${reason}, and only a RemoteEngine can tell whether ${path} exists. ` +
        "Use a RemoteEngine, or remove the key",
    );
  }
  if (!isMissing(context, path)) return undefined;
  const copies = copiesFor(context, bind);
  if (mustExist && copies.length === 0)
    return problem(`${path} does not exist, and ${reason}. Create that path`);

  const wasInUse = former.some(
    ({ value, holder }) => value === path && firstContainerOf(history, holder)?.hasBeenReady,
  );
  const isCopiedFile = copies.some((copy) => copy === projectPath);
  // A local engine may run in a VM, or Pulumi in a container, with paths that only the engine sees.
  const isVisible = site.access === "ssh" || bind.isCopied;
  if (!wasInUse || bind.readOnly || isCopiedFile || !isVisible) return undefined;
  return problem(
    `the folder ${path} was in use, but is missing on this host. Use the former host, or restore ` +
      `the folder. To start without the data, run mkdir -p ${quoteIfNeeded(path)} on the host`,
  );
}

function conflictProblems(context: RuleInput): Problem[] {
  const { conflict = [] } = context.facts?.files ?? {};
  if (conflict.length === 0) return [];
  const message =
    `your files would overwrite the host's own versions in ${projectFolderOf(context)}: ` +
    `${abridged(conflict, MAX_NAMED_PATHS)}.\n` +
    "To keep a version of the host, add the file or its folder to hostData. " +
    "To use your version, move the host's file away";
  return [{ id: "file-conflict", message }];
}

export function folderWarnings(context: RuleInput): string[] {
  const mounted = mountedSources(context);
  const warnings: string[] = [];
  for (const bind of bindsOf(context)) {
    const { service, path, target, readOnly, projectPath } = bind;
    if (!mayHoldData(path) || !isMissingOrEmpty(context, path)) continue;
    if (mounted.includes(path) && !isMissing(context, path)) continue;
    const copies = copiesFor(context, bind);
    if (copies.length > 0 && (readOnly || copies[0] === projectPath)) continue;
    const exception = copies.length === 0 ? "" : ", apart from the copies of your files";
    warnings.push(`services.${service}: ${path}, mounted at ${target}, starts empty${exception}`);
  }
  const { retain = [] } = context.facts?.files ?? {};
  if (retain.length > 0) {
    warnings.push(
      `no longer in your project, but kept in ${projectFolderOf(context)}: ` +
        `${abridged(retain, MAX_NAMED_PATHS)}. ` +
        "Only a mount with :ro mirrors deletions, and only of unchanged copies",
    );
  }
  return warnings;
}

/** A misspelt entry of `hostData` would let a local database be copied to the host. */
export function hostDataWarnings({ sites }: ComposePlan): string[] {
  const copies = sites.flatMap((site) => site.copies ?? []);
  const mounts = copies.flatMap((each) => each.mounts);
  return (copies[0]?.hostData ?? [])
    .filter((entry) => !mounts.some(({ path }) => pathsOverlap(entry, path)))
    .map((entry) => `hostData: no service mounts ${entry}`);
}

/** Names the files that the update copies or deletes, because the diff shows only `[secret]`. */
export function copyNotes(context: RuleInput): string[] {
  const { write = [], remove = [] } = context.facts?.files ?? {};
  return Object.entries({ write, remove })
    .filter(([, paths]) => paths.length > 0)
    .map(([verb, paths]) => {
      return `files to ${verb} in ${projectFolderOf(context)}: ${abridged(paths, MAX_NAMED_PATHS)}`;
    });
}
