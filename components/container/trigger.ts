import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { isPlain } from "../lib/checked.ts";
import { needsKill } from "../lib/containerParts.ts";
import { quote } from "../lib/quote.ts";
import type { ContainerArgs } from "./args.ts";
import { covers } from "./covers.ts";

// The provider's comparison of some inputs would replace an up-to-date container, or miss a change. Pulumi ignores their
// changes, and a replacement trigger has their values.

type Inputs = docker.ContainerArgs;
type Values = Partial<pulumi.Unwrap<Inputs>>;

/** The provider rounds some numbers of processors to tenths. */
const CPU_ROUNDING = 0.051;

/** Further inputs in the trigger, which has them only if the program uses them. */
function furtherInputs(args: ContainerArgs): (keyof Inputs)[] {
  const { capabilities = [] } = args;
  const used = {
    // Earlier releases added a label for these arguments, and its removal would replace the container.
    labels: args.ports ?? args.logging ?? args.extraHosts,
    // The provider reads IPv6 addresses back cut off.
    hosts: args.extraHosts,
    // The engine adds its own settings to these two.
    logOpts: args.logging,
    ulimits: args.ulimits,
    // The provider does not notice the removal of these two.
    stopSignal: args.stopSignal,
    securityOpts: args.securityOpts,
    // Earlier releases did not add KILL.
    capabilities: !args.builtIn && (!isPlain(capabilities) || needsKill(capabilities as string[])),
  };
  return (Object.keys(used) as (keyof typeof used)[]).filter((key) => used[key]);
}

/** Inputs whose changes Pulumi ignores. */
export const ignoredInputs = (args: ContainerArgs): string[] => [
  // The first release has `default` for `bridge`, and the engine resolves the name in `container:NAME`.
  "networkMode",
  // A refresh removes the ports of a stopped container.
  ...(args.publish || args.ports ? ["ports"] : []),
  // It is read back in other digits: "1.0" for 1, "0.1" for 0.05.
  ...(args.cpus === undefined ? [] : ["cpus"]),
  // The engine fills it in from the image's, and earlier releases have other probes.
  "healthcheck",
  ...furtherInputs(args),
  // These are for new containers only, and not in the trigger.
  ...["mounts", "stopTimeout", "wait", "waitTimeout"],
];

const pick = (from: Inputs | docker.Container, keys: readonly (keyof Inputs)[]): pulumi.Output<Values> =>
  pulumi.output(Object.fromEntries(keys.map((key) => [key, from[key]])));

const ALWAYS = ["ports", "cpus", "networkMode"] as const;

const portTexts = ({ ports = [] }: Values): string[] =>
  ports.map(({ ip, external = 0, internal, protocol }) => `${ip}:${external}:${internal}/${protocol}`);

/** The option `replacementTrigger` of a container, including the one that the program gives. */
export const replacementTrigger = (args: ContainerArgs, inputs: Inputs, given: unknown): pulumi.Output<unknown> =>
  pulumi
    .all([pick(inputs, [...ALWAYS, ...furtherInputs(args)]), args.healthcheck, given])
    .apply(([values, healthcheck, own]) => ({
      ...values,
      ports: portTexts(values).join(" "),
      cpus: values.cpus ?? "",
      ...(healthcheck !== undefined && { healthcheck }),
      ...(args.imageHealthcheck && { imageHealthcheck: true }),
      ...(own !== undefined && { given: own }),
    }));

/** Warns if a container is not as these inputs say. Pulumi takes the first trigger of an older state for no change, whatever its value. */
export function warnIfOutdated(container: docker.Container, args: ContainerArgs, inputs: Inputs): void {
  const keys = [...ALWAYS, ...furtherInputs(args)];
  const both = [pick(container, [...keys, "healthcheck"]), pick(inputs, keys)] as const;
  pulumi.all([container.urn, ...both, args.healthcheck]).apply(([urn, found, wanted, healthcheck]) => {
    const lacking = difference(found, wanted) ?? (hasCheck(found, healthcheck) ? undefined : "its health check");
    if (lacking)
      pulumi.log.warn(`the container lacks ${lacking}; recreate it: pulumi up --replace ${quote(urn)}`, container);
  });
}

function difference(found: Values, wanted: Values): string | undefined {
  const { ports = [], cpus, networkMode = "", hosts, capabilities, ...others } = wanted;
  const port = ports.find((each) => !covers(found.ports, [each]));
  if (port && found.ports?.length) return `the port ${portTexts({ ports: [port] })}`;
  if (cpus && Math.abs(Number(found.cpus ?? 0) - Number(cpus)) > CPU_ROUNDING) return `the limit of ${cpus} processors`;
  const mode = found.networkMode === "default" || !found.networkMode ? "bridge" : found.networkMode;
  if (mode.split(":")[0] !== networkMode.split(":")[0]) return `the network mode ${networkMode}`;
  if (others.securityOpts?.length === 0 && found.securityOpts?.includes("no-new-privileges")) return "its securityOpts";
  const missing = capabilities?.adds?.filter((name) => !found.capabilities?.adds?.includes(name));
  if (missing?.join() === "CAP_KILL") return "the capability KILL, without which a stop may kill its process at once";
  const compared = { ...others, capabilities, hosts: hosts?.filter(({ ip }) => !ip.includes(":")) };
  const [key] = Object.entries(compared).find(([name, value]) => !covers(found[name as keyof Values], value)) ?? [];
  return key && `some of its ${key}`;
}

function hasCheck({ healthcheck }: Values, wanted: pulumi.Unwrap<ContainerArgs["healthcheck"]>): boolean {
  const tests = healthcheck?.tests ?? [];
  return typeof wanted === "string" ? tests.join().includes(quote(wanted)) : covers(tests, wanted?.tests);
}
