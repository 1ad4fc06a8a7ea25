import { pathToFileURL } from "node:url";
import * as pulumi from "@pulumi/pulumi";
import { checked } from "../../internal/pulumi/checked.ts";
import { withoutDependencies } from "../../internal/pulumi/gated.ts";
import { stackOwner } from "../../internal/pulumi/ownLabels.ts";
import { refusal, valueIfKnown } from "../../internal/pulumi/sdk.ts";
import { assignments, withoutComments } from "../../internal/shell/scriptText.ts";
import { ManagerRecord, StepIdRecord } from "../../internal/state/records/script.ts";
import type { ScriptRun } from "../../internal/state/scriptRun.ts";
import { mapValues } from "../../internal/util/objects.ts";
import { lastRunOf, resourceNameOf, type Variables } from "../access/lastRun.ts";
import {
  type Holder,
  holderOf,
  vmVariables,
  type Whereabouts,
  whereaboutsOf,
} from "../access/vm.ts";
import { type Host, isGone } from "../machines/host.ts";
import type { HostScriptArgs } from "./args.ts";
import { codeOf } from "./code.ts";
import { maskedTextsVariable, withSecretNames } from "./masking.ts";
import { receiptVariables, shortHash } from "./receipt.ts";
import { isOwnScript, readSource } from "./source.ts";

const LOCAL: Host = { kind: "local" };

/** Everything that is known about a `HostScript` before its command resource is declared. */
export interface Step {
  readonly args: HostScriptArgs;
  readonly host: Host;
  readonly script: URL;
  /** The name that the Pulumi program gave to the `HostScript`. */
  readonly name: string;
  readonly resourceName: string;
  /**
   * The script's variables: those from the Pulumi program, plus built-in variables such as STEP.
   */
  readonly variables: Variables;
  /** The part of `stdin` that follows the variables. */
  readonly code: string;
  /** The complete script text, including variables, that the host's shell reads. */
  readonly stdin: pulumi.Output<string>;
  /**
   * True if the host script is never rerun, because it only generates a value once, or because its
   * host is marked as `gone`.
   */
  readonly isIdle: boolean;
  readonly isProbed: boolean;
  /** True if the script's object has existed before. A run then counts as a repair without drift. */
  readonly hasExisted: Promise<boolean>;
  readonly lastRun: Promise<ScriptRun | undefined>;
  /** Undefined unless the program creates the script's host. */
  readonly holder: Holder | undefined;
  readonly whereabouts: Promise<Whereabouts>;
}

export function describeStep(
  name: string,
  args: HostScriptArgs,
  { parent, retainOnDelete }: pulumi.CustomResourceOptions,
): Step {
  const { host = LOCAL } = args;
  const resourceName = resourceNameOf(name, host);
  const script = typeof args.script === "string" ? pathToFileURL(args.script) : args.script;
  const text = readOrRefuse(name, script, parent);
  const holder = holderOf(host, args.isOutsideEngine);
  const lastRun = lastRunOf(name, host, parent);
  const given: Variables = {
    ...args.variables,
    ...vmVariables(host, holder),
    ...managerVariables(args, host),
    ...builtInVariables(name, script, args.expected),
  };
  // Our own scripts print no secret, and their advice needs the addresses that count as secrets only
  // because they come from a step with a secret.
  const masked = args.masked ?? (isOwnScript(script) ? [] : undefined);
  const variables = {
    ...withSecretNames(checkedVariables(name, given, parent), args.secretOutput === true),
    ...maskedTextsVariable(given, masked),
  };
  const code = codeOf(args, script, text);
  const keepsReceipt = !retainOnDelete && hasObjectOnHost(args, text);
  const owner = stackOwner();
  // The variables go into the script text and not into the command line, because every error
  // message repeats the command line.
  const stdin = pulumi.all(variables).apply((values) => {
    const identity = (args.identity ?? []).map((each) => values[each]);
    const object = [stepIdOf(name, script), resourceName, identity];
    const run = [assignments(values), code];
    const isOfCluster = livesOnCluster(args);
    const receipt = keepsReceipt && receiptVariables({ object, isOfCluster, run, owner });
    return `${assignments({ ...values, ...receipt })}\n${code}`;
  });
  const isIdle = args.once === true || isGone(args.reaches ?? host);
  return {
    args,
    host,
    script,
    name,
    resourceName,
    variables,
    code,
    stdin,
    isIdle,
    isProbed: !isIdle && hasProbe(text),
    hasExisted: valueIfKnown(args.hasExisted).then(Boolean),
    lastRun,
    holder,
    whereabouts: lastRun.then((last) => whereaboutsOf(host, holder, last)),
  };
}

/** True if every manager of a cluster sees the script's object, so that any manager may run the script. */
export const livesOnCluster = ({ spansHosts, livesOn = [] }: HostScriptArgs): boolean =>
  spansHosts === true && livesOn.length > 0;

/**
 * Returns the host's contribution to a script's triggers. The address of a host that Pulumi manages
 * is left out, because a replacement would connect to the old host, which may no longer exist. Any
 * other address may be a floating address, which is not what the script's object lives on.
 */
export const hostIdentityOf = (host: Host): pulumi.Input<string>[] =>
  host.kind === "ssh" && !host.resource
    ? [host.identity ?? withoutDependencies(host.connection.host)]
    : [];

function managerVariables(args: HostScriptArgs, host: Host): Variables {
  const [identity] = hostIdentityOf(host);
  return identity !== undefined && livesOnCluster(args) ? ManagerRecord.write({ identity }) : {};
}

const isText = (value: unknown): value is string =>
  typeof value === "string" && !value.includes("\0");

/** A wrong name would turn the assignment into a command, whose error shows the value. */
function checkedVariables(
  script: string,
  variables: Variables,
  parent?: pulumi.Resource,
): Variables {
  return mapValues(variables, (value, name) => {
    const subject = `the variable ${JSON.stringify(name)} of ${script}`;
    if (!/^[A-Za-z_]\w*$/.test(name))
      throw refusal(
        `${subject}: expected a name of letters, digits and _, with no digit first`,
        parent,
      );
    if (isText(value)) return value;
    return checked(parent, value, (text) =>
      isText(text)
        ? undefined
        : `${subject}: expected a string without NUL. Encode binary data, as with base64`,
    );
  });
}

function readOrRefuse(name: string, script: URL, parent: pulumi.Resource | undefined): string {
  try {
    return readSource(script);
  } catch (error) {
    throw refusal(`cannot read the script of ${name}: ${(error as Error).message}`, parent);
  }
}

/** A script on the workstation that has no probe only computes a value, as far as we can tell. */
const hasObjectOnHost = (
  { host = LOCAL, once, reaches, secretOutput }: HostScriptArgs,
  text: string,
): boolean => !once && !reaches && (host.kind === "ssh" || (hasProbe(text) && !secretOutput));

/**
 * Returns a script's variable STEP, which identifies the script in file names on the host. The
 * resource's name may contain a slash or be too long. STEP changes with the names of the project and
 * the stack.
 */
export function stepIdOf(name: string, script: URL): string {
  const fileName = script.pathname.replace(/.*\//, "");
  return shortHash(pulumi.getProject(), pulumi.getStack(), fileName, name);
}

const builtInVariables = (name: string, script: URL, expected: string | undefined): Variables => ({
  ...StepIdRecord.write({ stepId: stepIdOf(name, script) }),
  ...(expected !== undefined && { EXPECTED: expected }),
});

/**
 * Returns true if a script can detect drift: the script defines `holds` and calls `drifted` or
 * `lost`. In a script without these calls, a function named `holds` is not a drift probe.
 */
export function hasProbe(script: string): boolean {
  const code = withoutComments(script);
  return /^[ \t]*holds[ \t]*\(/m.test(code) && /\b(drifted|lost)[ \t]/.test(code);
}
