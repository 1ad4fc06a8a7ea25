import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import { renamedStackProblem } from "../../../components/host/data/renamedStack.ts";
import { parseAssignments } from "../../../components/internal/state/variables.ts";
import { nameIn } from "../../../components/internal/util/urn.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { composeCommand, writeFiles } from "../../support/compose/projects.ts";
import { readStored, templateRecording } from "../../support/released/stored.ts";
import {
  inputsOf,
  recordResources,
  resolved,
  settled,
  textOf,
} from "../../support/stacks/registered.ts";
import { scratchFolder } from "../../support/workshop.ts";

const REMOTE = "command:remote:Command";
const FOLDER = join(PROJECT, "template-hosts");
const TEMPLATE: Record<string, unknown> = Object.fromEntries(
  globSync("{*.*,web/*}", { cwd: FOLDER }).map((file) => [
    file,
    readFileSync(join(FOLDER, file), "utf8"),
  ]),
);
const ANSWERS = {
  user: "admin",
  node1Address: "198.51.100.11",
  node2Address: "198.51.100.12",
  node1HostKey: "ssh-ed25519 AAAA",
  node2HostKey: "ssh-ed25519 BBBB",
  port: "80",
  dbPassword: "a-password",
};

/** Runs a project under Pulumi's mocks, with this checkout as the package dockernet. */
async function runProject({ files = TEMPLATE, project = "shop", answers = {} }) {
  const folder = scratchFolder();
  const program = String(files["index.ts"])
    .replace('"dockernet"', JSON.stringify(join(PROJECT, "components/index.ts")))
    .replace('"@pulumi/pulumi"', JSON.stringify(import.meta.resolve("@pulumi/pulumi")))
    .replace(
      '["compose.yaml"]',
      `["${folder}/compose.yaml"], composeCommand: ${JSON.stringify(composeCommand())}`,
    );
  writeFiles(folder, { ...files, "program.mts": program });
  const seen = await recordResources({ project, stack: "production" });
  const settings = Object.entries({ ...ANSWERS, ...answers }).map(([key, value]) => [
    `${project}:${key}`,
    value,
  ]);
  pulumi.runtime.setAllConfig(Object.fromEntries(settings), [`${project}:dbPassword`]);
  const messages: string[] = [];
  // Under Pulumi's mocks, pulumi.log writes to the console.
  for (const level of ["log", "warn"] as const)
    mock.method(console, level, (text: string) => messages.push(text));
  try {
    await resolved((await import(join(folder, "program.mts"))).services);
    await settled(seen);
  } finally {
    mock.restoreAll();
    pulumi.runtime.setAllConfig({}, []);
  }
  return { seen, messages: messages.join("\n") };
}

describe("a project from template-hosts", () => {
  it("takes a private address or else the SSH address, and a project name with a dot", async () => {
    const answers = { node1PrivateAddress: "10.0.1.5", node2PrivateAddress: "" };
    const { seen, messages } = await runProject({ project: "_Example.com", answers });
    const nodes = ["swarm-node1", "swarm-node2"].map((name) =>
      parseAssignments(textOf(inputsOf(seen, REMOTE, name).stdin)),
    );
    assert.deepEqual(
      nodes.map(({ ADDRESS }) => ADDRESS),
      ["10.0.1.5", ANSWERS.node2Address],
    );
    assert.equal(nodes[0]?.POOLS, "10.61.0.0/16");
    assert.ok(seen.some(({ inputs }) => inputs.name === "example-com-production-db-1"));
    assert.doesNotMatch(messages, /dbPassword|127\.0\.0\.1/);
  });

  it("names a port on the loopback once", async () => {
    const compose = String(TEMPLATE["compose.yaml"]).replace("0.0.0.0:", "");
    const { messages } = await runProject({ files: { ...TEMPLATE, "compose.yaml": compose } });
    assert.deepEqual(messages.match(/0\.0\.0\.0|a-password/g), ["0.0.0.0"]);
  });

  it("publishes the proxy's port on all addresses, and an added port only on the loopback", async () => {
    const cache = 'services:\n  cache: {image: redis, ports: ["6379:6379"]}';
    const compose = String(TEMPLATE["compose.yaml"]).replace("services:", cache);
    const { seen } = await runProject({ files: { ...TEMPLATE, "compose.yaml": compose } });
    const ports = seen.flatMap(({ inputs }) => inputs.ports ?? []);
    assert.deepEqual(ports.map(({ ip, external }) => `${ip}:${external}`).sort(), [
      "0.0.0.0:80",
      "127.0.0.1:6379",
    ]);
  });

  it("names the volume after the setting appProjectName, as does a project of 1.2.0 with the printed edit", async () => {
    const message = renamedStackProblem(
      {
        formerOwner: "shop/former",
        owner: "shop/production",
        former: [{ kind: "volume", value: "shop-former_data" }],
        planned: [{ kind: "volume", value: "shop-production_data" }],
      },
      { resource: "app", argument: "projectName", formerValue: "shop-former" },
    );
    const [, key = "", value] = /--plaintext (\S+) (\S+)/.exec(`${message}`) ?? assert.fail();
    const [edit] = /new pulumi.*/.exec(`${message}`) ?? assert.fail();
    const { application: older = {} } = readStored(templateRecording("e43d33a3"));
    const edited = String(older["index.ts"]).replace("projectName:", `$& ${edit}`);
    for (const files of [TEMPLATE, { ...older, "index.ts": edited }]) {
      const { seen } = await runProject({ files, answers: { [key]: value } });
      const volumes = JSON.stringify(seen.map(({ inputs }) => inputs.volumes));
      assert.deepEqual(volumes.match(/[\w-]+_data/g), ["shop-former_data"]);
    }
  });

  it("of 1.2.0 declares every remote step and Docker object of its stored state, and adds only the guards", async () => {
    const { application: files, state } = readStored(templateRecording("e43d33a3"));
    const { seen } = await runProject({ files });
    const isOnHost = ({ type }: { type: string }) => type === REMOTE || type.startsWith("docker:");
    const stored: { urn: string; type: string }[] = JSON.parse(state).deployment.resources;
    const before = stored.filter(isOnHost).map(({ urn }) => nameIn(urn));
    assert.deepEqual(
      seen
        .filter(isOnHost)
        .map(({ name }) => name)
        .sort(),
      [...before, "swarm-guard-of-node1", "swarm-guard-of-node2"].sort(),
    );
  });
});
