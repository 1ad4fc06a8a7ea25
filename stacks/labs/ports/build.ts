import { httpBodyCheck, ping, published } from "../../checks/lines.ts";
import type { LabCheck, LabOutputs } from "../../checks/schema.ts";
import type { ContainerSettings, Lab } from "../../environment/lab.ts";
import type { SharedResources } from "../../environment/shared.ts";
import { reachableAddress } from "../../values/publishing.ts";
import type { LabSettings } from "../index.ts";

const WELCOME = "Welcome to nginx!";
/**
 * The capabilities that nginx needs when it starts as root, to bind port 80 and to switch to the
 * nginx user.
 */
const CAPABILITIES = ["CHOWN", "DAC_OVERRIDE", "NET_BIND_SERVICE", "SETGID", "SETUID"];

/**
 * Builds row 6 of the tutorial: one nginx container that is reachable only at its container
 * address, and a second nginx container with a published port.
 */
export function buildPorts(
  lab: Lab,
  settings: LabSettings["ports"],
  { directionsTo }: SharedResources,
): LabOutputs {
  const { on, publishAddress } = lab.site;
  const publish = { address: publishAddress, port: settings.port };
  const nginx = {
    image: "nginx",
    network: lab.network("ports", "ports-net", settings),
    listens: 80,
    healthcheck: "curl -fsS -o /dev/null http://127.0.0.1:80/",
    capabilities: CAPABILITIES,
  } satisfies ContainerSettings;
  const unpublished =
    settings.unpublished &&
    lab.container("web-unpublished", { ...nginx, aliases: ["web-unpublished"] });
  const web = lab.container("web", { ...nginx, aliases: ["web"], publish });

  return {
    ...directionsTo("web", on, publish.port),
    checks: [
      ...(unpublished ? unpublishedChecks(unpublished.name) : []),
      ...publishedChecks(web.name, publishAddress, publish.port),
    ],
  };
}

const unpublishedChecks = (name: string): LabCheck[] => [
  ping("6.1-ping", `the host reaches ${name} by its container address`, "host", name),
  httpBodyCheck(
    "6.1-http",
    `${name} serves its welcome page at its container address`,
    "host",
    name,
    80,
    WELCOME,
  ),
  published("6.1-unpublished", `no host port forwards to ${name}`, name),
];

function publishedChecks(name: string, address: string, port: number): LabCheck[] {
  const title = `port ${port} of ${address} forwards to ${name}, and no other port does`;
  const host = { address: reachableAddress(address) };
  return [
    published("6.2-published", title, name, `${address}:${port}->80/tcp`),
    httpBodyCheck(
      "6.2-http",
      `port ${port} of the host serves the welcome page`,
      "host",
      host,
      port,
      WELCOME,
    ),
  ];
}
