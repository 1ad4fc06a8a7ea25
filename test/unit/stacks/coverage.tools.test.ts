import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Check } from "../../../stacks/checks/kinds.ts";
import { buildWithMocks } from "../built.ts";
import { COMPATIBLE_LABS } from "../together.ts";

describe("the Pulumi program", () => {
  it("declares valid, unique checks for every row of tutorial-coverage.md, in order", async () => {
    const labs = JSON.stringify(COMPATIBLE_LABS.toReversed());
    const outputs = await buildWithMocks("practice", { labs });
    const swarm = await buildWithMocks("swarm", { labs: '["swarm"]' });
    const app = await buildWithMocks("app", {
      labs: '["app"]',
      app: JSON.stringify({
        files: ["examples/shop/compose.yaml"],
        expect: [
          { from: "web", reaches: "db:6379" },
          { from: "proxy", blocked: "db:6379" },
          { http: "proxy:80" },
        ],
      }),
    });
    for (const { checks } of [outputs, swarm, app]) {
      for (const check of checks)
        assert.deepEqual(Check.parse(JSON.parse(JSON.stringify(check))), check);
      assert.equal(new Set(checks.map(({ id }) => id)).size, checks.length);
    }
    const tutorial = readFileSync(
      new URL("../../../docs/reference/tutorial-coverage.md", import.meta.url),
      "utf8",
    );
    const rows = [...tutorial.matchAll(/^\| (\d+\.\d+) \|/gm)].map(([, row = ""]) => row);
    assert.ok(rows.length > 20);
    const rowsOf = (checks: readonly Check[]) => [...new Set(checks.map(({ row }) => row))];
    const isSwarms = (row: string) => row.startsWith("11.");
    assert.deepEqual(
      rowsOf([...outputs.checks, ...app.checks]),
      rows.filter((row) => !isSwarms(row)),
    );
    assert.deepEqual(rowsOf(swarm.checks).filter(isSwarms), rows.filter(isSwarms));
    const shared = swarm.checks.filter(({ row }) => !isSwarms(row));
    assert.deepEqual(rowsOf(shared), ["1.1", "9.5", "9.8"]);
    for (const { lab: _, ...check } of shared) {
      const twin = outputs.checks.find(({ id }) => id === check.id);
      const same = {
        lab: "swarm",
        between: "the addresses of its hosts",
        ...(check.id === "9.8-outsider-host" && { to: "its host" }),
      };
      assert.deepEqual({ ...twin, ...same }, { ...check, ...same });
    }
  });
});
