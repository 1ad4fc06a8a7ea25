import type { types } from "@pulumi/command";
import type { Unwrap } from "@pulumi/pulumi";
import { recordedOutput } from "../shell/frame.ts";
import { assignments } from "../shell/scriptText.ts";
import { MaskedRecord, SecretsRecord } from "./records/script.ts";
import type { StoredResource, Values } from "./resource.ts";
import { asSecret, hasSecret, revealed } from "./secrets.ts";
import { scriptOf, scriptVariablesOf } from "./variables.ts";

// What the state has about any script, whatever its kind.

type Account = Unwrap<Omit<types.input.remote.ConnectionArgs, "proxy">> & {
  readonly hostKey: string;
};

/** An SSH connection of the command provider. */
export type Login = Account & { readonly proxy?: Account };

/** The last successful run of a command. */
export interface ScriptRun extends StoredResource {
  /** What the script has printed, without the text of the host's login shell. */
  readonly output: string | undefined;
  /** The command line of the script's creation. */
  readonly create: string | undefined;
  readonly triggers: readonly unknown[] | undefined;
  /** Undefined for a command on the workstation. */
  readonly connection: Login | undefined;
  readonly usesSudo: boolean;
  readonly timeoutSec: number | undefined;
  /** How often the script has run again to repair drift, since its text has last changed. */
  readonly repairs: number;
}

export function scriptRunOf(resource: StoredResource): ScriptRun {
  const { stdout, triggers, connection, create, update } = resource.outputs ?? {};
  const [, timeoutSec] = /timeout -k \d+ (\d+) /.exec(String(create)) ?? [];
  const [, repairs = 0] = / update (\d+)$/.exec(String(update)) ?? [];
  return {
    ...resource,
    output: typeof stdout === "string" ? recordedOutput(stdout) : undefined,
    create: typeof create === "string" ? create : undefined,
    triggers: Array.isArray(triggers) ? triggers : undefined,
    connection: connection as Login | undefined,
    usesSudo: String(create).startsWith("sudo "),
    timeoutSec: timeoutSec === undefined ? undefined : Number(timeoutSec),
    repairs: Number(repairs),
  };
}

export const hasText = (run: StoredResource | undefined, text: string | undefined): boolean =>
  run !== undefined && scriptOf(run) === text;

export const hasCode = (run: StoredResource, code: string): boolean =>
  scriptOf(run)?.endsWith(`\n${code}`) === true;

/** A variable that the run lacks counts as empty, because a later release may have added it. */
export const hasValue = (run: StoredResource, variable: string, value: string): boolean =>
  (scriptVariablesOf(run)?.[variable] ?? "") === value;

/** The variable in which a drift probe gets the script's recorded output. */
export const LAST_OUTPUT = "PULUMI_COMMAND_STDOUT";

/** The prefix of every result line that a drift probe prints (see verbs.sh and probes.sh). */
export const PROBE_MARK = "<dockernet:probe>";

/** Returns the recorded text, to run one of its verbs again. */
export const textToRerun = (run: StoredResource): string => scriptOf(run) ?? "";

/** Returns undefined for a script from before the drift probes, which lacks the verb `holds`. */
export function textToProbe(run: StoredResource): string | undefined {
  const text = textToRerun(run);
  if (!text.includes(PROBE_MARK)) return undefined;
  return `${assignments({ [LAST_OUTPUT]: String(run.outputs?.stdout ?? "") })}\n${text}`;
}

export interface RecordedValue {
  readonly variable: string;
  readonly value: string;
  /** Undefined if the run's release has not listed the secrets. */
  readonly wasSecret: boolean | undefined;
}

export function valuesOf(run: StoredResource): RecordedValue[] {
  const secrets = SecretsRecord.read(run)?.names;
  const aboutSecrets = [...SecretsRecord.variables("names"), ...MaskedRecord.variables("texts")];
  return Object.entries(scriptVariablesOf(run) ?? {})
    .filter(([variable]) => !aboutSecrets.includes(variable))
    .map(([variable, value]) => ({ variable, value, wasSecret: secrets?.includes(variable) }));
}

/** Makes an exported script differ from the program's script, so that `up` runs the script again. */
export function markedForRerun(resource: StoredResource): StoredResource {
  if (resource.outputs?.stdin === undefined) return resource;
  const marked = (values: Values | undefined): Values => {
    const stdin = `${String(revealed(values?.stdin)).trimEnd()}\n# interrupted\n`;
    return { ...values, stdin: hasSecret(values?.stdin) ? asSecret(stdin) : stdin };
  };
  return { ...resource, inputs: marked(resource.inputs), outputs: marked(resource.outputs) };
}
