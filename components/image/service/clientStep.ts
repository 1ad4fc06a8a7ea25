import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { commandOptions, ensureCommandProvider } from "../../internal/pulumi/commandProvider.ts";
import { knownLater } from "../../internal/pulumi/gated.ts";
import { IDLE, runCountOf } from "../../internal/pulumi/onDemand.ts";
import { possibleUrns, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { lastRunOfChild } from "../../internal/state/fromSdk.ts";

/** A step of a `ServiceImage` that runs a Node.js program before the provider gets the image. */
export interface ClientStep {
  /** Leaves the step as the Pulumi state has it, if the step has ever run. */
  skip(): void;
  /** Runs the program, with `order` as its standard input. A preview only lists the step. */
  run(order?: object): Promise<{ readonly stdout?: string; readonly stderr?: string }>;
}

export async function clientStep(
  component: pulumi.Resource,
  name: string,
  { suffix, client }: { readonly suffix: string; readonly client: string },
  dependsOn: pulumi.ResourceOptions["dependsOn"],
): Promise<ClientStep> {
  const urns = await possibleUrns(component);
  const last = await lastRunOfChild(urns, `-${suffix}`);
  const declare = (args: local.CommandArgs, more?: pulumi.CustomResourceOptions) => {
    ensureCommandProvider(component, name);
    return new local.Command(`${name}-${suffix}`, args, {
      ...commandOptions(component),
      ...more,
      parent: component,
      dependsOn,
      additionalSecretOutputs: ["stdout"],
    });
  };
  return {
    skip() {
      if (last) declare({}, IDLE);
    },
    async run(order) {
      const create = `${suffix} ${runCountOf(last) + 1}`;
      if (pulumi.runtime.isDryRun()) {
        // Another workstation may apply the plan, with other paths.
        declare({ interpreter: knownLater(), create, logging: "none", stdin: knownLater(true) });
        return {};
      }
      const { stdout, stderr } = declare({
        interpreter: [process.execPath, client],
        create,
        logging: "none",
        stdin: pulumi.secret(JSON.stringify(order)),
      });
      return (await valueIfKnown({ stdout, stderr })) ?? {};
    },
  };
}
