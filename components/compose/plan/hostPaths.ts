import { posix } from "node:path";
import { pathIn } from "../model/paths.ts";
import { type Project, throwIfComposeProblems } from "../read/readProject.ts";
import type { ComposeHostPaths, ComposePlan, PlannedBind, PlannedService, Site } from "./types.ts";

// Decides which path of the engine's host each bind mount uses.

/** Validates `hostFolder` and `hostData`, and strips `./` and trailing slashes. */
export function normalizeHostPaths({
  hostFolder,
  hostData = [],
}: ComposeHostPaths): ComposeHostPaths {
  const normalize = (path: string) => posix.normalize(path).replace(/\/$/, "");
  const isMountable = (path: string) => /^[^:\p{Cc}]+$/u.test(path) && path === path.trim();
  const problems: string[] = [];
  const folder = hostFolder === undefined ? undefined : normalize(hostFolder);
  if (folder !== undefined && !(isMountable(folder) && folder.startsWith("/"))) {
    problems.push(
      `hostFolder: expected an absolute path such as /srv/shop, got ${JSON.stringify(hostFolder)}`,
    );
  }
  for (const path of hostData) {
    if (isMountable(path) && !/^(\.\.|~)?(\/|$)/.test(normalize(path))) continue;
    problems.push(
      `hostData: expected a path in the project's folder, such as data, got ${JSON.stringify(path)}`,
    );
  }
  throwIfComposeProblems(problems);
  return { hostFolder: folder, hostData: hostData.map(normalize).sort() };
}

/** True if the project's folder on the engine's host is not the folder of the Compose file. */
const hasSeparateFolder = ({ access }: Site, hostFolder: string | undefined): boolean =>
  access !== "local" || hostFolder !== undefined;

export function planBinds(
  { folder, binds, files }: Project,
  service: string,
  site: Site,
  { hostFolder, pinnedPaths }: Pick<ComposePlan, "hostFolder" | "pinnedPaths">,
): PlannedBind[] {
  const all = [...(binds.get(service) ?? []), ...(files.get(service)?.mounted ?? [])];
  return all.map((bind): PlannedBind => {
    const { source, outsidePath } = bind;
    const projectPath = pathIn(folder, source);
    const direct = { ...bind, projectPath, hostPath: source, isCopied: false, isPinned: false };
    if (!hasSeparateFolder(site, hostFolder)) return direct;
    if (projectPath !== undefined)
      return { ...direct, hostPath: posix.join(hostFolder ?? ".", projectPath), isCopied: true };
    if (outsidePath === undefined) return direct;
    const pinned = pinnedPaths[outsidePath];
    if (pinned !== undefined) return { ...direct, hostPath: pinned, isPinned: true };
    if (hostFolder === undefined || outsidePath.startsWith("~")) return direct;
    return { ...direct, hostPath: posix.resolve(hostFolder, outsidePath) };
  });
}

/** Returns a problem for each mount of a service that has no clear source on a remote host. */
export function bindProblems(
  { folder, files }: Project,
  { name, site, binds }: PlannedService,
  hostFolder: string | undefined,
): string[] {
  if (site.access === "local") return [];
  const problems: string[] = [];
  if (site.access === "api" && binds.some(({ isCopied }) => isCopied)) {
    problems.push(
      `services.${name}.volumes: the engine is on another host, ` +
        "and only a RemoteEngine gets copies of the project's files. " +
        "Use a RemoteEngine, put the files into the image, or mount an absolute path of that host",
    );
  }
  for (const { source, target } of files.get(name)?.mounted ?? []) {
    if (site.access !== "ssh" || pathIn(folder, source) !== undefined) continue;
    problems.push(
      `services.${name}: the secret or config ${JSON.stringify(target)} must be mounted, ` +
        "and only the project's files are copied to the host. " +
        `Move ${JSON.stringify(source)} into ${JSON.stringify(folder)}`,
    );
  }
  for (const { source, outsidePath, isPinned } of binds) {
    if (outsidePath === undefined || isPinned) continue;
    const isInHome = outsidePath.startsWith("~");
    if (!isInHome && hostFolder !== undefined) continue;
    const alternative = isInHome ? "" : ", or set hostFolder to the project's folder on the host";
    problems.push(
      `services.${name}.volumes: ${outsidePath} is ${source} on this workstation, ` +
        `but the engine is on another host. Write the absolute path on that host${alternative}`,
    );
  }
  return problems;
}
