import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";

// Some inputs come back from the provider changed, and comparing them would replace a container that is as it should be. A refresh
// removes the ports of a stopped container; `cpus` is read back in other digits ("1.0" for 1, "0.1" for 0.05); and containers of the
// first release have the network mode `default` for `bridge`. So Pulumi ignores their changes, and a replacement trigger has their values.

type Inputs = Pick<docker.ContainerArgs, "ports" | "cpus" | "networkMode">;
type Values = Partial<pulumi.Unwrap<Inputs>>;

/** The provider rounds some numbers of processors to tenths. */
const CPU_ROUNDING = 0.051;

const valuesOf = ({ ports, cpus, networkMode }: Inputs): pulumi.Output<Values> =>
  pulumi.output({ ports, cpus, networkMode });

const portTexts = ({ ports = [] }: Values): string[] =>
  ports.map(({ ip, external, internal, protocol }) => `${ip}:${external}:${internal}/${protocol}`);

/** The option `replacementTrigger` of a container, including the one that the program gives. */
export const replacementTrigger = (inputs: Inputs, given: unknown): pulumi.Output<unknown> =>
  pulumi.all([valuesOf(inputs), given]).apply(([values, own]) => ({
    ports: portTexts(values).join(" "),
    cpus: values.cpus ?? "",
    networkMode: values.networkMode,
    ...(own !== undefined && { given: own }),
  }));

/** Warns if a container is not as these inputs say. Pulumi takes the first trigger of an older state for no change, whatever its value. */
export function warnIfOutdated(container: docker.Container, inputs: Inputs): void {
  pulumi.all([container.urn, valuesOf(container), valuesOf(inputs)]).apply(([urn, found, wanted]) => {
    const lacking = difference(found, wanted);
    if (lacking)
      pulumi.log.warn(`the container lacks ${lacking}; recreate it: pulumi up --replace '${urn}'`, container);
  });
}

function difference(found: Values, wanted: Values): string | undefined {
  const published = new Set(portTexts(found));
  const port = portTexts(wanted).find((each) => !published.has(each));
  if (port && published.size > 0) return `the port ${port}`;
  if (wanted.cpus && Math.abs(Number(found.cpus ?? 0) - Number(wanted.cpus)) > CPU_ROUNDING) {
    return `the limit of ${wanted.cpus} processors`;
  }
  const mode = found.networkMode === "default" || !found.networkMode ? "bridge" : found.networkMode;
  return mode === wanted.networkMode ? undefined : `the network mode ${wanted.networkMode}`;
}
