import { existsSync, statSync } from "node:fs";
import { isAbsolute, resolve } from "node:path";
import { deviceProblem } from "../../container/args/devices.ts";
import { healthcheckProblem } from "../../container/args/healthProbes.ts";
import { securityOptionsOf } from "../declare/providerInputs.ts";
import {
  cpuQuotaOf,
  cpusOf,
  isHealthcheckOff,
  isJob,
  joinedService,
  NAMESPACE_KEYS,
  propagationOf,
  replicasOf,
  restartPolicyOf,
  runningServices,
  sizesOf,
  volumeLendersOf,
} from "../model/services.ts";
import type { ComposeModel, Service, ServiceMount } from "../model/types.ts";
import { endpointProblems, linkProblems, networkProblems } from "./networkValues.ts";

// Finds values of supported Compose keys that dockernet cannot apply the way Compose does. Each
// problem message begins with the path of the key.

export function unsupportedValues(model: ComposeModel, folder: string): string[] {
  const ofServices = runningServices(model).flatMap(([name, service]) =>
    RULES.flatMap((rule) => rule(service, name, model, folder)).map(
      (problem) => `services.${name}.${problem}`,
    ),
  );
  const ofNetworks = Object.entries(model.networks ?? {}).flatMap(([key, network]) =>
    networkProblems(network).map((problem) => `networks.${key}.${problem}`),
  );
  return [...ofServices, ...ofNetworks];
}

type Rule = (service: Service, name: string, model: ComposeModel, folder: string) => string[];

const imageProblems: Rule = ({ build, platform }, _, model, folder) => {
  const problems: string[] = [];
  if (platform !== undefined && !/^linux(\/|$)/.test(platform)) {
    problems.push(
      `platform: ${platform} is not supported. ` +
        "Run this service with Compose, or use an image for Linux",
    );
  }
  for (const { source } of build?.secrets ?? []) {
    const { file, environment } = model.secrets?.[source] ?? {};
    if (file !== undefined && !existsSync(file))
      problems.push(`build.secrets.${source}: there is no file ${file}`);
    if (environment !== undefined && process.env[environment] === undefined)
      problems.push(
        `build.secrets.${source}: the builder reads neither variables nor .env. Export ${environment} in your shell`,
      );
  }
  if (build && !isAbsolute(build.context) && /[:@]|^github\.com\//.test(build.context)) {
    problems.push(
      "build.context: a URL is not supported. " +
        "Clone the repository, and use its folder as the context",
    );
  } else if (
    build &&
    !statSync(resolve(folder, build.context), { throwIfNoEntry: false })?.isDirectory()
  ) {
    problems.push(`build.context: there is no folder ${build.context}`);
  } else if (
    build &&
    !build.dockerfile_inline &&
    !existsSync(resolve(build.context, build.dockerfile ?? "Dockerfile"))
  ) {
    problems.push(
      `build.dockerfile: there is no ${build.dockerfile ?? "Dockerfile"} in ${build.context}`,
    );
  }
  return problems;
};

const processProblems: Rule = (service, _name, _model, folder) => {
  const { entrypoint, command } = service;
  const problems: string[] = [];
  if (entrypoint?.length === 0 && !command?.length) {
    problems.push(
      "entrypoint: an empty entrypoint needs a command. " +
        "Repeat the image's command with the key command",
    );
  }
  try {
    securityOptionsOf(service, folder);
  } catch (error) {
    problems.push(`security_opt: ${(error as Error).message}`);
  }
  return problems;
};

const lifecycleProblems: Rule = (service, name, model) => {
  const { healthcheck } = service;
  const { policy, retries } = restartPolicyOf(service);
  const problems: string[] = [];
  if (!["no", "always", "on-failure", "unless-stopped"].includes(policy)) {
    problems.push(`restart: expected no, always, on-failure or unless-stopped, got ${policy}`);
  }
  if (retries !== undefined && policy !== "on-failure") {
    problems.push("restart: only on-failure takes a number of attempts. Remove the number");
  }
  if (isJob(model, name) && ["always", "unless-stopped"].includes(policy)) {
    problems.push(
      `restart: another service waits for this service to complete, which ${policy} prevents. ` +
        'Set restart: "no" or on-failure',
    );
  }
  if (healthcheck?.test?.length && !isHealthcheckOff(service)) {
    const { test: tests, interval, timeout, start_period: startPeriod } = healthcheck;
    const problem = healthcheckProblem({ tests, interval, timeout, startPeriod });
    if (problem !== undefined) problems.push(problem);
  }
  return problems;
};

const releaseProblems: Rule = ({ deploy }) =>
  deploy?.update_config?.order === "start-first"
    ? [
        "deploy.update_config.order: start-first is not supported. Remove the key, and give the " +
          "service two replicas, which are replaced in turn. Or declare a SwarmService",
      ]
    : [];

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

const namespaceProblems: Rule = (service, _, model) =>
  NAMESPACE_KEYS.flatMap((key) => {
    const joined = joinedService(service[key]);
    if (joined === undefined) return [];
    const other = model.services[joined];
    if (other !== undefined && replicasOf(other) > 0) return [];
    return `${key}: the service ${joined} has no container. Give that service a replica`;
  });

/** The engine would refuse these limits only after the old container is gone. */
const limitProblems: Rule = (service) => {
  const { memory, memorySwap = -1 } = sizesOf(service);
  const { cpu_period } = service;
  const cpu_quota = cpuQuotaOf(service);
  const problems: string[] = [];
  if (memorySwap > 0 && (memory === undefined || memory > memorySwap))
    problems.push(
      "memswap_limit: this limit includes the memory. Set a mem_limit that is not larger",
    );
  if (cpusOf(service) && (cpu_period || cpu_quota))
    problems.push("cpus: cannot be combined with cpu_period or cpu_quota. Remove either");
  if (cpu_period && (cpu_period < 1000 || cpu_period > 1_000_000))
    problems.push(`cpu_period: expected 1000 to 1000000 microseconds, got ${cpu_period}`);
  if (cpu_quota && cpu_quota < 1000)
    problems.push(`cpu_quota: expected at least 1000 microseconds, got ${cpu_quota}`);
  return problems;
};

const isAnonymous = ({ type, source }: ServiceMount): boolean => type === "volume" && !source;

const mountOptionProblems: Rule = ({ volumes = [] }) =>
  volumes.flatMap((mount) => {
    const { target, bind, volume = {} } = mount;
    if (isAnonymous(mount) && (volume.nocopy || volume.subpath || volume.labels))
      return `volumes: the anonymous volume at ${target} takes no options. Name the volume`;
    if (bind?.selinux && (propagationOf(mount) || volume.nocopy || volume.subpath)) {
      return (
        `volumes: ${bind.selinux} cannot be combined with the other options of ${target}. ` +
        `Remove ${bind.selinux}, and label the source on the host: chcon -Rt container_file_t PATH`
      );
    }
    return [];
  });

export const unsharedVolumeProblem = (lender: string, target: string): string =>
  `volumes_from: ${lender} has an anonymous volume at ${target}, which cannot be shared. ` +
  `Mount a named volume there in services.${lender}.volumes`;

const lenderProblems: Rule = (service, _, model) =>
  volumeLendersOf(service).flatMap(({ lender }) => {
    const other = model.services[lender];
    if (!other)
      return `volumes_from: ${lender} is no service of this project. Mount its volumes as external volumes`;
    const anonymous = (other.volumes ?? []).filter(isAnonymous);
    return anonymous.map(({ target }) => unsharedVolumeProblem(lender, target));
  });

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
  releaseProblems,
  portProblems,
  linkProblems,
  endpointProblems,
  namespaceProblems,
  limitProblems,
  mountProblems,
  mountOptionProblems,
  lenderProblems,
  deviceProblems,
];
