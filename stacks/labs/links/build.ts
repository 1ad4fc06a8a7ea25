import { LinkedContainer } from "../../../components/index.ts";
import { doesNotResolveCheck, ping, resolvesCheck, tcp } from "../../checks/lines.ts";
import type { LabCheck, LabOutputs } from "../../checks/schema.ts";
import {
  BUILT_IN_NETWORKS,
  type ContainerSettings,
  type CreatedContainer,
  type Lab,
} from "../../environment/lab.ts";
import { linkedContainerParts } from "../../topology/ofComponents.ts";
import type { LabSettings } from "../index.ts";

/** MySQL's port. The tutorial uses a MySQL server as its example of a linked service. */
const PORT = 3306;

interface Names {
  readonly test7: string;
  readonly test8: string;
  readonly peer7: string;
  readonly peer8: string;
}

/**
 * Builds row 5 of the tutorial, which shows that a legacy link resolves container names in one
 * direction only, while a user-defined network resolves names in both directions.
 */
export function buildLinks(lab: Lab, settings: LabSettings["links"]): LabOutputs {
  const listening = {
    image: "box",
    listens: PORT,
    command: ["listen.sh", String(PORT)],
    healthcheck: `curl -fsS -o /dev/null http://127.0.0.1:${PORT}/`,
  } satisfies Partial<ContainerSettings>;
  const test7 = lab.container("test7", {
    ...listening,
    hostname: "test7",
    network: BUILT_IN_NETWORKS.bridge,
  });
  const test8 = createLinkedContainer(lab, "test8", test7, "test7");

  const network = lab.network("links", "links-net", settings);
  const peer7 = lab.container("peer7", { ...listening, hostname: "peer7", network });
  const peer8 = lab.container("peer8", { image: "box", hostname: "peer8", network });

  const names: Names = { test7: test7.name, test8, peer7: peer7.name, peer8: peer8.name };
  return { urls: {}, checks: [...linkChecks(names), ...networkChecks(names)] };
}

/**
 * Creates a container on the default bridge with a legacy link to the container `to`, and returns
 * the new container's name. Inside the new container, `alias` resolves to the linked container.
 */
function createLinkedContainer(
  lab: Lab,
  hostname: string,
  to: CreatedContainer,
  alias: string,
): string {
  const containerName = lab.named(hostname);
  const image = lab.site.image("box");
  const target = to.container.containerId;
  new LinkedContainer(
    hostname,
    { host: lab.site.host, containerName, hostname, image, target, alias, labels: lab.labels },
    { parent: lab },
  );
  lab.record(...linkedContainerParts(containerName, to.name, alias, lab.site.on));
  return containerName;
}

const linkChecks = ({ test7, test8 }: Names): LabCheck[] => [
  ping("5.1-ping", `${test8} reaches ${test7} by its address`, test8, test7),
  resolvesCheck(
    "5.1-name",
    `${test8} resolves the name test7 through its link`,
    test8,
    "test7",
    test7,
  ),
  doesNotResolveCheck(
    "5.2-no-name",
    `${test7} cannot resolve the name test8: a link is one-way`,
    test7,
    "test8",
  ),
  ping("5.2-ping", `${test7} still reaches ${test8} by its address`, test7, test8),
  tcp(
    "5.3-service",
    `${test8} reaches the service at test7:${PORT}`,
    test8,
    { address: "test7" },
    PORT,
    "open",
  ),
];

function networkChecks({ peer7, peer8 }: Names): LabCheck[] {
  const title = `on the user-defined network ${peer8} resolves the name peer7 without a link`;
  const service = `${peer8} reaches the service at peer7:${PORT}`;
  return [
    resolvesCheck("5.1-network-name", title, peer8, "peer7", peer7),
    resolvesCheck(
      "5.2-network-name",
      `and ${peer7} resolves the name peer8: DNS works in both directions`,
      peer7,
      "peer8",
      peer8,
    ),
    tcp("5.3-network-service", service, peer8, { address: "peer7" }, PORT, "open"),
  ];
}
