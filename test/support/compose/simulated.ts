import { posix } from "node:path";
import { joinedService } from "../../../components/compose/model/services.ts";
import { historyOf } from "../../../components/compose/plan/history.ts";
import { planProject } from "../../../components/compose/plan/plan.ts";
import { recordOf } from "../../../components/compose/plan/record.ts";
import type {
  ComposeHostPaths,
  ComposePlan,
  PlannedService,
  Site,
} from "../../../components/compose/plan/types.ts";
import type { Project } from "../../../components/compose/read/readProject.ts";
import { reviewPlan } from "../../../components/compose/review/review.ts";
import type { FileFacts, Survey } from "../../../components/compose/review/types.ts";
import type { StoredResource } from "../../../components/internal/state/resource.ts";
import type { InspectedContainer } from "../../../components/internal/util/inspected.ts";
import { childUrn, typeIn } from "../../../components/internal/util/urn.ts";

// Simulates the Pulumi state and the engine that a deploy leaves, for tests of the pure review.

export const MANAGED = "/var/lib/dockernet/compose/shop/files";
export const ANONYMOUS = "ab".repeat(32);
export const IMAGE = "sha256:first";
export const OWN_STACK = { name: "own/stack", recovery: ["RECOVER"] };
const COMMAND = "command:local:Command";
const urnOf = (component: string) =>
  `urn:pulumi:dev::site::dockernet:index:ComposeProject::${component}`;

export interface World {
  readonly state: readonly StoredResource[];
  /** Undefined if the engine cannot be asked. */
  readonly facts: Survey | undefined;
}

const EMPTY_ENGINE = { containers: [], networks: [], overlays: [], volumes: [] };

export interface Setting extends ComposeHostPaths, Partial<World> {
  readonly access?: Site["access"];
  readonly files?: Partial<FileFacts>;
  /** The host of each service. */
  readonly placement?: Readonly<Record<string, string>>;
  readonly component?: string;
}

export const historyIn = ({ component = "shop", state = [] }: Setting) =>
  historyOf([urnOf(component)], state);

export function planOf(project: Project, setting: Setting = {}): ComposePlan {
  const site = { access: setting.access ?? "ssh", publishAddress: "127.0.0.1" };
  const siteOf = (service: string) => {
    const host = setting.placement?.[service];
    return { ...site, host, machine: host };
  };
  return planProject(project, siteOf, setting, historyIn(setting));
}

const HOST_LABEL = "simulated.host";

/** A world's facts have the objects of all hosts. */
const partOn = ({ host = "" }: Site, facts: Survey): Survey => ({
  ...facts,
  containers: facts.containers.filter(({ Config }) => Config.Labels?.[HOST_LABEL] === host),
  networks: facts.networks.filter(({ Labels }) => Labels?.[HOST_LABEL] === host),
});

export function reviewOf(project: Project, setting: Setting = {}) {
  const plan = planOf(project, setting);
  const { facts } = { facts: EMPTY_ENGINE, ...setting };
  const nothing = { missing: [], empty: [], write: [], remove: [], retain: [], conflict: [] };
  const files = { managedFolder: MANAGED, ...nothing, ...setting.files };
  const surveys = new Map(
    facts && plan.sites.map((site) => [site, { ...partOn(site, facts), files }]),
  );
  const { problems, warnings, notes } = reviewPlan(plan, historyIn(setting), surveys, OWN_STACK);
  const message = problems.map((problem) => problem.message).join("\n");
  return { ids: problems.map(({ id }) => id), message, warnings, notes };
}

/** Returns the world after a successful deploy. The containers get `labels`. */
export function deployed(project: Project, setting: Setting = {}, labels = {}) {
  const plan = planOf(project, setting);
  const { component = "shop" } = setting;
  const state: StoredResource[] = [{ urn: urnOf(component), type: typeIn(urnOf(component)) }];
  const store = (parent: string, type: string, resource: string, outputs = {}) => {
    const urn = childUrn(parent, type, `${component}-${resource}`);
    state.push({ urn, type, outputs });
    return urn;
  };
  store(urnOf(component), COMMAND, "record", {
    environment: { RECORD: JSON.stringify(recordOf(plan)) },
  });

  const containers = plan.services.flatMap((service) =>
    service.containers.map(({ name, resource }) => {
      const found = inspected(plan, service, name, {
        ...labels,
        [HOST_LABEL]: service.site.host ?? "",
      });
      const anonymous = found.Mounts.filter(({ Name }) => Name === ANONYMOUS);
      const VOLUMES = JSON.stringify(
        anonymous.map(({ Name, Destination }) => ({ source: Name, target: Destination })),
      );
      const volumes = found.Mounts.map(({ Source, Destination }) => ({
        hostPath: Source,
        containerPath: Destination,
      }));
      const parent = store(urnOf(component), "dockernet:index:Container", resource);
      store(parent, "docker:index/container:Container", resource, {
        id: found.Id,
        name,
        image: IMAGE,
        volumes,
      });
      store(parent, COMMAND, `${resource}-ready`);
      store(parent, COMMAND, `${resource}-volumes`, { environment: { VOLUMES } });
      return found;
    }),
  );
  const bridges = plan.networks.filter(({ driver }) => driver !== "overlay");
  const networks = bridges.map(({ name, resource, declared, hosts: [host = ""] }) => {
    const parent = store(urnOf(component), "dockernet:index:BridgeNetwork", resource);
    store(parent, "docker:index/network:Network", resource, { id: `id-${name}` });
    const Config = (declared.ipam?.config ?? []).map(({ subnet = "" }) => ({ Subnet: subnet }));
    const settings = {
      Driver: "bridge",
      Scope: "local",
      Options: null,
      Internal: false,
      Attachable: false,
    };
    return {
      Id: `id-${name}`,
      Name: name,
      Labels: { ...labels, [HOST_LABEL]: host },
      IPAM: { Config },
      ...settings,
    };
  });
  const volumes = Object.values(project.model.volumes ?? {}).map(({ name }) => ({
    Name: name,
    Driver: "local",
    Options: null,
  }));
  return { state, facts: { containers, networks, overlays: [], volumes } };
}

function inspected(
  { project: { model } }: ComposePlan,
  { name: service, declared, binds }: PlannedService,
  name: string,
  labels: object,
): InspectedContainer {
  const ports = (declared.ports ?? []).map(
    ({ target, protocol = "tcp", published, host_ip = "127.0.0.1" }) => [
      `${target}/${protocol}`,
      [{ HostIp: host_ip, HostPort: `${published}` }],
    ],
  );
  const networks = Object.entries(declared.networks ?? {}).map(([key, settings]) => [
    model.networks?.[key]?.name,
    { NetworkID: "", IPAddress: settings?.ipv4_address ?? "10.64.0.2" },
  ]);
  const Mounts = (declared.volumes ?? []).map(({ type, source, target, read_only }) => {
    const mount = { Type: type, Destination: target, RW: !read_only };
    const bind = binds.find((each) => each.target === target);
    if (bind) return { ...mount, Source: posix.resolve(MANAGED, bind.hostPath) };
    return { ...mount, Source: "", Name: source ? model.volumes?.[source]?.name : ANONYMOUS };
  });
  const joined = joinedService(declared.network_mode);
  return {
    Id: `id-${name}`,
    Name: `/${name}`,
    Image: "",
    RestartCount: 0,
    HostsPath: "",
    ResolvConfPath: "",
    Config: {
      Labels: {
        "com.docker.compose.project": model.name,
        "com.docker.compose.service": service,
        ...labels,
      },
    },
    HostConfig: {
      NetworkMode: joined ? `container:id-${model.name}-${joined}-1` : "bridge",
      NanoCpus: 0,
      PortBindings: Object.fromEntries(ports),
      ExtraHosts: null,
    },
    State: {
      Status: "running",
      Running: true,
      Paused: false,
      Restarting: false,
      Pid: 1,
      StartedAt: "",
      FinishedAt: "",
      ExitCode: 0,
      OOMKilled: false,
    },
    Mounts,
    NetworkSettings: { SandboxKey: "", Ports: null, Networks: Object.fromEntries(networks) },
  };
}
