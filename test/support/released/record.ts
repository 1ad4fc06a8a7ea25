import { globSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { builtImage } from "../../../stacks/environment/images.ts";
import { main } from "../../../toolchain/main.ts";
import { SetupError } from "../../../toolchain/step.ts";
import { writeFiles } from "../compose/projects.ts";
import { makeBareHosts } from "../hosts/bareHosts.ts";
import { makeTeam } from "../hosts/colleague.ts";
import {
  createShop,
  makeShopOwner,
  privateAddressAnswers,
  type ShopOwner,
} from "../hosts/templateProject.ts";
import { bringImages } from "../images/bring.ts";
import { imagesFrom } from "../images/origin.ts";
import { tarballOf } from "../package/packed.ts";
import {
  ALL_PARTS,
  ETCD_VMS,
  makeVmProject,
  PASSPHRASE,
  STACK,
  SWARM_VMS,
} from "../vms/project.ts";
import { keepAnswers, recordings } from "./answers.ts";
import { checkOut } from "./checkout.ts";
import { LABS } from "./releases.ts";
import { STORED_COMPOSE_FILE, templateRecording, vmsRecording, writeStored } from "./stored.ts";

/** Returns the files of a Compose project that has a job, a sidecar and every kind of mount. */
const applicationOf = (image: string) => ({
  "compose.yaml": {
    services: {
      db: {
        image,
        init: true,
        volumes: ["data:/data", "/cache", "./db:/db", "/srv/shared:/shared"],
      },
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

async function recordLabs(commit: string): Promise<void> {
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
  } finally {
    await clone
      .shell(`npx pulumi destroy --yes --skip-preview -s ${environment}`)
      .finally(clone.remove);
  }
}

async function recordTemplate(commit: string): Promise<void> {
  const tarball = await tarballOf(commit);
  const hosts = await makeBareHosts("trixie", { cloud: "two-interfaces" });
  const team = makeTeam();
  let owner: ShopOwner | undefined;
  try {
    owner = await makeShopOwner("owner", team, hosts, tarball);
    await createShop(owner, hosts, privateAddressAnswers(hosts));
    await owner.runs(`pulumi config set --secret dbPassword a-recorded-password
      pulumi up --yes --skip-preview`);
    const folder = join(owner.home, "shop");
    const read = (file: string) => readFileSync(join(folder, file), "utf8");
    const files = globSync("{.env,Pulumi.yaml,index.ts,compose.yaml,nginx.conf,web/*}", {
      cwd: folder,
    });
    writeStored(templateRecording(commit), {
      environment: "production",
      application: Object.fromEntries(files.map((file) => [file, read(file)])),
      passphrase: team.env.PULUMI_CONFIG_PASSPHRASE ?? "",
      settings: read("Pulumi.production.yaml"),
      state: await owner.runs("pulumi stack export"),
    });
  } finally {
    owner?.remove();
    await hosts.remove();
  }
}

async function recordVms(commit: string): Promise<void> {
  // 1.3.0 waits for a new VM only with `bootSec`.
  const options = { release: commit, parts: ALL_PARTS, bootSec: 120 };
  const project = await makeVmProject([...ETCD_VMS, ...SWARM_VMS], options);
  try {
    await project.runs("pulumi up --yes --skip-preview");
    writeStored(vmsRecording(commit), {
      environment: STACK,
      passphrase: PASSPHRASE,
      settings: await project.runs(`cat Pulumi.${STACK}.yaml`),
      state: await project.runs("pulumi stack export"),
    });
  } finally {
    await project.remove();
  }
}

const RECORDINGS = { template: recordTemplate, labs: recordLabs, vms: recordVms };

/**
 * Implements `npm run record -- COMMIT [RECORDING]`: deploys a project from `template-hosts`, an
 * environment and a program with its own VMs with a released commit, and saves their Pulumi states
 * and the readers' answers for the tests of upgrades.
 */
await main(async () => {
  const [commit, only, ...rest] = process.argv.slice(2);
  const chosen = Object.entries(RECORDINGS).filter(([name]) => name === (only ?? name));
  if (commit === undefined || chosen.length === 0 || rest.length > 0)
    throw new SetupError(`usage: npm run record -- COMMIT [${Object.keys(RECORDINGS).join("|")}]`);
  for (const [, record] of chosen) await record(commit);
  for (const name of recordings()) if (name.startsWith(commit)) keepAnswers(name);
  return 0;
});
