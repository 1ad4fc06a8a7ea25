import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../components/internal/util/run.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { NEWEST } from "../support/released/releases.ts";
import { compileVersions } from "../support/released/types.ts";

/** package-contents.test.ts asserts that this file has the declarations of the built package. */
const REPORT = "docs/reference/api.txt";
const reportAt = (commit: string) => run("git", ["show", `${commit}:${REPORT}`], { cwd: PROJECT });

/** A program for 1.1.0 after the steps of docs/guides/upgrading-old-releases.md. It must compile. */
const UPGRADED_PROGRAM = `
const host: Host = { kind: "local" };
const node: SwarmNode & { address: string } = { nodeName: "a", address: "10.0.0.1", host };
const address: string = node.address;
new SwarmCluster("swarm", { nodes: [node] });
const user: Required<SwarmNetworkUser> = { host, image: "a" };
const image: pulumi.Input<string> = user.image;
const container: Omit<ComposeContainer, "host" | "urls"> =
  { containerId: "0", containerName: "a", address, hostPorts: {} };
`;

const CHANGES = [
  ["interface A { a: string }", "interface A { a: string; b?: 1 }", []],
  ["interface A { a: string }", "interface A { a: string; b: 1 }", ["pass A"]],
  ["interface A { a: string }", "interface A { a?: string }", ["read A.a"]],
  ["interface A { a: 1 | 2 }", "interface A { a: 1 }", ["pass A.a"]],
  ["interface A { a?: { b: 1; c?: 1 }[] }", "interface A { a?: { b: 1 }[] }", ["missing A.a.c"]],
  ["type A = 1", "type B = 1", ["missing A"]],
  ["class A { a: 1 }", "class A { a: 1; b: 1 }", []],
  ["class A { a: pulumi.Output<1> }", "class A { a: pulumi.Output<1 | 2> }", ["read A"]],
  ["const f: (a: 1 | 2) => 1", "const f: (a: 1) => 1", ["read f"]],
] as const;

describe("the exported types", function () {
  this.timeout(120_000);
  let breaks: ReturnType<typeof compileVersions>;

  before(async () => {
    const samples = CHANGES.flatMap(([former, current], index) => [
      [`former${index}`, `export declare ${former}`],
      [`current${index}`, `export declare ${current}`],
    ]);
    breaks = compileVersions({
      ...Object.fromEntries(samples),
      "1.1.0": await reportAt("dbe16987"),
      released: await reportAt(NEWEST.commit),
      current: readFileSync(join(PROJECT, REPORT), "utf8") + UPGRADED_PROGRAM,
    });
  });

  it("can be read and passed as in the newest release", () => {
    assert.deepEqual(breaks("released", "current"), []);
  });

  it("differ from 1.1.0 only where the guide has an upgrade step", () => {
    assert.deepEqual(breaks("1.1.0", "current"), [
      "pass ComposeContainer",
      "read SwarmClusterArgs.nodes.address",
      "read SwarmClusterArgs.nodes.dataAddress",
      "read SwarmNetworkArgs.users.image",
      "read SwarmNetworkUser.image",
      "read SwarmNode.address",
      "read SwarmNode.dataAddress",
      "read SwarmPlace.address",
      "read SwarmPlace.dataAddress",
    ]);
  });

  for (const [index, [former, current, expected]] of CHANGES.entries()) {
    it(`from ${former} to ${current} break [${expected}]`, () => {
      assert.deepEqual(breaks(`former${index}`, `current${index}`), expected);
    });
  }
});
