import { existsSync, statSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";
import { deviceProblem } from "../container/devices.ts";
import { healthcheckProblem } from "../container/healthProbes.ts";
import { firstDuplicate } from "../lib/util/lists.ts";
import { poolProblem } from "../network/pools.ts";
import type { ComposeModel, Network, Service } from "./model.ts";
import {
  extraHostsOf,
  isHealthcheckOff,
  isJob,
  joinedService,
  MIB,
  NAMESPACE_KEYS,
  replicasOf,
  restartPolicyOf,
  runningServices,
  sizesOf,
} from "./services.ts";
import { composeSubnetsOf } from "./subnets.ts";

// Finds values of supported Compose keys that dockernet cannot apply the way Compose does. Each
// problem message begins with the path of the key.

export function unsupportedValues(model: ComposeModel): string[] {
  const ofServices = runningServices(model).flatMap(([name, service]) =>
    RULES.flatMap((rule) => rule(service, name, model)).map(
      (problem) => `services.${name}.${problem}`,
    ),
  );
  const ofNetworks = Object.entries(model.networks ?? {}).flatMap(([key, network]) =>
    networkProblems(network).map((problem) => `networks.${key}.${problem}`),
  );
  return [...ofServices, ...ofNetworks];
}

type Rule = (service: Service, name: string, model: ComposeModel) => string[];

const imageProblems: Rule = ({ build, platform, pull_policy = "missing" }) => {
  const problems: string[] = [];
  if (platform !== undefined && !/^linux(\/|$)/.test(platform)) {
    problems.push(
      `platform: ${platform} is not supported. ` +
        "Run this service with Compose, or use an image for Linux",
    );
  }
  const pullPolicies = ["missing", "if_not_present"];
  if (build) pullPolicies.push("build");
  if (!pullPolicies.includes(pull_policy)) {
    problems.push(
      `pull_policy: ${pull_policy} is not supported. ` +
        "Remove the key, and change the tag or digest to update",
    );
  }
  if (build && !isAbsolute(build.context)) {
    problems.push(
      "build.context: a URL is not supported. " +
        "Clone the repository, and use its folder as the context",
    );
  } else if (build && !statSync(build.context, { throwIfNoEntry: false })?.isDirectory()) {
    problems.push(`build.context: there is no folder ${build.context}`);
  } else if (build && !existsSync(resolve(build.context, build.dockerfile ?? "Dockerfile"))) {
    problems.push(
      `build.dockerfile: there is no ${build.dockerfile ?? "Dockerfile"} in ${build.context}`,
    );
  }
  return problems;
};

const processProblems: Rule = ({ entrypoint, command, security_opt = [] }) => {
  const problems: string[] = [];
  if (entrypoint?.length === 0 && !command?.length) {
    problems.push(
      "entrypoint: an empty entrypoint needs a command. " +
        "Repeat the image's command with the key command",
    );
  }
  if (security_opt.some((option) => /^seccomp[=:](?!unconfined$|builtin$)/.test(option))) {
    problems.push(
      "security_opt: a file with a seccomp profile is not supported. " +
        "Set seccomp-profile in daemon.json",
    );
  }
  return problems;
};

const lifecycleProblems: Rule = (service, name, model) => {
  const { healthcheck, deploy } = service;
  const { policy, retries } = restartPolicyOf(service);
  const problems: string[] = [];
  if (!["no", "always", "on-failure", "unless-stopped"].includes(policy)) {
    problems.push(`restart: expected no, always, on-failure or unless-stopped, got ${policy}`);
  }
  if (retries !== undefined && policy !== "on-failure") {
    problems.push("restart: only on-failure takes a number of attempts. Remove the number");
  }
  if (deploy?.mode !== undefined && deploy.mode !== "replicated") {
    problems.push(
      `deploy.mode: ${deploy.mode} is not supported. Remove the key, which only a swarm reads`,
    );
  }
  const hasCheck = healthcheck !== undefined && !isHealthcheckOff(service);
  if (isJob(model, name) && policy !== "no") {
    problems.push(
      "restart: another service waits for this service to complete, so it runs once. " +
        'Set restart: "no"',
    );
  }
  if (isJob(model, name) && hasCheck) {
    problems.push(
      "healthcheck: another service waits for this service to complete. Remove the health check",
    );
  }
  if (hasCheck && !healthcheck.test?.length) {
    problems.push("healthcheck.test: missing. To change the timings, also repeat the image's test");
  } else if (hasCheck) {
    const { test: tests = [], interval, timeout, start_period: startPeriod } = healthcheck;
    const problem = healthcheckProblem({ tests, interval, timeout, startPeriod });
    if (problem !== undefined) problems.push(problem);
  }
  return problems;
};

const portProblems: Rule = (service) =>
  (service.ports ?? []).flatMap(({ published = 0, target, protocol = "tcp" }) => {
    if (!["tcp", "udp"].includes(protocol)) return `ports: expected tcp or udp, got ${protocol}`;
    if (!/^\d*$/.test(`${published}`)) {
      return (
        `ports: a range of host ports (${published}) for the port ${target} is not ` +
        "supported. Specify a single host port, or omit the host port"
      );
    }
    if (Number(published) > 0 && replicasOf(service) > 1) {
      return (
        `ports: several replicas cannot share the host port ${published}. ` +
        `Write only the container's port, "${target}"`
      );
    }
    return [];
  });

const nameProblems: Rule = (service) => {
  const problems: string[] = [];
  for (const link of service.links ?? []) {
    const [target, alias = target] = link.split(":");
    if (alias !== target)
      problems.push(
        `links: an alias is not supported. Add ${alias} to the aliases of ${target}'s network`,
      );
  }
  const twice = firstDuplicate(extraHostsOf(service).map(([name]) => name));
  if (twice !== undefined)
    problems.push(
      `extra_hosts: several addresses for ${twice} are not supported. Keep one address`,
    );
  return problems;
};

const namespaceProblems: Rule = (service, _, model) =>
  NAMESPACE_KEYS.flatMap((key) => {
    const joined = joinedService(service[key]);
    if (joined === undefined) return [];
    const other = model.services[joined];
    if (other !== undefined && replicasOf(other) > 0) return [];
    return `${key}: the service ${joined} has no container. Give that service a replica`;
  });

const sizeProblems: Rule = (service) =>
  Object.entries(sizesOf(service))
    .filter(([, bytes]) => bytes % MIB !== 0)
    .map(
      ([key, bytes]) =>
        `${key}: expected whole MiB, got ${bytes} bytes. Write ${Math.ceil(bytes / MIB)}m`,
    );

const mountProblems: Rule = ({ volumes = [] }) =>
  volumes.flatMap(({ type, source = "", target }) => {
    if (!["bind", "volume", "tmpfs"].includes(type))
      return `volumes: the type ${type} is not supported. Use a volume`;
    if (!target.startsWith("/"))
      return `volumes: expected an absolute path in the container, got ${target}`;
    if (`${source}${target}`.includes(":"))
      return `volumes: a colon in the mount of ${target} is not supported`;
    if (/\p{Cc}/u.test(source))
      return `volumes: the source of ${target} has a control character. Rename the source`;
    return [];
  });

const deviceProblems: Rule = ({ devices = [] }) =>
  devices.flatMap(({ source }) => deviceProblem(source) ?? []);

const RULES: readonly Rule[] = [
  imageProblems,
  processProblems,
  lifecycleProblems,
  portProblems,
  nameProblems,
  namespaceProblems,
  sizeProblems,
  mountProblems,
  deviceProblems,
];

function networkProblems(network: Network): string[] {
  const { driver = "bridge", external, enable_ipv6, ipam } = network;
  if (external) return [];
  if (driver !== "bridge") {
    return [
      `driver: ${driver} is not supported. ` +
        "Remove the key, or create the network first and mark it external: true",
    ];
  }
  if ((ipam?.driver ?? "default") !== "default")
    return ["ipam.driver: only default is supported. Remove the key"];
  const blocks = composeSubnetsOf(network);
  const pools = ipam?.config ?? [];
  const usedPools = [blocks.subnet, blocks.ipv6].filter((subnet) => subnet !== undefined).length;
  const hasIpv6Options = pools.some(
    ({ subnet, gateway, ip_range }) => subnet?.includes(":") && (gateway || ip_range),
  );
  if (pools.length > usedPools || hasIpv6Options) {
    return [
      "ipam.config: expected one IPv4 subnet, " +
        "and at most one IPv6 subnet without gateway and ip_range",
    ];
  }
  if (Boolean(enable_ipv6) !== (blocks.ipv6 !== undefined)) {
    return [
      "enable_ipv6: IPv6 needs enable_ipv6: true, " +
        "and both an IPv4 and an IPv6 subnet in ipam.config",
    ];
  }
  try {
    const problem = poolProblem(blocks);
    return problem === undefined ? [] : [`ipam.config: ${problem}`];
  } catch (error) {
    return [`ipam.config: ${(error as Error).message}`];
  }
}
