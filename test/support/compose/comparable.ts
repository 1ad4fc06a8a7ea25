import { canonicalAddress } from "../../../components/compose/model/subnets.ts";
import { run } from "../../../components/internal/util/run.ts";

// Normalizes the output of `docker inspect`, so that tests can compare a project that Compose
// started with the same project deployed by `ComposeProject`. The known differences, listed in
// docs/reference/compose-files.md, are removed.

const lines = (text: string): string[] => text.split("\n").filter((line) => line !== "");
const sorted = (list: readonly unknown[] | null) =>
  (list ?? []).map((each) => JSON.stringify(each)).sort();
const without = (map: object | null, pattern: RegExp) =>
  Object.fromEntries(Object.entries(map ?? {}).filter(([key]) => !pattern.test(key)));

/** Removes null, false, 0 and empty values recursively, because the engine treats all as unset. */
function withoutBlanks(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value || undefined;
  if (Array.isArray(value)) return value.length > 0 ? value : undefined;
  const entries = Object.entries(value).map(([key, inner]) => [key, withoutBlanks(inner)]);
  const kept = entries.filter(([, inner]) => inner !== undefined);
  return kept.length > 0 ? Object.fromEntries(kept) : undefined;
}

const TOOLS_LABELS = /^(dockernet\.|com\.docker\.compose\.(?!project$|service$))/;
/**
 * Matches the paths of secrets and configs in a container. Compose mounts these files but
 * `ComposeProject` writes them into the container, so the mounts at these paths are not compared.
 */
const WRITTEN = /^\/run\/secrets\/|^\/etc\/page$/;

/** Returns the normalized `docker inspect` data of a project's containers, by container name. */
export async function comparableContainers(project: string): Promise<Record<string, unknown>> {
  const ids = lines(
    await run("docker", [
      "ps",
      "--all",
      "--quiet",
      "--filter",
      `label=com.docker.compose.project=${project}`,
    ]),
  );
  let json = await run("docker", ["inspect", ...ids]);
  for (const { Id, Name } of JSON.parse(json))
    json = json.replaceAll(Id, `id of ${Name}`).replaceAll(Id.slice(0, 12), "short id");
  return Object.fromEntries(
    JSON.parse(json).map((found: Inspected) => [found.Name, comparable(found)]),
  );
}

// biome-ignore lint/suspicious/noExplicitAny: every field is compared, also those that no type lists
type Inspected = Record<string, any>;

function comparable({
  Name,
  Path,
  Args,
  State,
  Config,
  HostConfig,
  Mounts,
  NetworkSettings,
}: Inspected): unknown {
  // Ignore the mounts and the command line as they were requested in Config and HostConfig. Compare
  // the values that the engine resolved instead: Mounts, Path and Args.
  const { Image, Cmd, Entrypoint, Volumes, AttachStdout, AttachStderr, ExposedPorts, ...config } =
    Config;
  const { Binds, Mounts: requested, Links, VolumesFrom, ...host } = HostConfig;
  const isOnOwnNetworks = !/^(none|host|container:.*)$/.test(host.NetworkMode);
  const tmpfsPaths = (requested ?? [])
    .filter(({ Type }: Inspected) => Type === "tmpfs")
    .map(({ Target }: Inspected) => Target);
  const resolved = Mounts.filter(
    ({ Type, Destination }: Inspected) => Type !== "tmpfs" && !WRITTEN.test(Destination),
  );
  return withoutBlanks({
    process: [Path, ...Args],
    state: { status: State.Status, exitCode: State.ExitCode, health: State.Health?.Status },
    config: {
      ...config,
      Env: sorted(config.Env.filter((each: string) => each.includes("="))),
      Labels: without(config.Labels, TOOLS_LABELS),
    },
    host: {
      ...host,
      NetworkMode: isOnOwnNetworks ? "" : host.NetworkMode,
      ExtraHosts: sorted(host.ExtraHosts),
      SecurityOpt: sorted(host.SecurityOpt),
      CapAdd: sorted(host.CapAdd?.map(capability)),
      CapDrop: sorted(host.CapDrop?.map(capability)),
      GroupAdd: sorted(host.GroupAdd),
      Ulimits: sorted(host.Ulimits),
      Tmpfs: sorted([...Object.keys(host.Tmpfs ?? {}), ...tmpfsPaths]),
      PortBindings: sorted(Object.entries(host.PortBindings ?? {}).flatMap(bindings)),
      RestartPolicy: { ...host.RestartPolicy, Name: host.RestartPolicy.Name || "no" },
    },
    mounts: sorted(
      resolved.map(({ Type, Source, Destination, RW, Mode, Propagation }: Inspected) => [
        Type,
        Source.replace(/[0-9a-f]{64}/, "anonymous"),
        Destination,
        RW,
        Propagation,
        /,([zZ])/.exec(Mode)?.[1],
      ]),
    ),
    networks: Object.entries<Inspected>(NetworkSettings.Networks)
      .map(([network, { Aliases, IPAMConfig }]) => ({
        network,
        address: IPAMConfig?.IPv4Address,
        ipv6Address: IPAMConfig?.IPv6Address && canonicalAddress(IPAMConfig.IPv6Address),
        // Ignore an alias that equals the container's name, which the engine resolves anyway.
        // The alias `linked` takes the place of a link.
        aliases: sorted(
          (Aliases ?? []).filter((alias: string) => ![Name.slice(1), "linked"].includes(alias)),
        ),
      }))
      .sort((a, b) => a.network.localeCompare(b.network)),
  });
}

const capability = (name: string): string => name.toUpperCase().replace(/^CAP_/, "");

const bindings = ([port, bound]: [string, unknown]) =>
  (bound as Inspected[]).map(
    ({ HostIp, HostPort }) => `${HostIp || "127.0.0.1"}:${Number(HostPort)}:${port}`,
  );

/** Returns the normalized `docker network inspect` data of the named networks. */
export async function comparableNetworks(names: readonly string[]): Promise<unknown[]> {
  const found: Inspected[] = JSON.parse(await run("docker", ["network", "inspect", ...names]));
  return found.map(({ Name, Driver, Internal, EnableIPv6, IPAM, Options, Labels }) =>
    withoutBlanks({
      Name,
      Driver,
      Internal,
      EnableIPv6,
      pools: IPAM.Config.filter((pool: Inspected) => pool.IPRange || pool.AuxiliaryAddresses),
      options: without(Options, /enable_ipv[46]$/),
      labels: without(Labels, /^(dockernet|com\.docker\.compose)\./),
    }),
  );
}
