import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import { verify } from "../../../lab/verify/checks/verify.ts";
import { eventually } from "../assertions.ts";
import { type Environment, failures } from "./environment.ts";
import { type Mutation, mutationsOf } from "./mutations.ts";
import { sharedEnvironment } from "./singleHost.ts";

/** Waits until every container is healthy, so that an earlier test does not affect the next. */
async function becomesHealthy({ name }: Environment): Promise<void> {
  const filters = ["health=starting", "health=unhealthy", `name=dockernet-${name}-`];
  const options = filters.flatMap((filter) => ["--filter", filter]);
  await eventually(async () =>
    assert.equal(await run("docker", ["ps", "--quiet", ...options]), ""),
  );
}

/** Returns the shared environment of the single-host labs, once all its containers are healthy. */
export async function healthyEnvironment(): Promise<Environment> {
  const lab = await sharedEnvironment();
  await becomesHealthy(lab);
  return lab;
}

interface MutationSuites {
  /** Selects the mutations. By default, every mutation gets a suite. */
  readonly only?: (mutation: Mutation) => boolean;
  /** Defines further tests, which run while the mutation is in place. */
  readonly defineTests?: (mutation: Mutation) => void;
}

/** Defines a suite for each mutation of the single-host labs, which tests `lab verify`. */
export function describeMutations({ only = () => true, defineTests }: MutationSuites): void {
  let lab: Environment;
  for (const mutation of mutationsOf(() => lab).filter(only)) {
    const { fails } = mutation;
    describe(mutation.what, () => {
      before(async () => {
        lab = await healthyEnvironment();
        await mutation.apply();
      });
      after(async () => {
        await mutation.undo();
        await becomesHealthy(lab);
        const outputs = await lab.outputs();
        const checks = outputs.checks.filter(({ id }) => fails.includes(id));
        await eventually(async () =>
          assert.deepEqual(failures(await verify({ ...outputs, checks })), []),
        );
      });
      it(`fails exactly the ${fails.length} expected checks`, async () => {
        const results = await lab.verify();
        const found = results
          .filter(({ passed }) => !passed)
          .map((each) => `${each.check.id}: ${each.actual}`);
        assert.deepEqual(failures(results).sort(), [...fails].sort(), found.join("\n"));
      });
      defineTests?.(mutation);
    });
  }
}
