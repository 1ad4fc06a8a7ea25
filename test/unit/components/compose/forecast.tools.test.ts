import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import type { SettingsDigests } from "../../../../components/compose/plan/history.ts";
import type { Project } from "../../../../components/compose/read/readProject.ts";
import {
  Forecast,
  type ForecastArgs,
  type Renewal,
} from "../../../../components/compose/release/forecast.ts";
import type { Outcomes } from "../../../../components/compose/release/outcomes.ts";
import { readFile, writeProject } from "../../../support/compose/projects.ts";
import {
  deployed,
  historyIn,
  IMAGE,
  planOf,
  type World,
} from "../../../support/compose/simulated.ts";

const BASE: Record<string, object> = {
  web: { image: "a", networks: ["front", "back"], volumes: ["./site.conf:/site.conf:ro"] },
  db: { image: "a", networks: ["back"], command: ["a", "b"] },
  worker: {
    image: "a",
    networks: ["back"],
    depends_on: { db: { condition: "service_started", restart: true } },
  },
  sidecar: { image: "a", network_mode: "service:web" },
};

/** Each call reads the project from another folder, as a colleague would. */
function projectWith({ services = {}, networks = {}, conf = "first" } = {}) {
  const merged = Object.entries({ ...BASE, ...services }).map(([name, keys]) => [
    name,
    { ...BASE[name], ...(keys as object) },
  ]);
  const model = {
    services: Object.fromEntries(merged),
    networks: { front: null, back: null, ...networks },
  };
  return readFile(writeProject(model, { "site.conf": conf }));
}

function forecastOf(
  project: Project,
  world: World,
  digests?: SettingsDigests,
  newImages: Record<string, Promise<string>> = {},
) {
  const plan = planOf(project, world);
  const images: ForecastArgs["images"] = {
    idOf: ({ name }) => pulumi.output(newImages[name] ?? IMAGE),
    isKept: async ({ name }) => !(name in newImages),
  };
  const forecast = new Forecast({
    context: { args: {}, history: { ...historyIn(world), digests } },
    connected: { plan, connectionTo: () => ({ labels: {}, publishAddress: "127.0.0.1" }) },
    surveys: new Map(plan.sites.map((site) => [site, world.facts])),
    images,
  } as unknown as ForecastArgs);
  return { forecast, site: plan.sites[0] ?? assert.fail("no site") };
}

const namesOf = (renewals: readonly Renewal[]) =>
  renewals.map(({ service }) => service.name).sort();

describe("the forecast of a release", function () {
  this.timeout(30_000);
  let world: ReturnType<typeof deployed>;
  let digests: SettingsDigests;
  const outcomes = new Map(
    Object.keys(BASE).map((name) => [name, [{ id: `id-shop-${name}-1` }]]),
  ) as unknown as Outcomes;
  before(async () => {
    world = deployed(projectWith());
    digests = await forecastOf(projectWith(), world).forecast.digestsAfter(outcomes, true);
  });
  const renewed = async (edit: object, recorded: SettingsDigests | null = digests) => {
    const { forecast, site } = forecastOf(projectWith(edit), world, recorded ?? undefined);
    return namesOf(await forecast.renewalsOn(site));
  };

  const VARIABLE = { services: { db: { environment: { A: "1" } } } };
  const INTERNAL = { networks: { front: { internal: true } } };
  const IN_PLACE = { restart: "always", mem_limit: "1g", cpu_shares: 5, stop_grace_period: "3s" };
  for (const [title, edit, expected] of [
    ["no change", {}, []],
    ["keys that change in place", { services: { db: IN_PLACE } }, []],
    ["a new dependency", { services: { web: { depends_on: ["db"] } } }, []],
    ["a variable", VARIABLE, ["db", "worker"]],
    ["the order of a command", { services: { db: { command: ["b", "a"] } } }, ["db", "worker"]],
    ["a container's name", { services: { worker: { container_name: "other" } } }, ["worker"]],
    ["a mounted file", { conf: "second" }, ["sidecar", "web"]],
    ["a network's setting", INTERNAL, ["sidecar", "web"]],
  ] as const) {
    it(`renews [${expected}] after ${title}`, async () =>
      assert.deepEqual(await renewed(edit), expected));
  }

  it("deletes no running container for a new service", async () => {
    const edited = projectWith({ services: { cache: { image: "a" } } });
    const { forecast, site } = forecastOf(edited, world, digests);
    const renewals = await forecast.renewalsOn(site);
    assert.deepEqual(
      renewals.map(({ name, isRunning }) => [name, isRunning]),
      [["shop-cache-1", false]],
    );
  });

  it("does not wait for a build, whose image may turn out to be the old image", async () => {
    let finishBuild = (_id: string) => {};
    const imageId = new Promise<string>((resolve) => {
      finishBuild = resolve;
    });
    const { forecast, site } = forecastOf(projectWith(), world, digests, { worker: imageId });
    assert.deepEqual(namesOf(await forecast.possibleRenewalsOn(site)), ["worker"]);
    finishBuild(IMAGE);
    assert.deepEqual(await forecast.renewalsOn(site), []);
  });

  it("suspects the containers of an unfinished update, but not those of an older release", async () => {
    const { "id-shop-worker-1": _, ...containers } = digests.containers;
    assert.deepEqual(await renewed({}, { ...digests, containers }), ["worker"]);
    assert.deepEqual(await renewed({}, null), []);
  });

  it("still sees a change that an update with --target has left out", async () => {
    const { forecast } = forecastOf(projectWith(VARIABLE), world, digests);
    const afterTarget = await forecast.digestsAfter(outcomes, false);
    assert.deepEqual(await renewed(VARIABLE, afterTarget), ["db", "worker"]);
    assert.deepEqual(await renewed(VARIABLE, await forecast.digestsAfter(outcomes, true)), []);
  });

  it("tries only the networks that stay", () => {
    const { forecast, site } = forecastOf(projectWith(INTERNAL), world, digests);
    assert.deepEqual(forecast.stayingNetworksOf(site, site.services), [
      { id: "id-shop_back", name: "shop_back", isOverlay: false, isFullOverlay: false },
    ]);
  });
});
