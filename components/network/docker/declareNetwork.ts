import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { unprotectedContainers, volumeLossProblem } from "../../container/compat/index.ts";
import { type Engine, engineOf } from "../../host/engine/engine.ts";
import { refuseOtherEngine } from "../../host/engine/otherEngines.ts";
import { replacedWithVm } from "../../host/engine/vmTrigger.ts";
import { childOptions } from "../../internal/pulumi/childOptions.ts";
import { construct } from "../../internal/pulumi/construct.ts";
import { declareChildrenAsync, possibleUrns, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { refuseInPreviewIfReplaced, veto } from "../../internal/pulumi/veto.ts";
import { recordedUnderAlias } from "../../internal/state/aliases.ts";
import { type RecordedOutputs, recordedChild } from "../../internal/state/fromSdk.ts";
import { manualPage } from "../../internal/util/manualPage.ts";
import { type NetworkSettings, spelledOutDefaults } from "./defaults.ts";

export const NETWORK_TYPE = "docker:index/network:Network";

/**
 * Network inputs whose changes Pulumi always ignores. The components set no IPAM options, but
 * Podman reports some, and the Docker provider would replace the network to remove those options.
 */
const NEVER_COMPARED = ["ipamOptions"];

/**
 * Declares the Docker network of a component. `opts` are the component's resource options. Two
 * networks cannot share a subnet or a name, so a replacement deletes the old network first.
 */
export function declareNetwork(
  component: pulumi.ComponentResource,
  name: string,
  args: docker.NetworkArgs,
  opts: pulumi.ComponentResourceOptions | undefined,
  ignoreChanges: readonly string[] = [],
): pulumi.Output<docker.Network> {
  const network = declareChildrenAsync(component, async () => {
    const own = await recordedChild<NetworkSettings>(await possibleUrns(component), NETWORK_TYPE);
    const plain = own
      ? undefined
      : await recordedUnderAlias<NetworkSettings>(NETWORK_TYPE, opts?.aliases, {
          name,
          parent: opts?.parent,
        });
    if (own) await checkEngine(component, own);
    const problem = own && (await replacementProblem(component));
    // If the subnets are ignored, only the label with their fingerprint can show a change.
    const defaults = ignoreChanges.includes("ipamConfigs")
      ? []
      : await ignoredForImport(own ?? plain, args);
    const options = childOptions<pulumi.CustomResourceOptions>(opts, {
      parent: component,
      // A "plain" network is an existing docker.Network that the component adopts through an alias.
      // Never delete a plain network before creating its replacement: if the preview is skipped,
      // the replacement then fails on the duplicate name before anything is deleted.
      deleteBeforeReplace: !plain,
      ignoreChanges: [...ignoreChanges, ...NEVER_COMPARED, ...defaults],
      aliases: plain && [plain.urn],
    });
    const declared = construct(docker.Network, name, args, {
      ...replacedWithVm(component, options),
      ...veto(`${name} can be replaced`, problem),
    });
    if (plain) await refuseInPreviewIfReplaced(declared, mismatch(plain));
    return declared;
  });
  return pulumi.output(network);
}

async function checkEngine(
  component: pulumi.Resource,
  { id, name }: RecordedOutputs<{ id: string; name: string }>,
): Promise<void> {
  const isOn = async (engine: Engine) => (await engine.networks()).some(({ ID }) => ID === id);
  const engine = await engineOf(component);
  await refuseOtherEngine({ component, engine, what: `the network ${name}`, isOn });
}

/**
 * Returns the network inputs that Pulumi should ignore because they differ from an existing network
 * only by stating the engine's defaults explicitly.
 */
async function ignoredForImport(
  recorded: NetworkSettings | undefined,
  { ipamConfigs, options, labels }: docker.NetworkArgs,
): Promise<string[]> {
  // A network that is not in the Pulumi state yet may be coming in through the resource option
  // `import`, so ignore the gateway for now. If the gateway is wrong, the next preview shows that.
  if (!recorded) return ["ipamConfigs[*].gateway"];
  const wanted = await valueIfKnown({ ipamConfigs, options, labels });
  return wanted ? spelledOutDefaults(recorded, wanted) : [];
}

/**
 * Returns the error for an update in which a component adopts an existing docker.Network, but would
 * have to replace it. The replacement would delete the network's existing containers, along with
 * their volumes.
 */
const mismatch = ({ name }: RecordedOutputs<{ name: string }>): string =>
  `the arguments differ from the existing network ${name}, so this update ` +
  "would replace the network. Take it over with the settings that " +
  "docker network inspect shows, and change them in a later up " +
  `(${manualPage("docs/guides/existing-containers.md")})`;

/**
 * Returns an error message if replacing the network could lose data, and undefined otherwise. The
 * replacement would remove the network's containers, whose anonymous volumes may not be recorded in
 * the Pulumi state yet.
 */
async function replacementProblem(component: pulumi.Resource): Promise<string | undefined> {
  const containers = await unprotectedContainers();
  const engine = containers.length > 0 && (await engineOf(component));
  return engine ? volumeLossProblem(engine, containers) : undefined;
}
