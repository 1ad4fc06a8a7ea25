import assert from "node:assert/strict";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { quote } from "../../components/internal/util/quote.ts";
import { run } from "../../components/internal/util/run.ts";
import type { BareHosts } from "../../test/support/hosts/bareHosts.ts";
import { makeTeam } from "../../test/support/hosts/colleague.ts";
import {
  createShop,
  makeShopOwner,
  privateAddressAnswers,
  type ShopOwner,
} from "../../test/support/hosts/templateProject.ts";
import { tarballOf } from "../../test/support/package/packed.ts";
import { presentCompose } from "../../toolchain/compose.ts";
import { dockerOverSsh } from "../dockerOverSsh.ts";

/** Something that deploys the template's application, or is a reference for that. */
export interface Subject {
  readonly name: string;
  /** Deploys what has changed. */
  up(): Promise<unknown>;
  /** Undefined if the subject deploys no application. */
  readonly site?: { readonly folder: string; readonly port: number };
}

export const UP = "pulumi up --yes";

/** Creates a user with `template-hosts` from a released commit, or by default from this checkout. */
export async function shopOwnerOn(
  hosts: BareHosts,
  port: number,
  commit?: string,
): Promise<ShopOwner> {
  const { plain: owner } = await makeShopOwner("bench", makeTeam(), hosts, await tarballOf(commit));
  const answers = ["dbPassword=a-password", `port=${port}`, ...privateAddressAnswers(hosts)];
  // Stacks of the same name would claim the same containers.
  await createShop(owner, hosts, answers, `port${port}`);
  await owner.runs("pulumi config set --secret dbPassword a-password");
  return owner;
}

/** Returns the size of the file in which the backend keeps the owner's only stack of the template. */
export async function stateKiBOf(owner: ShopOwner): Promise<number> {
  const bytes = await owner.runs(
    // biome-ignore lint/suspicious/noTemplateCurlyInString: shell code
    'cat "${PULUMI_BACKEND_URL#file://}"/.pulumi/stacks/shop/*.json | wc -c',
  );
  return Math.round(Number(bytes) / 1024);
}

export const templateOf = (name: string, owner: ShopOwner, port: number): Subject => ({
  name,
  up: () => owner.runs(UP),
  site: { folder: join(owner.home, "shop"), port },
});

/** Returns a TypeScript program that only loads Pulumi's SDK, with the template's settings. */
export async function emptyProgram(owner: ShopOwner): Promise<Subject> {
  await owner.runs(`mkdir ../empty; cp package.json tsconfig.json ../empty; cd ../empty
    ln -s ../shop/node_modules .
    printf '%s\\n' 'name: empty' 'runtime: nodejs' >Pulumi.yaml
    printf '%s\\n' 'import * as pulumi from "@pulumi/pulumi";' 'export const stack = pulumi.getStack();' >index.ts
    pulumi stack init empty`);
  return { name: "empty program", up: () => owner.runs(`cd ../empty; ${UP}`) };
}

/** Returns Compose with the template's files. Compose runs all services on the first host. */
export async function composeOverSsh(
  hosts: BareHosts,
  owner: ShopOwner,
  work: string,
  port: number,
): Promise<Subject> {
  const folder = join(work, "compose");
  for (const path of ["compose.yaml", "nginx.conf", "web", ".env"])
    cpSync(join(owner.home, "shop", path), join(folder, path), { recursive: true });
  // Compose does not copy the files that a service mounts.
  const mounted = join(folder, "nginx.conf");
  const text = readFileSync(mounted, "utf8");
  await hosts.on("h1", `mkdir -p ${quote(folder)}; printf %s ${quote(text)} >${quote(mounted)}`);

  const { user, hostKey, keyFile } = hosts.settings[0] ?? assert.fail();
  const login = { address: hosts.sshAddress("h1"), hostKey, keyFile };
  const env = { ...dockerOverSsh(login, work, user), PORT: `${port}`, DB_PASSWORD: "a-password" };
  const [program = "", ...words] = presentCompose() ?? [];
  return {
    name: "Compose",
    up: () => run(program, [...words, "up", "--build", "--wait"], { env, cwd: folder }),
    site: { folder, port },
  };
}

export function writeGreeting(folder: string, greeting: string): void {
  const file = join(folder, "web/app.py");
  writeFileSync(file, readFileSync(file, "utf8").replace(/Hello[^!]*/, `Hello ${greeting}`));
}
