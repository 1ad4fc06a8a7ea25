import assert from "node:assert/strict";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { writeFiles } from "../../support/compose/projects.ts";
import { tarballOf } from "../../support/package/packed.ts";
import { installStock, NEWEST } from "../../support/stock.ts";
import { scratchFolder } from "../../support/workshop.ts";

const COMMIT =
  "git init -q; git add .; git -c user.name=test -c user.email=test@localhost commit -qm test";

describe(`the templates of the installed package, with npm ${NEWEST.npm}`, function () {
  this.timeout(600_000);
  const folder = scratchFolder();
  let PATH: string;
  const sh = (script: string) => run("sh", ["-euc", script], { cwd: folder, env: { PATH } });

  before(async () => {
    PATH = `${await installStock(NEWEST)}:${process.env.PATH}`;
    // npm's rule is about any package from git, so a small package saves the compilation.
    writeFiles(join(folder, "repository"), {
      "package.json": '{"name":"from-git","version":"1.0.0"}',
    });
    await sh(`npm install --prefix installed --legacy-peer-deps ${await tarballOf()}
      cd repository; ${COMMIT}`);
  });

  for (const template of ["template", "template-hosts"]) {
    it(`${template} commits no package, .env or key, and npm ci installs from git in a second clone`, async () => {
      await sh(`pulumi new ${folder}/installed/node_modules/dockernet/${template} --generate-only --yes --name shop --dir ${template}
        cd ${template}; mkdir .keys sub; touch .env sub/.env .keys/dev
        npm install --allow-git=all git+file://${folder}/repository; ${COMMIT}`);
      assert.equal(await sh(`git -C ${template} ls-files node_modules .env sub .keys`), "");
      await sh(`git clone ${template} ${template}-clone; cd ${template}-clone
        npm ci; test -d node_modules/from-git`);
      await assert.rejects(sh(`cd ${template}-clone; rm .npmrc; npm ci`), /EALLOWGIT/);
    });
  }
});
