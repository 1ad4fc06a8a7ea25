import type * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";

// Two inputs come back from the provider changed, and comparing them would replace a container that is as it should be: a refresh
// removes the ports of a stopped container, and `cpus` is read back in other digits ("1.0" for 1, "0.1" for 0.05). So Pulumi ignores
// their changes, and a replacement trigger has their values.

type Inputs = Pick<docker.ContainerArgs, "ports" | "cpus">;

/** The provider rounds some numbers of processors to tenths. */
const CPU_ROUNDING = 0.051;

const portText = ({ ip, external, internal, protocol }: pulumi.Unwrap<docker.types.input.ContainerPort>): string =>
  `${ip}:${external}:${internal}/${protocol}`;

/** The option `replacementTrigger` of a container, including the one that the program gives. */
export const replacementTrigger = (inputs: Inputs, given: unknown): pulumi.Output<unknown> =>
  pulumi.all([pulumi.output(inputs.ports), inputs.cpus, given]).apply(([ports = [], cpus = "", own]) => ({
    ports: ports.map(portText).join(" "),
    cpus,
    ...(own !== undefined && { given: own }),
  }));

/** Warns if a container is not as these inputs say. Pulumi takes the first trigger of an older state for no change, whatever its value. */
export function warnIfOutdated(container: docker.Container, inputs: Inputs): void {
  const wanted = pulumi.output({ ports: inputs.ports, cpus: inputs.cpus });
  pulumi
    .all([container.urn, container.ports, container.cpus, wanted])
    .apply(([urn, found = [], limit, { ports = [], cpus }]) => {
      const published = new Set(found.map(portText));
      const port = found.length === 0 ? undefined : ports.map(portText).find((each) => !published.has(each));
      const hasLimit = cpus === undefined || Math.abs(Number(limit ?? 0) - Number(cpus)) < CPU_ROUNDING;
      const lacking = [...(port ? [`the port ${port}`] : []), ...(hasLimit ? [] : [`the limit of ${cpus} processors`])];
      if (lacking.length === 0) return;
      pulumi.log.warn(
        `the container lacks ${lacking.join(" and ")}; recreate it: pulumi up --replace '${urn}'`,
        container,
      );
    });
}
