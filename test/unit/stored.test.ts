import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { writeProject } from "../support/compose/projects.ts";
import { ALL_LABS, built } from "./built.ts";
import type { Request } from "./mocks.ts";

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
 * The resources of all labs, as the states of users have them: their types from the outermost one,
 * and their names.
 */
async function names(): Promise<string[]> {
  const all = new Set<string>();
  for (const settings of SETTINGS) {
    const { requests } = await built("practice", settings);
    const typesOf = (each: Request): string => {
      // The mocks' URN of a parent has its own type, but not those of all around it.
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

describe("what users have in their state", () => {
  it("keeps its names", async () => {
    const recorded: string[] = JSON.parse(
      readFileSync(new URL("stored.json", import.meta.url), "utf8"),
    );
    const now = await names();
    assert.deepEqual(
      recorded.filter((name) => !now.includes(name)),
      [],
      "these would be deleted with their data: give what has taken their place an alias (componentOptions), or change the state " +
        "(components/compat/); then replace them in stored.json",
    );
    assert.deepEqual(
      now.filter((name) => !recorded.includes(name)),
      [],
      "these are new: add them to stored.json",
    );
  });
});
