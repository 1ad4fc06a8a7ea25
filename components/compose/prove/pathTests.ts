import { logWarning } from "../../internal/pulumi/log.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { distinctFindings, type Finding, findingsInWords } from "../../internal/util/finding.ts";
import { causeOf } from "../../internal/util/userError.ts";
import { networkKeysOf, networkOwnerOf } from "../model/services.ts";
import type { ComposePlan, PlannedService } from "../plan/types.ts";
import type { Occasion } from "./hostPaths.ts";
import type { Surroundings } from "./surroundings.ts";

export type HostPair = readonly [string, string];

/** Returns the other services that share a network with a service. */
export function peersOf(
  { project: { model }, services }: ComposePlan,
  name: string,
): PlannedService[] {
  const networksOf = (service: string): string[] =>
    networkKeysOf(model.services[networkOwnerOf(model, service)] ?? {});
  const own = networksOf(name);
  return services.filter(
    (other) => other.name !== name && networksOf(other.name).some((key) => own.includes(key)),
  );
}

/** Returns the pairs of hosts between which one of the named services has a peer. */
export function hostPairsOf(plan: ComposePlan, names: readonly string[]): HostPair[] {
  const pairs = new Map<string, HostPair>();
  for (const { name, site } of plan.services.filter((each) => names.includes(each.name))) {
    for (const peer of peersOf(plan, name)) {
      const [first, second] = [site.host, peer.site.host].sort();
      if (first && second && first !== second) pairs.set(`${first} ${second}`, [first, second]);
    }
  }
  return [...pairs.values()];
}

/** Tests the paths between a project's hosts, and remembers the faults for the rest of the update. */
export class PathTests {
  private readonly surroundings: Surroundings;
  private readonly results = new Map<string, Promise<Finding[]>>();
  /** The end of the latest test, for each host. */
  private readonly latest = new Map<string, Promise<unknown>>();

  constructor(surroundings: Surroundings) {
    this.surroundings = surroundings;
  }

  /** Returns the proven faults between the services and their peers on other hosts, as text. */
  causeAround(services: readonly string[]): Promise<string | undefined> {
    const { plan, swarm } = this.surroundings.connected;
    return this.causeBetween(swarm ? hostPairsOf(plan, services) : [], "failed service");
  }

  async causeBetween(pairs: readonly HostPair[], occasion: Occasion): Promise<string | undefined> {
    try {
      const found = await Promise.all(pairs.map((pair) => this.faultsOf(pair, occasion)));
      return findingsInWords(distinctFindings(found.flat())) || undefined;
    } catch (error) {
      // This error must not replace the failure that has prompted the test.
      const warning = `the path between the hosts could not be tested: ${causeOf(error)}`;
      await logWarning(forTerminal(warning), this.surroundings.context.component);
      return undefined;
    }
  }

  /** The tests of a host take turns, because the datagrams of one test would hide the losses of another. */
  private faultsOf(pair: HostPair, occasion: Occasion): Promise<Finding[]> {
    const key = `${pair} ${occasion}`;
    const known = this.results.get(key);
    if (known) return known;
    const result = Promise.all(pair.map((host) => this.latest.get(host))).then(async () => {
      // Most runs do not need the parsers of firewall rules, which are slow to load.
      const { faultsBetween } = await import("./hostPaths.ts");
      const faults = await faultsBetween(this.surroundings, pair, occasion);
      if (faults.length === 0) this.results.delete(key);
      return faults;
    });
    this.results.set(key, result);
    for (const host of pair) this.latest.set(host, Promise.allSettled([result]));
    return result;
  }
}
