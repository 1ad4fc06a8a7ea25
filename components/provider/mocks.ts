import { createHash } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import { readSource } from "../host/script/source.ts";
import { withVerbs } from "../host/script/verbs.ts";
import { framed } from "../internal/shell/frame.ts";
import { isCommand, type StoredResource } from "../internal/state/resource.ts";
import { textToRerun, valuesOf } from "../internal/state/scriptRun.ts";
import { hostAddress } from "../internal/util/cidr.ts";
import { cached, mapValues } from "../internal/util/objects.ts";
import { run } from "../internal/util/run.ts";

// The entry point `dockernet/mocks`: stand-ins for the Docker and command providers.

type MockedResource = pulumi.runtime.MockResourceArgs;

/**
 * Returns mocks for `pulumi.runtime.setMocks`, under which every component of this package gets
 * well-formed outputs without an engine or a host. `outputsOf` adds or overrides the outputs of a
 * resource, such as the address of a cloud's VM.
 */
export function mocks(
  outputsOf: (resource: MockedResource) => object | undefined = () => undefined,
): pulumi.runtime.Mocks {
  return {
    async newResource(resource) {
      const state = { ...resource.inputs, ...(await madeUp(resource)), ...outputsOf(resource) };
      return { id: resource.id || `${resource.name}-id`, state };
    },
    call: ({ inputs }) => inputs,
  };
}

const SUBNET = "172.30.0.0/24";

const hexOf = (name: string): string => createHash("sha256").update(name).digest("hex");
const swarmIdOf = (name: string): string => hexOf(name).slice(0, 25);

async function madeUp({ type, name, inputs }: MockedResource): Promise<object | undefined> {
  if (type === "docker:index/remoteImage:RemoteImage") return { imageId: `sha256:${hexOf(name)}` };
  if (type === "docker:index/network:Network" && !inputs.ipamConfigs?.length)
    return { ipamConfigs: [{ subnet: SUBNET, gateway: hostAddress(SUBNET, 1) }] };
  if (type === "docker:index/container:Container") {
    const ipAddress = inputs.networksAdvanced?.[0]?.ipv4Address ?? hostAddress(SUBNET, 2);
    return { networkDatas: [{ ipAddress }], hostname: inputs.hostname ?? name, exitCode: 0 };
  }
  const outputs = mapValues(inputs, pulumi.runtime.unwrapRpcSecret);
  const step = { urn: `urn:pulumi:stack::project::${type}::${name}`, type, outputs };
  return isCommand(step) ? { stdout: await printedBy(step, name) } : undefined;
}

/** The scripts that only compute a value on the workstation. Keys and certificates must be real. */
const COMPUTING = [
  new URL("../etcd/certificates/certificates.sh", import.meta.url),
  new URL("../etcd/scripts/creation.sh", import.meta.url),
  new URL("../etcd/scripts/record.sh", import.meta.url),
  new URL("../host/key/generate.sh", import.meta.url),
];

type Variables = Readonly<Record<string, string | undefined>>;

/** What the other scripts print, as far as a component reads their output. */
const ANSWERS: readonly (readonly [URL, (name: string, variables: Variables) => string])[] = [
  [new URL("../host/docker/engine.sh", import.meta.url), () => "26.1.5"],
  [new URL("../host/guard/guard.sh", import.meta.url), () => "closed"],
  [new URL("../image/copy/keep.sh", import.meta.url), (name) => `sha256:${hexOf(name)}`],
  [new URL("../container/linked/linked.sh", import.meta.url), hexOf],
  [
    new URL("../overlay/engine/engine.sh", import.meta.url),
    (_, { ENDPOINT = "" }) => `etcd://${new URL(ENDPOINT).host}`,
  ],
  [new URL("../overlay/network/network.sh", import.meta.url), hexOf],
  [
    new URL("../swarm/cluster/node.sh", import.meta.url),
    (name) => `cluster ${swarmIdOf(`swarm ${name}`)}\ntoken SWMTKN-1-a-b\nnode ${swarmIdOf(name)}`,
  ],
  [
    new URL("../swarm/cluster/roles.sh", import.meta.url),
    (_, { NODES = "" }) => {
      const nodes = NODES.split("\n");
      const managers = nodes.filter((line) => line.split(" ")[2] === "manager");
      return `${managers.length} managers, ${nodes.length} nodes`;
    },
  ],
  [new URL("../swarm/network/network.sh", import.meta.url), swarmIdOf],
  [new URL("../swarm/service/service.sh", import.meta.url), swarmIdOf],
  [
    new URL("../compose/declare/copies/copies.sh", import.meta.url),
    (name, { PROJECT }) =>
      `${hexOf(name).slice(0, 16)} /var/lib/dockernet/compose/${PROJECT}/files`,
  ],
];

const texts = new Map<URL, string>();

/** A script is known by its whole text, so a program's own script is never run. */
async function printedBy(step: StoredResource, name: string): Promise<string> {
  const text = textToRerun(step);
  const isScript = (file: URL) =>
    text.endsWith(cached(texts, file, () => withVerbs(readSource(file))));
  if (COMPUTING.some(isScript)) return run("sh", ["-s", "--", "up"], { input: text });
  const [, answer] = ANSWERS.find(([file]) => isScript(file)) ?? [];
  const variables = valuesOf(step).map(({ variable, value }) => [variable, value]);
  return framed(answer?.(name, Object.fromEntries(variables)) ?? "");
}
