import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { unprotected, volumesAtStake } from "../container/adoption.ts";
import { childOptions } from "../lib/pulumi/childOptions.ts";
import { engineOf } from "../lib/pulumi/engine.ts";
import { recordedUnderAlias } from "../lib/pulumi/plainAliases.ts";
import { type RecordedResource, recordedChild } from "../lib/pulumi/recorded.ts";
import { declaredLater, possibleUrns, valueIfKnown } from "../lib/pulumi/sdk.ts";
import { refuseInPreviewIfReplaced, veto } from "../lib/pulumi/veto.ts";
import { type NetworkSettings, spelledOutDefaults } from "./defaults.ts";

export const NETWORK_TYPE = "docker:index/network:Network";

/**
 * The components set no IPAM options, but Podman reports its own. The provider would replace the
 * network to remove them.
 */
const NEVER_COMPARED = ["ipamOptions"];

/**
 * The network of a component, whose options are `opts`. Two networks cannot have the same subnet or
 * name, so a replacement deletes the old network first.
 */
export function declareNetwork(
  component: pulumi.ComponentResource,
  name: string,
  args: docker.NetworkArgs,
  opts: pulumi.ComponentResourceOptions | undefined,
  ignoreChanges: readonly string[] = [],
): pulumi.Output<docker.Network> {
  const network = declaredLater(component, async () => {
    const own = await recordedChild<NetworkSettings>(await possibleUrns(component), NETWORK_TYPE);
    const plain = own
      ? undefined
      : await recordedUnderAlias<NetworkSettings>(NETWORK_TYPE, opts?.aliases, {
          name,
          parent: opts?.parent,
        });
    const problem = own && (await replacementProblem(component));
    const options = childOptions<pulumi.CustomResourceOptions>(opts, {
      parent: component,
      // Without a preview, the replacement of a plain network fails on its name, before anything is
      // deleted.
      deleteBeforeReplace: !plain,
      ignoreChanges: [
        ...ignoreChanges,
        ...NEVER_COMPARED,
        ...(await ignoredForImport(own ?? plain, args)),
      ],
      aliases: plain && [plain.urn],
    });
    const declared = new docker.Network(name, args, {
      ...options,
      ...veto(`${own?.urn}`, problem),
    });
    if (plain) await refuseInPreviewIfReplaced(declared, mismatch(plain));
    return declared;
  });
  return pulumi.output(network);
}

/** The inputs to ignore because they only spell out the engine's defaults. */
async function ignoredForImport(
  recorded: NetworkSettings | undefined,
  { ipamConfigs, options, labels }: docker.NetworkArgs,
): Promise<string[]> {
  // The option `import` brings in a network that the state does not have yet. A wrong gateway then
  // shows in the next preview.
  if (!recorded) return ["ipamConfigs[*].gateway"];
  const wanted = await valueIfKnown({ ipamConfigs, options, labels });
  return wanted ? spelledOutDefaults(recorded, wanted) : [];
}

/** The replacement of a plain network would delete its plain containers, with their volumes. */
const mismatch = ({ name }: RecordedResource<{ name: string }>): string =>
  `the arguments differ from the existing network ${name}, so this update would replace the network. Take it over with the settings ` +
  "that docker network inspect shows, and change them in a later up (docs/guides/existing-containers.md)";

/**
 * A network's replacement would remove its containers before any step of theirs has recorded their
 * volumes.
 */
async function replacementProblem(component: pulumi.Resource): Promise<string | undefined> {
  const containers = await unprotected();
  const engine = containers.length > 0 && (await engineOf(component));
  return engine ? volumesAtStake(engine, containers) : undefined;
}
