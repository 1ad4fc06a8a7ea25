import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { engineOf } from "../../host/engine/engine.ts";
import { commandOptions, ensureCommandProvider } from "../../internal/pulumi/commandProvider.ts";
import { construct } from "../../internal/pulumi/construct.ts";
import { knownLater, secretIf, wordsKnownLater } from "../../internal/pulumi/gated.ts";
import { IDLE, runCountOf } from "../../internal/pulumi/onDemand.ts";
import { possibleUrns, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { lastRunOfChild } from "../../internal/state/fromSdk.ts";

/** A step of a `ServiceImage` that runs a Node.js program before the provider gets the image. */
export interface ClientStep {
  /** Leaves the step as the Pulumi state has it, if the step has ever run. */
  skip(): void;
  /**
   * Runs the program, with `order` and the engine's shell as its standard input. A preview only lists
   * the step, and must know the `secrets`, which the program gets as environment variables.
   */
  run(
    order: object,
    secrets?: Readonly<Record<string, string>>,
  ): Promise<{ readonly stdout?: string; readonly stderr?: string }>;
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
    return construct(local.Command, `${name}-${suffix}`, args, {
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
    async run(order, secrets) {
      const shell = (await engineOf(component))?.shell;
      const inputs = {
        create: `${suffix} ${runCountOf(last) + 1}`,
        logging: "none" as const,
        ...(secrets && { environment: pulumi.secret(secrets) }),
      };
      const interpreter = [process.execPath, client];
      if (pulumi.runtime.isDryRun()) {
        const stdin = knownLater<string>(shell?.isSecret);
        declare({ ...inputs, interpreter: wordsKnownLater(interpreter), stdin });
        return {};
      }
      const stdin = secretIf(shell?.isSecret, JSON.stringify({ ...order, shell }));
      const { stdout, stderr } = declare({ ...inputs, interpreter, stdin });
      return (await valueIfKnown({ stdout, stderr })) ?? {};
    },
  };
}
