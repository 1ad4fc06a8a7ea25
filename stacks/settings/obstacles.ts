import {
  type FactScript,
  type Facts,
  type Identity,
  ownerOf,
  readFacts,
} from "../../components/internal/index.ts";
import { hostInterfaces } from "../environment/unlabelled.ts";

const RESERVATION = new URL("../../components/network/scripts/reservation.sh", import.meta.url);

/**
 * The time limit, in seconds, for one query to the Docker engine during a component's read-only
 * preflight checks (look.sh).
 */
export const LOOK_SEC = "6";

/** reservation.sh describes the formats. */
export interface Wanted {
  readonly names: readonly string[];
  readonly subnets: readonly string[];
  readonly ports: readonly string[];
}

/**
 * Returns a script that prints which of the wanted names, subnets and ports are taken on a host.
 * {@link obstaclesIn} parses the output.
 */
export const obstacleFacts = (identity: Identity, wanted: Wanted): FactScript => ({
  script: RESERVATION,
  variables: {
    OWNER: ownerOf(identity),
    INTERFACES: hostInterfaces(identity).join(" "),
    SUBNETS: wanted.subnets.join(" "),
    PORTS: wanted.ports.join(" "),
    NAMES: wanted.names.join(" "),
    LOOK_SEC,
  },
  call: "(obstacles && echo complete) | sed 's/^/obstacle /'",
});

/**
 * Extracts the descriptions of name, subnet and port conflicts from a host's facts. Each key names
 * the thing that is taken: `container/NAME`, `subnet/CIDR` or `port/ADDRESS:PORT`.
 */
export const obstaclesIn = (facts: Facts): Facts => readFacts(facts.all("obstacle").join("\n"));
