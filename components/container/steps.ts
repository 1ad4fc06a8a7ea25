import { local } from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { bareScript } from "../host-script/scriptText.ts";
import { commandOptions } from "../lib/pulumi/commandProvider.ts";
import { recordedChild } from "../lib/pulumi/recorded.ts";
import { transformedLast, valueIfKnown } from "../lib/pulumi/sdk.ts";
import type { ContainerContext } from "./context.ts";

// The steps before and after a container's own. Each is named after the component, with a suffix.

export const recordedStep = ({ urns }: Pick<ContainerContext, "urns">, suffix: string) =>
  recordedChild<pulumi.Unwrap<local.CommandArgs>>(urns, "command:local:Command", `-${suffix}`);

/**
 * Declares a step. Transformations may change its options, but not its inputs: programs use them to
 * add inputs to the container.
 */
export function step<Args extends object, Made>(
  { component, name, opts }: ContainerContext,
  suffix: string,
  Kind: new (name: string, args: Args, opts: pulumi.CustomResourceOptions) => Made,
  args: Args,
  own: pulumi.CustomResourceOptions = {},
): Made {
  let props: pulumi.Inputs = {};
  const remember: pulumi.ResourceTransformation = (given) => {
    props = { ...given.props };
    return undefined;
  };
  const provider = (Kind as unknown) === local.Command ? commandOptions(component) : undefined;
  const options = {
    ...provider,
    parent: component,
    deletedWith: opts?.deletedWith,
    transformations: [remember],
    ...own,
  };
  const restore: pulumi.ResourceTransformation = ({ opts }) => ({
    props,
    opts: { ...opts, protect: own.protect ?? opts.protect },
  });
  return transformedLast(component, restore, () => new Kind(`${name}-${suffix}`, args, options));
}

/** For an input that says how to reach the engine. */
const asSecretAsEngine = <T>({ engine }: ContainerContext, value: T): pulumi.Input<T> =>
  engine?.shell.isSecret ? (pulumi.secret(value) as pulumi.Input<T>) : value;

const FUNCTIONS = bareScript(new URL("repair.sh", import.meta.url));

/**
 * Runs commands, if there are any, as a step, and waits for it. Most containers never need one, so
 * it is declared with its first use. It then stays, or the next update would not be unchanged.
 */
export async function repair(
  context: ContainerContext,
  suffix: string,
  commands: readonly string[],
  dependsOn = context.opts?.dependsOn,
): Promise<void> {
  const last = await recordedStep(context, suffix);
  if (commands.length === 0 && !last) return;
  context.isRepaired = true;
  const { interpreter = [], environment = {} } = context.engine?.shell ?? {};
  const inputs = {
    interpreter: asSecretAsEngine(context, [...interpreter]),
    environment: asSecretAsEngine(context, environment),
    // The number makes an update of a repair that has been made before.
    create: `sh -s ${suffix} ${Number(last?.create?.split(" ").at(-1) ?? 0) + 1}`,
    stdin: [FUNCTIONS, ...commands].join("\n"),
    logging: "stderr" as const,
  };
  const made =
    commands.length > 0
      ? step(context, suffix, local.Command, inputs, { dependsOn })
      : step(context, suffix, local.Command, {}, { ignoreChanges: Object.keys(inputs) });
  await valueIfKnown(made.urn);
}
