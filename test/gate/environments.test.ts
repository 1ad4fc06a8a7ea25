import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readSettingsFile } from "../../lab/operate/state/settingsFile.ts";
import { offlineModel } from "../../lab/teach/picture/model.ts";
import { drawSvgWithLegend } from "../../lab/teach/picture/svg.ts";
import { parseConfig, settingPaths } from "../../stacks/settings/config.ts";
import { unusedSettings } from "../../stacks/settings/unused.ts";
import { CHECKOUT_DATA_FOLDER, PROJECT } from "../../toolchain/environment.ts";
import { naming } from "../support/assertions.ts";
import { HOST_KEY as hostKey } from "../support/hosts/hostKey.ts";
import { scratchFolder } from "../support/workshop.ts";
import { buildWithMocks } from "../unit/built.ts";

// These tests are not among the unit tests, because users edit the files and then run `npm test`.

const fileOf = (stack: string) => readSettingsFile(stack) ?? assert.fail(stack);

function filledInProd(): Record<string, string> {
  const keyFile = join(scratchFolder(), "key");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]);
  const { values } = fileOf("prod");
  const hosts = JSON.parse(values.hosts ?? "").map((host: object, index: number) => ({
    ...host,
    address: `10.0.8.1${index + 1}`,
    user: "admin",
    hostKey,
    keyFile,
  }));
  return { ...values, hosts: JSON.stringify(hosts) };
}

describe("the settings files that come with the repository", () => {
  for (const stack of ["dev", "prod", "vms"]) {
    it(`${stack} is tracked, and has no passphrase's salt`, () => {
      const { salt, problems } = fileOf(stack);
      assert.deepEqual({ salt, problems }, { salt: undefined, problems: [] });
      execFileSync("git", ["ls-files", "--error-unmatch", `stacks/Pulumi.${stack}.yaml`], {
        cwd: PROJECT,
      });
    });
  }

  it("prod is refused with each value that is still to be filled in", () => {
    assert.throws(
      () => parseConfig({ project: "dockernet", stack: "prod" }, fileOf("prod").values),
      naming("hosts.0.address", "hosts.0.user", "hosts.1.address", "hosts.1.user"),
    );
  });

  const CASES = [
    ["dev", () => fileOf("dev").values, "docker-node", ""],
    ["prod", filledInProd, "node", "dockernet-prod-"],
  ] as const;
  for (const [stack, settingsOf, node, prefix] of CASES) {
    it(`${stack} has two members, an overlay, flask, redis and one nginx`, async () => {
      const values = settingsOf();
      const { topology, config } = await buildWithMocks(stack, values);
      const onHosts = topology.nodes.filter(({ id, lab }) => lab && id.includes("@"));
      assert.deepEqual(
        onHosts.map(({ id }) => id).sort(),
        [
          `container:dockernet-${stack}-flask-redis@${node}1`,
          `container:dockernet-${stack}-redis@${node}2`,
          `container:dockernet-${stack}-web@${node}1`,
          `member:${prefix}${node}1@${node}1`,
          `member:${prefix}${node}2@${node}2`,
          `network:${prefix}demo@${node}1`,
          `network:${prefix}demo@${node}2`,
          `network:dockernet-${stack}-ports-net@${node}1`,
          `port:0.0.0.0:5000@${node}1`,
          `port:0.0.0.0:80@${node}1`,
        ].sort(),
      );
      assert.deepEqual(unusedSettings({ ...config, given: settingPaths(values) }), []);
    });
  }

  it("prod looks exactly as in docs/two-machines.svg", async () => {
    const { topology } = await buildWithMocks("prod", filledInProd());
    mkdirSync(CHECKOUT_DATA_FOLDER, { recursive: true });
    const drawn = join(CHECKOUT_DATA_FOLDER, "two-machines.svg");
    const model = offlineModel("prod", topology);
    const isShown = (id: string) => /^(host|member|port):|(-web|-redis|-demo)@/.test(id);
    // In this order, Graphviz puts node1 on top.
    const nodes = model.nodes.filter(({ id }) => isShown(id)).reverse();
    const links = model.links.filter(({ from, to }) => isShown(from) && isShown(to));
    writeFileSync(drawn, await drawSvgWithLegend({ ...model, nodes, links }));
    const isSame =
      readFileSync(drawn, "utf8") === readFileSync(join(PROJECT, "docs/two-machines.svg"), "utf8");
    assert.ok(isSame, `copy ${drawn} to docs/`);
  });
});
