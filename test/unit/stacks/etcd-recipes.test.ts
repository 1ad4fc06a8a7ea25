import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { settingPaths } from "../../../stacks/settings/config.ts";
import { unusedSettings } from "../../../stacks/settings/unused.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { buildWithMocks } from "../built.ts";
import { textOf } from "../mocks.ts";

const PAGE = readFileSync(join(PROJECT, "docs/guides/operating-etcd.md"), "utf8");

describe("the settings in docs/guides/operating-etcd.md", () => {
  for (const lab of ["etcd", "overlay"]) {
    it(`renew the certificates and install an archive in the lab ${lab}`, async () => {
      const recipes = [...PAGE.matchAll(/--path dockernet:LAB\.(\w+)\.(\w+) (\S+)/g)];
      const settings = Object.fromEntries(
        recipes.map(([, group, key = "", value]) => [group, { [key]: value }]),
      );
      const raw = {
        labs: JSON.stringify([lab]),
        [lab]: JSON.stringify({ ...settings, tls: true }),
      };
      const { seen, config } = await buildWithMocks("mine", raw);
      const lines = seen.flatMap(({ inputs }) => textOf(inputs.stdin).split("\n"));
      assert.ok(lines.includes(`ROTATION='${settings.certificates.rotation}'`));
      assert.ok(lines.includes("SOURCE='archive'"));
      assert.deepEqual(unusedSettings({ ...config, given: settingPaths(raw) }), []);
    });
  }
});
