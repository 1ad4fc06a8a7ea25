import { abridged } from "../../../internal/util/lists.ts";
import { mapValues } from "../../../internal/util/objects.ts";
import type { ComposeModel, Service } from "../../model/types.ts";
import { type ComposeCall, composeConfig } from "../command.ts";
import { pathsContaining } from "../searchModel.ts";

// Compose never gets a variable that is secret, or that a preview does not know. Compose gets a
// mark, which stays in the plan, and is replaced only in the inputs of a container.

export type MarkKind = "secret" | "unknown";

/** The name is encoded, because Compose changes the case of some values. */
export const markOf = (kind: MarkKind, name: string): string =>
  `dockernet-${kind}-${Buffer.from(name).toString("hex")}-mark`;

export const MARK = /dockernet-(?:secret|unknown)-([0-9a-f]+)-mark/;

export const nameInMark = (encoded: string): string => Buffer.from(encoded, "hex").toString();

export const hasMark = (text: string | undefined): boolean => MARK.test(text ?? "");

const ADVICE: Readonly<Record<MarkKind, string>> = {
  secret:
    "is a secret, and would be visible here. " +
    "Use a secret only in environment, command, entrypoint, healthcheck.test, secrets and configs",
  unknown:
    "is not known yet, so the preview cannot plan the project. " +
    "Use a fixed value until the value's resource exists, or run pulumi up --skip-preview",
};

function marksIn({ variables = {} }: ComposeCall) {
  return Object.entries(variables).flatMap(([name, mark]) => {
    const kind = (["secret", "unknown"] as const).find((each) => mark === markOf(each, name));
    return kind ? { name, kind, mark, problem: `the variable ${name} ${ADVICE[kind]}` } : [];
  });
}

export function variableProblems(call: ComposeCall): string[] {
  const problems = Object.entries(call.variables ?? {}).flatMap(([name, value]) => {
    if (!/^[A-Za-z_]\w*$/.test(name))
      return `variables: expected a name of letters, digits and _, got ${JSON.stringify(name)}`;
    const isText = typeof value === "string" && !value.includes("\0");
    return isText ? [] : `variables.${name}: expected a string without NUL`;
  });
  const ofCompose = marksIn(call).filter(({ name }) => name.startsWith("COMPOSE_"));
  return [...problems, ...ofCompose.map(({ problem }) => `variables: ${problem}`)];
}

/** Explains an error of Compose, which rejects a mark in a typed key such as a port. */
export const rejectedMarkProblems = (call: ComposeCall, message: string): string[] =>
  marksIn(call)
    .filter(({ mark }) => message.includes(mark))
    .flatMap(({ name, mark, problem }) => [
      ...message.replaceAll(mark, () => `\${${name}}`).split("\n"),
      problem,
    ]);

/** Returns a problem for each mark in a key that is not filled in later. */
export function misplacedMarkProblems(call: ComposeCall, model: ComposeModel): string[] {
  const marks = marksIn(call);
  if (marks.length === 0) return [];
  // A service whose profile is a mark is missing in the model, and would be deleted.
  const { json: profiles } = composeConfig({ ...call, configOptions: ["--profiles"] });
  return marks.flatMap(({ kind, mark, problem }) => {
    const unfilled = {
      ...model,
      profiles,
      services: mapValues(model.services, (service) => unfilledKeys(service, kind)),
      configs: mapValues(model.configs, ({ content: _, ...config }) => config),
      secrets: mapValues(model.secrets, ({ content: _, ...secret }) => secret),
    };
    const places = pathsContaining(unfilled, mark);
    return places.length === 0 ? [] : `${abridged(places, 3)}: ${problem}`;
  });
}

function unfilledKeys(service: Service, kind: MarkKind): object {
  const unfilled = {
    ...service,
    environment: Object.keys(service.environment ?? {}),
    command: undefined,
    entrypoint: undefined,
    healthcheck: { ...service.healthcheck, test: undefined },
  };
  if (kind === "secret") return unfilled;
  return {
    ...unfilled,
    image: service.build && service.image,
    labels: Object.keys(service.labels ?? {}),
    extra_hosts: undefined,
  };
}
