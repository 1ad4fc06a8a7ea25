import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { EtcdCluster } from "../../../components/etcd/EtcdCluster.ts";
import { DockerEngine } from "../../../components/host/DockerEngine.ts";
import { BUILDS } from "../../../index.ts";
import { checkSettings } from "../../../lab/operate/state/checkSettings.ts";
import { parseSettingsFile } from "../../../lab/operate/state/settingsFile.ts";
import { buildLabs } from "../../../stacks/environment/buildLabs.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { HOST_KEY } from "../../support/hosts/hostKey.ts";
import {
  type Registered,
  recordResources,
  refusalOf,
  resolved,
  settled,
} from "../../support/stacks/registered.ts";
import { scratchFolder } from "../../support/workshop.ts";

const host = { kind: "local" } as const;
const IDENTITY = { project: "dockernet", stack: "mine" };

/** Returns, for each resource input that contains the password, true if the input is a secret. */
const secrecy = (seen: readonly Registered[]): boolean[] =>
  seen
    .flatMap(({ inputs }) => Object.values(inputs))
    .filter((value) => JSON.stringify(value).includes("hush"))
    .map((value) => pulumi.runtime.isRpcSecret(value));

describe("the URL of an archive", () => {
  it("is a secret if it is passed as a secret, or contains credentials or a query string", async () => {
    for (const url of [
      pulumi.secret("https://mirror/hush"),
      "https://me:hush@mirror/a",
      "https://mirror/a?key=hush",
    ]) {
      const seen = await recordResources();
      const engine = new DockerEngine("engine", { host, archive: { url } });
      const members = [{ memberName: "one", address: "10.0.0.1", host }];
      const etcd = new EtcdCluster("etcd", {
        members,
        tls: false,
        source: { kind: "archive", version: "3.5.21", url },
      });
      await resolved(pulumi.all([engine.version, etcd.clientUrls]));
      assert.deepEqual(secrecy(seen), [true, true]);
    }
  });

  it("has its password hidden in the error for an unsupported scheme", async () => {
    const make = () =>
      new DockerEngine("engine", { host, archive: { url: "ftp://me:hush@mirror/a" } });
    assert.doesNotMatch(refusalOf(await recordResources(), make), /hush/);
  });

  it("may be an encrypted value in the settings file", () => {
    const engine = "engine: { url: { secure: AAAB } }";
    const archive = "archive: { version: 3.5.21, url: { secure: AAAB } }";
    for (const [lab, own] of Object.entries({
      overlay: `${engine}, ${archive}`,
      swarm: engine,
      etcd: archive,
    })) {
      const { values, problems } = parseSettingsFile(
        "",
        Buffer.from(`config: { labs: [${lab}], ${lab}: { ${own} } }`),
      );
      assert.deepEqual([problems, Object.keys(checkSettings("mine", values))], [[], ["config"]]);
    }
  });

  it("stays secret from the settings to the scripts, and appears in no stack output", async () => {
    const seen = await recordResources(IDENTITY);
    const url = "https://mirror/hush";
    const keyFile = join(scratchFolder(), "key");
    execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]);
    const raw = {
      labs: '["overlay"]',
      overlay: JSON.stringify({ tls: false, engine: { url }, archive: { version: "3.5.21", url } }),
      hosts: JSON.stringify(
        [1, 2].map((n) => ({
          name: `h${n}`,
          address: `10.0.0.${n}`,
          hostKey: HOST_KEY,
          keyFile,
        })),
      ),
    };
    const outputs = pulumi.output(
      buildLabs(BUILDS, { ...parseConfig(IDENTITY, raw, "debian"), secret: true }),
    );
    assert.doesNotMatch(JSON.stringify(await resolved(outputs)), /hush/);
    await settled(seen);
    assert.deepEqual(secrecy(seen), [true, true, true, true]);
  });
});
