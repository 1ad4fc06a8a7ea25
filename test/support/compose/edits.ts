import assert from "node:assert/strict";
import fc from "fast-check";
import type { ComposeModel, Service } from "../../../components/compose/model/types.ts";

// A model of the edits that people make to a Compose file. The same sequences run against the pure
// review (test/unit) and against an engine (test/full).

export interface AppService {
  scale: number;
  /** False if the service is in a profile that is not active. */
  isActive: boolean;
  network: string;
  port?: number | undefined;
  /** Undefined in an app on one engine. */
  host?: string;
  /** Where the service mounts its store; by default /data. */
  target?: string;
  store?: (typeof STORES)[number] | undefined;
}

export interface App {
  services: Record<string, AppService>;
  /** The index of each network's subnet. */
  networks: Record<string, number | undefined>;
}

export const STORES = ["one", "two", "./three", "alias"] as const;

/** The keys `one` and `alias` name the same volume. */
export const dataOf = (service: AppService | undefined) =>
  service?.store === "alias" ? "one" : service?.store;

export const firstApp = (firstPort: number): App => ({
  services: {
    api: { scale: 1, isActive: true, network: "back", port: firstPort, store: "./three" },
    db: { scale: 1, isActive: true, network: "back", store: "one" },
    web: { scale: 1, isActive: true, network: "front", port: firstPort + 1, store: "two" },
  },
  networks: { back: 0, front: 1 },
});

/** The networks get no subnets, because a bridge and its overlay cannot have the same subnet. */
export function onTwoHosts({ services }: App): App {
  const placed = Object.entries(services).map(([name, service]) => [
    name,
    { ...service, host: name === "web" ? "node1" : "node2" },
  ]);
  return { services: Object.fromEntries(placed), networks: { back: undefined, front: undefined } };
}

interface Choice {
  readonly app: App;
  readonly name: string;
  readonly service: AppService;
  readonly other: AppService;
  readonly number: number;
}

const EDITS = {
  rename({ app, name, service }: Choice) {
    const entries = Object.entries(app.services);
    app.services = Object.fromEntries(
      entries.map((entry) => (entry[0] === name ? [`${name}x`, service] : entry)),
    );
  },
  "swap ports"({ service, other }: Choice) {
    [service.port, other.port] = [other.port, service.port];
  },
  "swap mounts"({ service, other }: Choice) {
    [service.store, other.store] = [other.store, service.store];
  },
  scale({ service, number }: Choice) {
    service.scale = number % 3;
  },
  profile({ service }: Choice) {
    service.isActive = !service.isActive;
  },
  "join network"({ service, other }: Choice) {
    service.network = other.network;
  },
  "rename network"({ app, service: { network } }: Choice) {
    app.networks[`${network}x`] = app.networks[network];
    delete app.networks[network];
    for (const each of Object.values(app.services)) {
      if (each.network === network) each.network = `${network}x`;
    }
  },
  mount({ service, number }: Choice) {
    service.store = STORES[number % 5];
  },
  target({ service, number }: Choice) {
    service.target = `/data${number}`;
  },
  move({ service }: Choice) {
    service.host &&= service.host === "node1" ? "node2" : "node1";
  },
};

const change = fc.record({
  kind: fc.constantFrom(...(Object.keys(EDITS) as (keyof typeof EDITS)[])),
  index: fc.nat(2),
  number: fc.nat(11),
});
/** An edit has up to three changes, which are deployed together. */
export const edit = fc.array(change, { minLength: 1, maxLength: 3 });
type Edit = typeof edit extends fc.Arbitrary<infer Drawn> ? Drawn : never;

function edited(before: App, changes: Edit): App {
  const app = structuredClone(before);
  for (const { kind, index, number } of changes) {
    const entries = Object.entries(app.services);
    const [name, service] = entries[index] ?? assert.fail();
    const [, other] = entries[(index + 1 + (number % 2)) % 3] ?? assert.fail();
    EDITS[kind]({ app, name, service, other, number });
  }
  // Replicas cannot share a host port.
  for (const service of Object.values(app.services)) {
    if (service.port) service.scale = Math.min(service.scale, 1);
  }
  return app;
}

/** Makes the first of the two edits that a refusal has printed. */
function followAdvice(deployed: App, message: string): App {
  const app = structuredClone(deployed);
  const serviceNamed = (name = "") => app.services[name] ?? assert.fail(message);
  for (const [, name] of message.matchAll(/services\.(\w+): .*scale: 0/g))
    serviceNamed(name).scale = 0;
  for (const [, name, port] of message.matchAll(/services\.(\w+): remove .* (\d+)\/tcp/g)) {
    assert.equal(deployed.services[name ?? ""]?.port, Number(port));
    serviceNamed(name).port = undefined;
  }
  for (const [, key = ""] of message.matchAll(/networks\.(\w+): .*unused subnet/g))
    app.networks[key] = 2 + (deployed.networks[key] ?? assert.fail(message));
  assert.notDeepEqual(app, deployed, message);
  return app;
}

export const runningIn = ({ services }: App) =>
  Object.entries(services).filter(([, { isActive, scale }]) => isActive && scale > 0);

/**
 * True if Pulumi could start a container or network of `after` while one of `before` is in the way.
 * Written without the plan, so that the plan can be tested against this function.
 */
function isUnsafe(before: App, after: App): boolean {
  const had = Object.fromEntries(runningIn(before));
  const has = Object.fromEntries(runningIn(after));
  return Object.entries(has).some(([name, service]) =>
    Object.entries(had).some(([oldName, old]) => {
      const { port, network, host } = service;
      const data = dataOf(service);
      const hasSameData = data !== undefined && data === dataOf(old);
      if (host !== old.host) return false;
      const subnet = after.networks[network];
      const hasSameSubnet = subnet !== undefined && subnet === before.networks[old.network];
      if (old.network !== network && hasSameSubnet) return true;
      if (oldName === name) return false;
      if (port && port === old.port) return true;
      return hasSameData && dataOf(had[name]) !== data && dataOf(has[oldName]) !== data;
    }),
  );
}

function sharesAcrossHosts(app: App): boolean {
  const services = runningIn(app).map(([, service]) => service);
  return services.some((one) =>
    services.some((other) => one.store && dataOf(one) === dataOf(other) && one.host !== other.host),
  );
}

/**
 * Deploys `app` and then each edit. Asserts that exactly the unsafe edits are refused, and that the
 * advice of each refusal leads to the edited file. `deploy` returns the message of a refusal.
 * Returns the number of refusals.
 */
export async function playEdits(
  app: App,
  edits: readonly Edit[],
  deploy: (app: App) => Promise<string | undefined>,
): Promise<number> {
  assert.equal(await deploy(app), undefined);
  let deployed = app;
  let refusalCount = 0;
  for (const changes of edits) {
    const wanted = edited(deployed, changes);
    if (sharesAcrossHosts(wanted)) {
      assert.match((await deploy(wanted)) ?? "", /^placement:/);
      continue;
    }
    const refusal = await deploy(wanted);
    assert.equal(refusal !== undefined, isUnsafe(deployed, wanted), refusal);
    if (refusal !== undefined) {
      refusalCount += 1;
      const step = followAdvice(deployed, refusal);
      assert.ok(!isUnsafe(deployed, step), refusal);
      assert.equal(await deploy(step), undefined);
      assert.equal(await deploy(wanted), undefined);
    }
    deployed = wanted;
  }
  return refusalCount;
}

interface Surroundings {
  readonly name: string;
  readonly folder: string;
  /** A /24 subnet. */
  readonly subnet: string;
  readonly common: Service;
}

/** Returns an app as `compose config` prints it, which is also a valid Compose file. */
export function modelOf(app: App, { name, folder, subnet, common }: Surroundings): ComposeModel {
  const mountOf = (store: string, target: string) =>
    store.startsWith(".")
      ? { type: "bind", source: store.replace(".", folder), target }
      : { type: "volume", source: store, target };
  const services = Object.entries(app.services).map(
    ([key, { scale, isActive, network, port, store, target = "/data" }]) => [
      key,
      {
        ...common,
        scale,
        ...(!isActive && { profiles: ["off"] }),
        networks: { [network]: null },
        ports: port ? [{ published: `${port}`, target: 80 }] : [],
        volumes: store ? [mountOf(store, target)] : [],
      },
    ],
  );
  const networks = Object.entries(app.networks).map(([key, index]) => [
    key,
    {
      name: `${name}_${key}`,
      ipam:
        index === undefined
          ? undefined
          : { config: [{ subnet: subnet.replace("0/24", `${64 * index}/26`) }] },
    },
  ]);
  return {
    name,
    services: Object.fromEntries(services),
    networks: Object.fromEntries(networks),
    volumes: {
      one: { name: `${name}_one` },
      two: { name: `${name}_two` },
      alias: { name: `${name}_one` },
    },
  };
}
