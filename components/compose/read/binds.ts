import { homedir } from "node:os";
import { dirname, isAbsolute, join, relative } from "node:path";
import { isWithin, pathIn } from "../model/paths.ts";
import { propagationOf, runningServices } from "../model/services.ts";
import type { ComposeModel, Service, ServiceMount } from "../model/types.ts";
import { type ComposeCall, composeConfig, composeConfigOrUndefined } from "./command.ts";
import { parseModel } from "./parseModel.ts";

// Reads the bind mounts of a Compose project, with two facts that the usual output of
// `compose config` hides.

export interface Bind {
  /** The absolute path that Compose would mount on the workstation. */
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
  /**
   * The source as `../PATH` or `~/PATH`. Set if the source is outside of the project's folder, and
   * its absolute path differs between workstations.
   */
  readonly outsidePath?: string | undefined;
  /** True for `create_host_path: false`, and for a mount with a propagation. */
  readonly mustExist?: boolean;
  readonly propagation?: string | undefined;
  readonly selinux?: string | undefined;
}

const bindMountsOf = ({ volumes = [] }: Service): ServiceMount[] =>
  volumes.filter(({ type }) => type === "bind");

/** Returns the bind mounts of each service that has a replica, keyed by service name. */
export function readBinds(call: ComposeCall, model: ComposeModel): Map<string, Bind[]> {
  const services = runningServices(model);
  const mounts = services.flatMap(([, service]) => bindMountsOf(service));
  const isOutside = ({ source = "" }: ServiceMount) => pathIn(call.folder, source) === undefined;
  const unresolved = mounts.some(isOutside) ? unresolvedModel(call) : undefined;
  const isAmbiguous = mounts.some(({ bind }) => bind && bind.create_host_path === undefined);
  const omittedValue = isAmbiguous && omittedCreateHostPath(call);

  const bindOf = (service: string, mount: ServiceMount): Bind => {
    const { source = "", target, read_only = false, bind } = mount;
    const written = unresolved?.services[service]?.volumes?.find((each) => each.target === target);
    const propagation = propagationOf(mount);
    const createsPath = bind === undefined || (bind.create_host_path ?? omittedValue);
    return {
      source,
      target,
      readOnly: read_only,
      outsidePath: isOutside(mount)
        ? outsidePathOf(call.folder, source, written?.source)
        : undefined,
      mustExist: !createsPath || propagation !== undefined,
      propagation,
      selinux: bind?.selinux,
    };
  };
  return new Map(
    services.map(([name, service]) => [
      name,
      bindMountsOf(service).map((mount) => bindOf(name, mount)),
    ]),
  );
}

/**
 * Returns the value of `create_host_path` that this Compose omits from its output: Compose 2 omits
 * false, and Compose 5 omits true. Some builds print no version, so Compose reads a sample instead.
 */
function omittedCreateHostPath(call: ComposeCall): boolean {
  const sample = { name: "sample", services: { sample: { image: "sample", volumes: ["/a:/a"] } } };
  const options = call.options.filter((option) => option.startsWith("--env-file="));
  const { json } = composeConfig({ ...call, options, override: JSON.stringify(sample) });
  return !json.includes("create_host_path");
}

/** Stands in for the home folder, so that `~` and `$HOME` show in the output of Compose. */
const HOME_MARK = "/dockernet-home";

const unresolvedModel = (call: ComposeCall): ComposeModel | undefined =>
  composeConfigOrUndefined(
    {
      ...call,
      configOptions: ["--no-path-resolution"],
      // The docker command finds a user's Compose plugin through DOCKER_CONFIG.
      variables: {
        ...call.variables,
        HOME: HOME_MARK,
        DOCKER_CONFIG: process.env.DOCKER_CONFIG || join(homedir(), ".docker"),
      },
    },
    parseModel,
  );

/** `written` is the source as the Compose file has it, or undefined if Compose could not tell. */
function outsidePathOf(
  folder: string,
  source: string,
  written: string | undefined,
): string | undefined {
  const fromHome = join("~", relative(homedir(), source));
  const fromProject = relative(folder, source);
  if (written === undefined) {
    if (isWithin(homedir(), source)) return fromHome;
    return dirname(folder) !== "/" && isWithin(dirname(folder), source) ? fromProject : undefined;
  }
  if (written.startsWith("~") || isWithin(HOME_MARK, written)) return fromHome;
  const usesPwd = written.startsWith(`${folder}/`);
  return usesPwd || !isAbsolute(written) ? fromProject : undefined;
}
