import { main } from "../../../toolchain/main.ts";
import { SetupError } from "../../../toolchain/step.ts";
import { checkOut } from "./checkout.ts";
import { LABS } from "./releases.ts";
import { writeStored } from "./stored.ts";

/**
 * Implements `npm run record -- COMMIT`: deploys an environment with a released commit, and saves
 * the Pulumi state for test/gate/released.test.ts.
 */
await main(async () => {
  const [commit, ...rest] = process.argv.slice(2);
  if (commit === undefined || rest.length > 0)
    throw new SetupError("usage: npm run record -- COMMIT");
  const environment = `test-${commit}`;
  const clone = await checkOut(commit);
  try {
    clone.settle(environment, { labs: LABS });
    await clone.shell(`npm start -- ${environment}`);
    writeStored(commit, {
      environment,
      passphrase: await clone.shell("cat .dockernet/passphrase"),
      settings: await clone.shell(`cat stacks/Pulumi.${environment}.yaml`),
      state: await clone.shell(`npx pulumi stack export -s ${environment}`),
    });
    return 0;
  } finally {
    await clone
      .shell(`npx pulumi destroy --yes --skip-preview -s ${environment}`)
      .finally(clone.remove);
  }
});
