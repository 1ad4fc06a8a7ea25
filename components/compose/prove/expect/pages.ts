import type { Outcome } from "../../../container/declare/release.ts";
import type { Engine } from "../../../host/engine/engine.ts";
import { valueIfKnown } from "../../../internal/pulumi/sdk.ts";
import { runCommand } from "../../../internal/shell/hostShell.ts";
import { errorTail } from "../../../internal/util/run.ts";
import { causeOf } from "../../../internal/util/userError.ts";
import {
  addressOnHost,
  authorityOf,
  awaitPage,
  curlCommand,
  fetchLocally,
  PAGE_TIMEOUT_SEC,
  type Page,
  pageIn,
  patternOf,
} from "../../../reachability/pages.ts";
import type { PlannedService } from "../../plan/types.ts";
import type { Outcomes } from "../../release/outcomes.ts";
import type { Surroundings } from "../surroundings.ts";
import type { ExpectedPage } from "./expectations.ts";
import { type Clues, pageClues } from "./pageClues.ts";

export interface Failure extends Partial<Clues> {
  readonly what: string;
}

/** Requests a page from each replica of its service, and returns the first failure. Only reads. */
export async function checkPage(
  surroundings: Surroundings,
  outcomes: Outcomes,
  page: ExpectedPage,
): Promise<Failure | undefined> {
  const service = surroundings.connected.plan.services.find(({ name }) => name === page.service);
  if (!service) return undefined;
  for (const replica of outcomes.get(service.name) ?? []) {
    const began = Date.now();
    try {
      const what = await pageProblem(surroundings, service, replica, page);
      if (what === undefined) continue;
      const failed = { service, replica, port: page.port, began };
      return { what, ...(await pageClues(surroundings, outcomes, failed)) };
    } catch (error) {
      return { what: `no request was sent: ${causeOf(error)}` };
    }
  }
  return undefined;
}

async function pageProblem(
  { connected }: Surroundings,
  { site }: PlannedService,
  { engine, id, latest }: Outcome,
  { port, path, status, text }: ExpectedPage,
): Promise<string | undefined> {
  if (!engine || !id) throw new Error("the service has no container");
  const found = latest ?? (await engine.inspect(id));
  const [binding] = found?.NetworkSettings.Ports?.[`${port}/tcp`] ?? [];
  if (!binding)
    throw new Error(
      `the engine has not published port ${port}. The container must run, on a network that is not internal`,
    );
  let address = addressOnHost(binding.HostIp);
  // Without a login on the engine's host, the workstation sends the request.
  if (engine.shell.isRemote && engine.shell.login === undefined)
    address = (await valueIfKnown(connected.connectionTo(site.host).address)) ?? address;
  const url = `http://${authorityOf(address, binding.HostPort)}${path}`;
  const wanted = { url, status, pattern: patternOf(text) };
  const { passed, actual } = await awaitPage(wanted, () => fetchOn(engine, url), mayPassSoon);
  if (passed) return undefined;
  const body = text === "" ? "" : ` with ${JSON.stringify(text)}`;
  const host = site.host === undefined ? "" : `${site.host} `;
  return `expected status ${status}${body}, but ${host}got ${actual}`;
}

/**
 * Pulumi removes dropped replicas only after the checks. Such a replica of a broken release still
 * gets some requests, and must not fail the revert. So every server error is worth another request.
 */
const mayPassSoon = (page: Page | undefined): boolean => !page || page.status >= 500;

async function fetchOn({ askingShell: shell }: Engine, url: string): Promise<Page | undefined> {
  const timeoutSec = Math.ceil(PAGE_TIMEOUT_SEC * (shell.slowness ?? 1));
  if (shell.login === undefined) return fetchLocally(url, timeoutSec);
  const command = curlCommand(["--include", url], timeoutSec);
  const printed = await runCommand(shell, command, {
    timeoutMs: 5000 * timeoutSec,
  }).catch((error) => {
    throw new Error(`curl could not run on the service's host: ${errorTail(error, 1)}`);
  });
  return pageIn(printed);
}
