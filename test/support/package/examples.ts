import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  defaultPort,
  defaultSubnet,
  type Identity,
  interfaceName,
} from "../../../components/internal/util/identity.ts";
import { componentsOf, publicApi } from "../../../docgen/api.ts";
import { imageSource, type ServiceName } from "../../../stacks/environment/images.ts";
import { imageOrigin } from "../../../toolchain/baseImage.ts";
import { PROJECT } from "../../../toolchain/environment.ts";

/**
 * The components whose documentation examples need a remote host, and are therefore skipped here.
 * The tests in test/full cover these components on hosts that the tests create.
 */
const ELSEWHERE = [
  "ClusterStoreEngine",
  "DockerEngine",
  "EtcdCluster",
  "ImageCopy",
  "OverlayNetwork",
  "RemoteEngine",
  "SwarmCluster",
  "SwarmNetwork",
  "SwarmService",
];
/** Matches the names of Docker objects and network namespaces in the documentation examples. */
const NAMES =
  /"(my-net|my-web|many|hits|hits-redis|hits-web|lan|server|client|outside|node1|test1|test2)"/g;
const BLOCKS = ["172.30.5.", "172.30.6.", "172.30.7.", "192.168.174.", "192.168.1.", "10.201.7."];
const PORTS = ["port: 8080", "port: 5000"];

/** Writes the script that the example of `HostScript` runs, as the reference shows the script. */
export function writeExampleScript(folder: string): void {
  const page = readFileSync(join(PROJECT, "docs/reference/HostScript.md"), "utf8");
  const [, script = ""] = /^```sh\n(.*?)^```/ms.exec(page) ?? assert.fail("the page has no script");
  writeFileSync(join(folder, "folder.sh"), script);
}

/**
 * Returns a service's image source for this machine. The build context is an absolute path, so that
 * a program in any folder can use the source.
 */
export async function sourceHere(service: ServiceName) {
  const source = imageSource(service, await imageOrigin());
  return "context" in source ? { ...source, context: join(PROJECT, source.context) } : source;
}

/**
 * Returns the Compose model for the documentation example of `Reachability`: a proxy, a web server
 * and a database on two networks.
 */
function storeOf({ stack }: Identity, build: object) {
  const tier = (networks: readonly string[]) => ({ build, init: true, networks });
  const db = { ...tier(["back"]), command: "httpd -f -p 5432" };
  return {
    name: `${stack}-store`,
    services: { proxy: tier(["front"]), web: tier(["front", "back"]), db },
    networks: { front: null, back: null },
  };
}

/**
 * Describes the program that {@link writeExamples} generates: the components, host interfaces and
 * published ports that the program uses.
 */
export interface ExampleProgram {
  readonly components: readonly string[];
  /**
   * The names of two host interfaces: the program creates `made`, and `parent` must already exist.
   */
  readonly made: string;
  readonly parent: string;
  readonly web: number;
  readonly hits: number;
}

/**
 * Writes the documentation examples of the installed package as one program, with one module per
 * example. Names, subnets, ports and interfaces are replaced so that the examples do not collide on
 * one machine, and images are replaced with this machine's images.
 */
export async function writeExamples(
  folder: string,
  unpacked: string,
  identity: Identity,
): Promise<ExampleProgram> {
  const made = interfaceName(identity, "veth-outside");
  const parent = interfaceName(identity, "parent");
  const [nginx, redis, node, tiny] = await Promise.all(
    (["nginx", "redis", "node", "tiny"] as const).map(sourceHere),
  );
  const base =
    node && "base" in node ? node.base : assert.fail("the image of a practice node is built");
  const [web, hits] = PORTS.map((_, index) => defaultPort(identity, index)) as [number, number];
  const others = [
    ...BLOCKS.map(
      (block, index) => [block, defaultSubnet(identity, index + 1).replace(/0\/24$/, "")] as const,
    ),
    ["port: 8080", `port: ${web}`],
    ["port: 5000", `port: ${hits}`],
    ['"veth-outside"', `"${made}"`],
    ['"eth0"', `"${parent}"`],
    ["length: 40", "length: 3"],
    ['{ reference: "nginx:1.30-alpine" }', JSON.stringify(nginx)],
    ['{ reference: "redis:7.2-alpine" }', JSON.stringify(redis)],
    ...["box", "web", "node", "tiny"].map((image) => [
      `packagedImage("${image}")`,
      `packagedImage("${image}", "${base}")`,
    ]),
  ] as const;

  const examples = componentsOf(publicApi(unpacked)).filter(
    ({ name }) => !ELSEWHERE.includes(name),
  );
  const all = examples.map(({ example }) => example).join("\n");
  for (const [from = ""] of others) assert.ok(all.includes(from), `no example has ${from}`);
  mkdirSync(folder);
  for (const [index, { name, example }] of examples.entries()) {
    const replaced = others.reduce(
      (text, [from = "", to = ""]) => text.replaceAll(from, to),
      example,
    );
    const text = replaced
      .replaceAll(NAMES, `"${identity.stack}-${index}-$1"`)
      .replaceAll(".keys/", `.keys/${name}-`)
      // Prefix each resource name, because Pulumi refuses two resources with the same name.
      .replaceAll(/new (?!URL)(\w+)\("/g, `new $1("${name}-`);
    writeFileSync(join(folder, `${name}.ts`), `${text}\nexport {};\n`);
  }
  writeExampleScript(folder);
  const build =
    tiny && "context" in tiny
      ? { context: tiny.context, args: { BASE: base } }
      : assert.fail("tiny is built");
  const composeFile = {
    name: `${identity.stack}-compose`,
    services: { sleeper: { build, init: true } },
  };
  writeFileSync(join(folder, "compose.yaml"), JSON.stringify(composeFile));
  writeFileSync(join(folder, "store.yaml"), JSON.stringify(storeOf(identity, build)));
  const components = examples.map(({ name }) => name);
  writeFileSync(
    join(folder, "index.ts"),
    components.map((name) => `import ${JSON.stringify(`./${name}.ts`)};\n`).join(""),
  );
  return { components, made, parent, web, hits };
}
