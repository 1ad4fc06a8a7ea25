import * as pulumi from "@pulumi/pulumi";
import type { Outcome } from "../../../container/declare/release.ts";
import type { Engine } from "../../../host/engine/engine.ts";
import { logWarning } from "../../../internal/pulumi/log.ts";
import { valueIfKnown } from "../../../internal/pulumi/sdk.ts";
import { runCommand } from "../../../internal/shell/hostShell.ts";
import { forTerminal } from "../../../internal/util/controlCharacters.ts";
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
  type WantedPage,
} from "../../../reachability/pages.ts";
import type { Connection } from "../../connect/types.ts";
import { addressForVisitors } from "../../declare/outputs.ts";
import type { PlannedService } from "../../plan/types.ts";
import type { Outcomes } from "../../release/outcomes.ts";
import { explainCommandFrom, type Surroundings } from "../surroundings.ts";
import type { ExpectedPage } from "./expectations.ts";
import { type Clues, pageClues } from "./pageClues.ts";
import { isServerError, judgeForVisitors, type Requester } from "./visitors.ts";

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
    try {
      const failure = await checkReplica(surroundings, outcomes, service, replica, page);
      if (failure) return failure;
    } catch (error) {
      return { what: `no request was sent: ${causeOf(error)}` };
    }
  }
  return undefined;
}

/** The published port of one replica, and the page that is expected there. */
interface PublishedPage {
  readonly service: PlannedService;
  readonly page: ExpectedPage;
  readonly engine: Engine;
  readonly container: string;
  readonly listener: string;
  readonly hostPort: string;
}

async function checkReplica(
  surroundings: Surroundings,
  outcomes: Outcomes,
  service: PlannedService,
  replica: Outcome,
  page: ExpectedPage,
): Promise<Failure | undefined> {
  const began = Date.now();
  const published = await publishedPageOf(service, replica, page);
  const { engine, listener } = published;
  const { host } = service.site;
  let address = addressOnHost(listener);
  // Without a login on the engine's host, the workstation sends the request.
  if (engine.shell.isRemote && engine.shell.login === undefined)
    address = (await valueIfKnown(surroundings.connected.connectionTo(host).address)) ?? address;
  const wanted = wantedAt(address, published);
  const { passed, actual } = await awaitPage(
    wanted,
    () => fetchOn(engine, wanted.url),
    mayPassSoon,
  );
  if (passed) return checkForVisitors(surroundings, published, address);
  const what = `${expectedInWords(page)}, but ${host === undefined ? "" : `${host} `}got ${actual}`;
  const failed = { service, replica, port: page.port, began };
  return { what, ...(await pageClues(surroundings, outcomes, failed)) };
}

async function publishedPageOf(
  service: PlannedService,
  { engine, id, latest }: Outcome,
  page: ExpectedPage,
): Promise<PublishedPage> {
  if (!engine || !id) throw new Error("the service has no container");
  const found = latest ?? (await engine.inspect(id));
  const [binding] = found?.NetworkSettings.Ports?.[`${page.port}/tcp`] ?? [];
  if (!found || !binding)
    throw new Error(
      `the engine has not published port ${page.port}. The container must run, on a network that is not internal`,
    );
  const container = found.Name.slice(1);
  return { service, page, engine, container, listener: binding.HostIp, hostPort: binding.HostPort };
}

const wantedAt = (address: string, { page, hostPort }: PublishedPage): WantedPage => ({
  url: `http://${authorityOf(address, hostPort)}${page.path}`,
  status: page.status,
  pattern: patternOf(page.text),
});

const expectedInWords = ({ status, text }: ExpectedPage): string =>
  `expected status ${status}${text === "" ? "" : ` with ${JSON.stringify(text)}`}`;

/** An address of RFC 5737, which stands for any visitor. `explain` sends no packet to a visitor. */
const ANY_VISITOR = "203.0.113.1";

/** Requests the page again at the address of the output `urls`, unless that address is `checked`. */
async function checkForVisitors(
  surroundings: Surroundings,
  published: PublishedPage,
  checked: string,
): Promise<Failure | undefined> {
  const { service, page, container, listener, hostPort } = published;
  const connection = surroundings.connected.connectionTo(service.site.host);
  const address = addressForVisitors(listener, (await valueIfKnown(connection.address)) ?? checked);
  if ([checked, "127.0.0.1", "::1", "localhost"].includes(address)) return undefined;
  const wanted = wantedAt(address, published);
  // A server may choose its response by the Host header, so only the address may differ.
  const { host: hostHeader } = new URL(wantedAt(checked, published).url);
  const requesters = requestersAt(address, hostHeader, published, connection);
  const { outcome, results } = await judgeForVisitors(wanted, requesters);
  if (outcome === "passed") return undefined;

  const isSecret = await pulumi.isSecret(pulumi.output(connection.address));
  const got = results.join(", and ").replaceAll(address, isSecret ? "[secret]" : address);
  if (outcome === "unknown") {
    const warning = `${page.key}: ${container} serves the page on its host, but the address for visitors could not be checked: ${got}`;
    await logWarning(forTerminal(warning), surroundings.context.component);
    return undefined;
  }
  const explain = await explainCommandFrom(surroundings, service.site.host);
  return {
    what: `${expectedInWords(page)}, but ${got}`,
    evidence: [`Explain: ${explain(ANY_VISITOR, `${container}:${page.port}`)}`],
    advice: [
      `Likely cause: another server gets port ${hostPort} of that address, because ${container} serves the page at ${checked}`,
    ],
  };
}

/**
 * The workstation comes first, because its packets pass the same rules as a visitor's, and because
 * a host behind 1:1 NAT may not reach its own public address.
 */
function requestersAt(
  address: string,
  hostHeader: string,
  published: PublishedPage,
  { ssh }: Connection,
): Requester[] {
  const { engine, service } = published;
  const { url } = wantedAt(address, published);
  // curl sends nothing unless the host has the address of --interface. At any other address, a
  // router may respond with its own page.
  const options = ["--header", `Host: ${hostHeader}`, "--interface", `host!${address}`];
  const host: Requester = {
    name: service.site.host ?? "the host",
    reachesOnlyHost: true,
    fetch: () => curlOn(engine, url, options),
  };
  // Behind a jump host, the address may belong to another machine in the workstation's network.
  if (ssh?.jump || !URL.canParse(url)) return [host];
  const workstation: Requester = {
    name: "this machine",
    // SSH on another port may pass a gateway that forwards only that port.
    reachesOnlyHost: ssh !== undefined && engine.shell.sshHost?.endsWith(":22") === true,
    fetch: () => fetchLocally(url, timeoutSecOf(engine), undefined, { host: hostHeader }),
  };
  return engine.shell.login === undefined ? [workstation] : [workstation, host];
}

const mayPassSoon = (page: Page | undefined): boolean => !page || isServerError(page);

const timeoutSecOf = ({ askingShell }: Engine): number =>
  Math.ceil(PAGE_TIMEOUT_SEC * (askingShell.slowness ?? 1));

const fetchOn = (engine: Engine, url: string): Promise<Page | undefined> =>
  engine.askingShell.login === undefined
    ? fetchLocally(url, timeoutSecOf(engine))
    : curlOn(engine, url);

async function curlOn(
  engine: Engine,
  url: string,
  options: readonly string[] = [],
): Promise<Page | undefined> {
  const timeoutSec = timeoutSecOf(engine);
  const command = curlCommand(["--include", ...options, url], timeoutSec);
  const printed = await runCommand(engine.askingShell, command, {
    timeoutMs: 5000 * timeoutSec,
  }).catch((error) => {
    throw new Error(`curl could not run on the service's host: ${errorTail(error, 1)}`);
  });
  return pageIn(printed);
}
