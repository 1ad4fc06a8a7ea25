import * as pulumi from "@pulumi/pulumi";
import { failInStep } from "../../../internal/pulumi/failingStep.ts";
import { logWarning } from "../../../internal/pulumi/log.ts";
import { connection } from "../../../internal/pulumi/sdk.ts";
import { forTerminal } from "../../../internal/util/controlCharacters.ts";
import type { ComposeProjectArgs } from "../../args.ts";
import type { ComposeModel } from "../../model/types.ts";
import { throwIfComposeProblems } from "../../read/readProject.ts";
import type { Outcomes } from "../../release/outcomes.ts";
import type { PathTests } from "../pathTests.ts";
import type { Surroundings } from "../surroundings.ts";
import { checkConnection } from "./connections.ts";
import { type ExpectedPage, expectationsIn, expectedPagesIn, isService } from "./expectations.ts";
import { checkPage, type Failure } from "./pages.ts";
import { watchingRemovedServices } from "./removedServices.ts";

export async function refuseWrongExpectations(
  model: ComposeModel,
  { expect }: ComposeProjectArgs,
): Promise<void> {
  if (expect === undefined) return;
  // Other programs do not pay for loading the schema.
  const { argumentProblems } = await import("./problems.ts");
  throwIfComposeProblems(argumentProblems(model, expect));
}

/** Ends an update with the checks of `expect`. A preview only lists the probes that will run. */
export async function checkExpectations(
  surroundings: Surroundings,
  paths: PathTests,
  outcomes: Outcomes,
): Promise<void> {
  if (!connection()) return;
  const { component, name, args } = surroundings.context;
  const { plan } = surroundings.connected;
  const connections = expectationsIn(args.expect ?? []);
  const pages = expectedPagesIn(args.expect ?? []);
  const named = [
    ...connections.flatMap(({ from, to }) => [from, to]),
    ...pages.map(({ service }) => service),
  ];
  const absent = [...new Set(named)].filter((service) => isAbsent(surroundings, service));
  if (absent.length > 0) {
    const warning = `expect: no container of ${absent.join(", ")} runs, so its connections and all pages are not checked`;
    await logWarning(warning, component);
  }

  const checks = connections
    .filter(({ from, to }) => !absent.includes(from) && !absent.includes(to))
    .map(async (each): Promise<Failure | undefined> => {
      const failure = await checkConnection(surroundings, outcomes, each);
      const title = `${each.key} {from: ${each.from}, ${each.verb}: ${each.to}:${each.port}}`;
      return failure === undefined ? undefined : { what: `${title}: ${failure}` };
    });
  const requested = pulumi.runtime.isDryRun() || absent.length > 0 ? [] : pages;
  const requestPages = () => checkPages(surroundings, outcomes, requested);
  const [ofConnections, ofPages] = await Promise.all([
    Promise.all(checks),
    requested.length > 0 ? watchingRemovedServices(surroundings, outcomes, requestPages) : [],
  ]);
  const failures = [...ofConnections, ...ofPages].filter((failure) => failure !== undefined);
  if (failures.length === 0) return;

  // A page may depend on any service behind its server.
  const cause = await paths.causeAround(plan.services.map((service) => service.name));
  const lines = cause === undefined ? [] : [cause];
  for (const { what, evidence = [], advice = [] } of failures) {
    lines.push(what, ...evidence);
    if (cause === undefined) lines.push(...advice);
  }
  const reason = forTerminal(lines.join("\n"));
  await failInStep(component, `${name}-expect`, `${name} meets its expectations`, `\n${reason}`);
}

async function checkPages(
  surroundings: Surroundings,
  outcomes: Outcomes,
  pages: readonly ExpectedPage[],
): Promise<Failure[]> {
  const checks = pages.map(async (page) => {
    const title = `${page.key} {http: ${page.service}:${page.port}}`;
    const failure = await checkPage(surroundings, outcomes, page);
    return failure ? { ...failure, what: `${title}: ${failure.what}` } : [];
  });
  return (await Promise.all(checks)).flat();
}

/** Moving or restoring data takes an update without a replica of the database, which must succeed. */
function isAbsent(
  { connected: { plan, connectionTo, absentHosts } }: Surroundings,
  name: string,
): boolean {
  if (!isService(plan.project.model, name)) return false;
  const service = plan.services.find((each) => each.name === name);
  if (!service || absentHosts?.includes(service.site.host ?? "")) return true;
  return connectionTo(service.site.host).ssh?.gone === true;
}
