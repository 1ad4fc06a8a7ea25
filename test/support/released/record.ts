import { dirname, join } from "node:path";
import { builtImage } from "../../../stacks/environment/images.ts";
import { main } from "../../../toolchain/main.ts";
import { SetupError } from "../../../toolchain/step.ts";
import { writeFiles } from "../compose/projects.ts";
import { bringImages } from "../images/bring.ts";
import { imagesFrom } from "../images/origin.ts";
import { checkOut } from "./checkout.ts";
import { LABS } from "./releases.ts";
import { STORED_COMPOSE_FILE, writeStored } from "./stored.ts";

/** Returns the files of a Compose project that has a job, a sidecar and every kind of mount. */
const applicationOf = (image: string) => ({
  "compose.yaml": {
    services: {
      db: { image, init: true, volumes: ["data:/data", "/cache", "./db:/db", "../shared:/shared"] },
      migration: { image, command: ["true"] },
      site: {
        image,
        init: true,
        user: "1000",
        command: ["httpd", "-f", "-p", "8000", "-h", "/site"],
        environment: { PASSWORD: "a-recorded-password" },
        ports: ["8000:8000"],
        volumes: ["./site:/site:ro", "./uploads:/uploads"],
        depends_on: { migration: { condition: "service_completed_successfully" } },
      },
      sidecar: { image, init: true, network_mode: "service:site" },
    },
    volumes: { data: null },
  },
  "site/index.html": "hello\n",
  "uploads/first": "seed\n",
});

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
    await bringImages(["tiny"]);
    const application = applicationOf(String(builtImage("tiny", imagesFrom())));
    writeFiles(join(clone.folder, dirname(STORED_COMPOSE_FILE)), application);
    const app = { files: [STORED_COMPOSE_FILE], host: "docker-node1" };
    clone.settle(environment, { labs: [...LABS, "app"], app });
    await clone.shell(`npm start -- ${environment}`);
    writeStored(commit, {
      environment,
      application,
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
