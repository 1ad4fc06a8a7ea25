import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { settingPaths } from "../../../stacks/settings/config.ts";
import { unusedSettings } from "../../../stacks/settings/unused.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { naming } from "../../support/assertions.ts";
import { textOf } from "../../support/stacks/registered.ts";
import { buildWithMocks } from "../built.ts";

const PAGE = readFileSync(join(PROJECT, "docs/guides/operating-etcd.md"), "utf8");

describe("the settings compaction, metricsPort and clients", () => {
  const settings = { compaction: "72h", metricsPort: 2381, clients: ["shop"], tls: true };
  for (const lab of ["etcd", "overlay"]) {
    const build = (edit = {}) =>
      buildWithMocks("mine", {
        labs: JSON.stringify([lab]),
        [lab]: JSON.stringify({ ...settings, ...edit }),
      });

    it(`reach the members and the outputs in the lab ${lab}`, async () => {
      const { seen, urls, etcdClients } = await build();
      const scripts = seen.map(({ inputs }) => textOf(inputs.stdin)).join("\n");
      for (const line of [/retention=72h'$/m, /^METRICS_PORT='2381'$/m, /^CLIENTS='shop'$/m])
        assert.ok(line.test(scripts), String(line));
      assert.match(urls["metrics-docker-node1"] ?? "", /^http:.*:2381\/metrics$/);
      assert.ok(etcdClients && (await pulumi.isSecret(etcdClients)));
    });

    it(`give a client its prefixes, on the archive, in the lab ${lab}`, async () => {
      const { seen } = await build({ clients: [{ name: "shop", prefixes: { "/": "read" } }] });
      const scripts = seen.map(({ inputs }) => textOf(inputs.stdin)).join("\n");
      for (const line of [/^permission shop read Lw== MA==/m, /^SOURCE='archive'$/m])
        assert.ok(line.test(scripts), String(line));
    });

    it(`are refused by name in the lab ${lab}`, async () => {
      for (const [edit, setting] of [
        [{ compaction: "1" }, "compaction"],
        [{ metricsPort: 2380 }, "metricsPort"],
        [{ clients: ["root"] }, "clients"],
        [{ clients: [{ name: "shop", prefixes: { "/": "all" } }] }, "clients"],
        [{ tls: false }, "clients"],
      ] as const)
        await assert.rejects(build(edit), naming(`${lab}.${setting}`));
    });
  }
});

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
