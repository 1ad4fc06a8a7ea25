import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { writeProject } from "../support/compose/projects.ts";
import type { Request } from "../support/stacks/requests.ts";
import { ALL_LABS, buildWithMocks } from "./built.ts";

const SHOP = {
  services: {
    web: { build: ".", volumes: ["./site:/site:ro"], networks: ["front", "back"] },
    db: { image: "redis", volumes: ["data:/data"], networks: ["back"] },
  },
  networks: { front: null, back: null },
  volumes: { data: { labels: { kind: "data" } } },
};

const SETTINGS: Readonly<Record<string, string>>[] = [
  ALL_LABS,
  { labs: '["swarm"]' },
  {
    labs: '["swarm","app"]',
    app: JSON.stringify({
      files: [writeProject(SHOP, { Dockerfile: "FROM scratch\n" })],
      host: "docker-node1",
      placement: { db: "docker-node2" },
    }),
  },
  { labs: '["overlay"]', overlay: '{"practiceNodes":"vm"}' },
];

/**
 * Returns every resource of all labs as `OuterType$InnerType::name`, which is how users' Pulumi
 * states identify the resource.
 */
async function names(): Promise<string[]> {
  const all = new Set<string>();
  for (const settings of SETTINGS) {
    const { requests } = await buildWithMocks("practice", settings);
    const typesOf = (each: Request): string => {
      // Under mocks, a parent's URN lacks some of its ancestors' types, so walk up the parents.
      const [types = "", name] = each.getParent().split("::").slice(2);
      const parent = requests.find(
        (other) => other.getName() === name && other.getType() === types.split("$").at(-1),
      );
      return parent ? `${typesOf(parent)}$${each.getType()}` : each.getType();
    };
    for (const each of requests) all.add(`${typesOf(each)}::${each.getName()}`);
  }
  return [...all].sort();
}

describe("the resources in users' Pulumi states", () => {
  it("keep the types and names that stored.json records", async () => {
    const recorded: string[] = JSON.parse(
      readFileSync(new URL("stored.json", import.meta.url), "utf8"),
    );
    const now = await names();
    assert.deepEqual(
      recorded.filter((name) => !now.includes(name)),
      [],
      "an upgrade would delete these resources with their data. Give their successors an " +
        "alias (componentOptions) or migrate the state (components/internal/compat/), then update " +
        "stored.json",
    );
    assert.deepEqual(
      now.filter((name) => !recorded.includes(name)),
      [],
      "these resources are new: add them to stored.json",
    );
  });
});
