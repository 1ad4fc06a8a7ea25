import assert from "node:assert/strict";
import { existsSync, globSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { publint } from "publint";
import { satisfies } from "semver";
import { readScript } from "../../components/internal/shell/scriptText.ts";
import { errorTail, run } from "../../components/internal/util/run.ts";
import {
  componentsOf,
  nonComponentExportsOf,
  type PublicApi,
  publicApi,
} from "../../docgen/api.ts";
import { schemaText, TYPESCRIPT_ONLY_COMPONENTS } from "../../docgen/providerSchema.ts";
import { GENERATED_HEADER, referencePages } from "../../docgen/referencePages.ts";
import { OMITTED_FIELDS } from "../../docgen/schemaTypes.ts";
import { PROJECT } from "../../toolchain/environment.ts";
import { linksOf } from "../support/links.ts";
import { type Installed, installPackage } from "../support/package/built.ts";
import { writeExampleScript } from "../support/package/examples.ts";
import { scratchFolder } from "../support/workshop.ts";

/**
 * The body of a test program that creates two components under Pulumi's mocks and prints the
 * registered resources.
 */
const BODY = `
const seen = [];
pulumi.runtime.setMocks({
  newResource: ({ type, name, inputs }) => {
    seen.push([type, name, inputs.ipamConfigs?.[0].gateway ?? inputs.create ?? ""]);
    return { id: name, state: inputs };
  },
  call: () => ({}),
}).then(() => {
  new BridgeNetwork("net", { networkName: "my-net", subnet: "172.30.5.0/24" });
  new SshKey("key", {});
  process.once("beforeExit", () => console.log(JSON.stringify(seen)));
});
`;
const MADE = [
  ["docker:index/network:Network", "net", "172.30.5.1"],
  ["dockernet:index:BridgeNetwork", "net", ""],
  ["dockernet:index:SshKey", "key", ""],
  ["command:local:Command", "key", "timeout -k 30 300 sh -s -- up"],
];

/**
 * A TypeScript program that uses the package's arguments, outputs and types, and must compile in
 * strict mode.
 */
const TYPED = `
import * as pulumi from "@pulumi/pulumi";
import { BridgeNetwork, Container, type ContainerArgs, type Host, packagedImage, ServiceImage, VethPair } from "dockernet";

const network = new BridgeNetwork("net", { networkName: pulumi.output("my-net"), subnet: "172.30.5.0/24" });
const image = new ServiceImage("box", { source: packagedImage("box") });
const args: ContainerArgs = { containerName: "a", image: image.imageId, network: network.networkName };
export const address: pulumi.Output<string> = new Container("a", args, { dependsOn: network }).address;
const host: Host = { kind: "ssh", connection: { host: "10.0.0.1", hostKey: "ssh-ed25519 AAAA" } };
const end = (namespace: string, address: string) => ({ namespace, interface: "veth", address });
new VethPair("pair", { host, ends: [end("a", "10.0.0.1/30"), end("b", "10.0.0.2/30")] });
// @ts-expect-error: a network needs a name
new BridgeNetwork("wrong", { subnet: "172.30.6.0/24" });
`;
const STRICT = [
  "--noEmit",
  "--skipLibCheck",
  "--strict",
  "--exactOptionalPropertyTypes",
  "--noUncheckedIndexedAccess",
  "--target",
  "es2022",
];

describe("the npm package", function () {
  this.timeout(180_000);
  let scratch: string;
  let installed: Installed;
  let api: PublicApi;
  const manifest = JSON.parse(readFileSync(join(PROJECT, "package.json"), "utf8"));
  const paths = () => installed.tarball.files.map(({ path }) => path);
  const write = (name: string, text: string) => {
    writeFileSync(join(installed.program, name), text);
    return name;
  };
  const node = (...args: string[]) => run(process.execPath, args, { cwd: installed.program });

  /** Type-checks programs in strict mode, and throws the compiler's errors if the check fails. */
  const compile = (options: readonly string[], ...programs: string[]) =>
    run("tsc", [...STRICT, "--types", "node", ...options, ...programs], {
      cwd: installed.program,
    }).catch((error) => {
      throw new Error(errorTail(error));
    });

  before(async () => {
    scratch = scratchFolder();
    installed = await installPackage(scratch);
    api = publicApi(installed.unpacked);
  });

  /** Returns the sources whose code is in the package's modules. */
  const bundled = () =>
    globSync(join(installed.unpacked, "dist/**/*.js")).flatMap(
      (file) => readFileSync(file, "utf8").match(/(?<=^\/\/ )\S+\.ts$/gm) ?? [],
    );

  it("contains modules, declarations, scripts, images, templates, the manual, and no extras", () => {
    const compiled = paths().filter((path) => /^dist\/.*\.(js|d\.ts)$/.test(path));
    assert.ok(compiled.filter((path) => path.endsWith(".js")).length < 40, compiled.join());
    assert.ok(bundled().includes("container/Container.ts"));
    const notForComponents =
      /(reservation|identity|on-host\/image|swarm\/cluster\/alone)\.sh$|^practice\/vm/;
    const scripts = globSync("**/*.sh", { cwd: join(PROJECT, "components") })
      .filter((script) => !notForComponents.test(script))
      .map((script) => join("dist", script));
    const images = globSync("{box,node,tiny,web}/*", { cwd: join(PROJECT, "images") }).map(
      (file) => `images/${file}`,
    );
    const templates = globSync("template*/**/{*.*,.*,Dockerfile}", { cwd: PROJECT });
    const forContributors = /^docs\/internals\/|\/(practice\.svg|api\.txt|tutorial-coverage\.md)$/;
    const manual = globSync("docs/**/*.*", { cwd: PROJECT }).filter(
      (file) => !forContributors.test(file),
    );
    const pages = [...manual, "CHANGELOG.md", "LICENSE", "README.md", "components/README.md"];
    const others = [
      "dist/provider/schema.json",
      "dist/dockernet.cjs",
      "lab/dockernet.sh",
      "package.json",
      "plugin.js",
    ];
    assert.deepEqual(
      paths().sort(),
      [...compiled, ...scripts, ...images, ...templates, ...pages, ...others].sort(),
    );
    assert.deepEqual(
      bundled().filter((module) => /AddressReservation|EngineIdentity|PracticeVm/.test(module)),
      [],
    );
  });

  it("bundles only the listed libraries into the command, each with its license", () => {
    const command = readFileSync(join(installed.unpacked, "dist/dockernet.cjs"), "utf8");
    const licensed = command.match(/(?<=^\/\/ )[@a-z][a-z\d/._-]*(?=\n\/\/ $)/gm);
    assert.deepEqual(licensed?.sort(), [
      "@exodus/bytes",
      "@leichtgewicht/ip-codec",
      "b4a",
      "commander",
      "dns-packet",
      "events-universal",
      "fast-fifo",
      "fast-string-truncated-width",
      "fast-string-width",
      "fastest-levenshtein",
      "ip-address",
      "p-limit",
      "p-map",
      "p-wait-for",
      "streamx",
      "tar-stream",
      "text-decoder",
      "yaml",
      "yocto-queue",
      "zod",
    ]);
  });

  it("provides a working dockernet command", async () => {
    assert.match(
      await run(join(installed.unpacked, manifest.bin.dockernet), ["--help"]),
      /^ +explain .*^ +capture .*^ +recover /ms,
    );
  });

  it("has only the listed dependencies, and peer and Node.js ranges that fit the supported versions", () => {
    const { dependencies, peerDependencies, devDependencies, engines } = manifest;
    assert.deepEqual(Object.keys(dependencies), [
      "@balena/dockerignore",
      "@exodus/bytes",
      "fastest-levenshtein",
      "fflate",
      "ip-address",
      "p-limit",
      "p-retry",
      "p-wait-for",
      "pbf",
      "zod",
    ]);
    assert.deepEqual(Object.keys(peerDependencies), [
      "@pulumi/command",
      "@pulumi/docker",
      "@pulumi/pulumi",
    ]);
    for (const [name, range] of Object.entries<string>(peerDependencies))
      assert.ok(satisfies(devDependencies[name], range), name);
    assert.ok(
      !satisfies("4.5.0", peerDependencies["@pulumi/command"]),
      "4.5.0 is a mistaken release",
    );
    for (const [version, allowed] of [
      ["20.18.3", false],
      ["20.19.0", true],
      ["22.11.0", false],
      ["24.0.0", true],
    ] as const)
      assert.equal(satisfies(version, engines.node), allowed, version);
  });

  it("resolves every entry of its exports for import and require, and refuses other paths", async () => {
    const entries = Object.keys(manifest.exports).map((entry) => join("dockernet", entry));
    const find = `[${JSON.stringify(entries)}].flat().map((entry) => fileURLToPath(import.meta.resolve(entry)))`;
    const esm = `import { fileURLToPath } from "node:url"; console.log(JSON.stringify(${find}))`;
    const files = ["dist/index.js", "dist/provider/mocks.js", "package.json"].map((file) =>
      join(installed.unpacked, file),
    );
    assert.deepEqual(JSON.parse(await node("--input-type=module", "--eval", esm)), files);
    const cjs = `console.log(JSON.stringify(${JSON.stringify(entries)}.map((entry) => require.resolve(entry))))`;
    assert.deepEqual(JSON.parse(await node("--input-type=commonjs", "--eval", cjs)), files);
    await assert.rejects(
      node("--eval", 'require.resolve("dockernet/dist/internal/util/cidr.js")'),
      /ERR_PACKAGE_PATH_NOT_EXPORTED/,
    );
  });

  it("passes publint in strict mode", async () => {
    const { messages } = await publint({ pkgDir: installed.unpacked, pack: false, strict: true });
    assert.deepEqual(messages, []);
  });

  it("keeps the names of its classes, by which the provider recognizes a component", async () => {
    const text =
      'import * as all from "dockernet"; console.log(JSON.stringify(Object.entries(all).map(([key, { name }]) => [key, name])))';
    for (const [key, name] of JSON.parse(await node("--input-type=module", "--eval", text)))
      assert.equal(name, key);
  });

  it("contains every shell script that a module or another script refers to", () => {
    for (const script of globSync("dist/**/*.sh", { cwd: installed.unpacked })) {
      assert.doesNotMatch(
        readScript(pathToFileURL(join(installed.unpacked, script))),
        /^\. \.{1,2}\//m,
        script,
      );
    }
    const urls = globSync(join(installed.unpacked, "dist/**/*.js")).flatMap((module) => [
      ...readFileSync(module, "utf8").matchAll(/new URL\("([^"]+)", urlInDist\("([^"]+)"\)\)/g),
    ]);
    assert.ok(urls.length > 50, String(urls.length));
    for (const [, name = "", module = ""] of urls) {
      const path = join(installed.unpacked, "dist", dirname(module), name);
      assert.ok(existsSync(path), `${module}: ${name}`);
    }
  });

  it("cites the manual only by paths that exist where the package is installed", () => {
    const citations = globSync(join(installed.unpacked, "dist/**/*.{js,cjs}")).flatMap((module) => [
      ...readFileSync(module, "utf8")
        .replaceAll(/^ *(\/\/|\/?\*).*/gm, "")
        .matchAll(/(manualPage\(")?(docs\/[\w./-]+\.md)/g),
    ]);
    assert.notEqual(citations.length, 0);
    for (const [, call, page] of citations) {
      assert.ok(call, `${page} is cited without manualPage`);
      assert.ok(existsSync(join(installed.unpacked, page ?? "")), page);
    }
  });

  it("has every file of the manual that its pages link to", () => {
    const pages = paths().filter((path) => path.endsWith(".md"));
    const links = pages.flatMap((page) => linksOf(page, installed.unpacked));
    // The other links lead to the sources, which only a checkout has.
    const intoManual = links.filter(({ file }) => file.startsWith("docs/"));
    assert.ok(intoManual.length > 100, String(intoManual.length));
    assert.deepEqual(
      intoManual.filter(({ file }) => !paths().includes(file)),
      [],
    );
  });

  it("contains the Docker build contexts that packagedImage returns", async () => {
    const text =
      'import { packagedImage } from "dockernet"; console.log(JSON.stringify(["web", "box", "node"].map((each) => packagedImage(each))))';
    for (const { repository, context, base } of JSON.parse(
      await node("--input-type=module", "--eval", text),
    )) {
      assert.equal(context, join(installed.unpacked, "images", repository.split("/")[1]));
      assert.ok(existsSync(join(context, "Dockerfile")), context);
      assert.match(base, /^debian:bookworm-slim@sha256:[0-9a-f]{64}$/);
    }
  });

  it("can be imported by an ES module and required by a CommonJS program", async () => {
    const esm = write(
      "program.mjs",
      `import * as pulumi from "@pulumi/pulumi";\nimport { BridgeNetwork, SshKey } from "dockernet";\n${BODY}`,
    );
    const cjs = write(
      "program.cjs",
      `const pulumi = require("@pulumi/pulumi");\nconst { BridgeNetwork, SshKey } = require("dockernet");\n${BODY}`,
    );
    for (const printed of await Promise.all([node(esm), node(cjs)]))
      assert.deepEqual(JSON.parse(printed).sort(), [...MADE].sort());
  });

  it("can be loaded by Pulumi's TypeScript loader from a CommonJS program", async () => {
    const program = `import * as pulumi from "@pulumi/pulumi";\nimport { BridgeNetwork, SshKey } from "dockernet";\n${BODY}`;
    write("loaded.ts", program.replace("const seen = []", "const seen: unknown[] = []"));
    // This loader imitates how cmd/run/run.js in the Pulumi SDK loads a program whose package.json
    // lacks "type": "module".
    const loader = write(
      "loader.cjs",
      `const { typeScriptRequireStrings } = require("@pulumi/pulumi/tsutils");
      const { tsnodeRequire, typescriptRequire } = typeScriptRequireStrings();
      const compilerOptions = { target: "es2020", module: "commonjs", moduleResolution: "node", ignoreDeprecations: "6.0" };
      require(tsnodeRequire).register({ compiler: typescriptRequire, transpileOnly: true, skipProject: true, compilerOptions });
      require("./loaded.ts");`,
    );
    assert.deepEqual(JSON.parse(await node(loader)).sort(), [...MADE].sort());
  });

  for (const [title, files, options] of [
    ["an ES module and a CommonJS program", ["typed.mts", "typed.cts"], ["--module", "nodenext"]],
    ["a bundler", ["bundled.ts"], ["--module", "esnext", "--moduleResolution", "bundler"]],
    [
      "Pulumi's older templates",
      ["older.ts"],
      [
        "--module",
        "commonjs",
        "--moduleResolution",
        "node10",
        "--ignoreDeprecations",
        "6.0",
        "--esModuleInterop",
      ],
    ],
  ] as const) {
    it(`has types for ${title}`, async () => {
      await compile(options, ...files.map((file) => write(file, TYPED)));
    });
  }

  it("has a short example for each component, which compiles and runs", async () => {
    const examples = componentsOf(api).map(({ name, example }) => ({
      name,
      lines: example.split("\n"),
    }));
    assert.deepEqual(
      examples
        .filter(
          ({ name, lines }) =>
            lines.length < 2 || lines.length > (name === "OverlayNetwork" ? 40 : 10),
        )
        .map(({ name }) => name),
      [],
    );
    for (const { name, lines } of examples)
      write(`${name}.mts`, `${lines.join("\n")}\nexport {};\n`);
    writeExampleScript(installed.program);
    write("compose.yaml", "services: {web: {image: example/web}}\n");
    write("store.yaml", "services: {proxy: {image: a}, web: {image: b}, db: {image: c}}\n");
    const files = examples.map(({ name }) => `${name}.mts`);
    await compile(["--module", "nodenext", "--allowImportingTsExtensions"], ...files);
    const runner = write(
      "examples.mjs",
      `import * as pulumi from "@pulumi/pulumi";
      const seen = new Set();
      const outputs = { imageId: "sha256:0", stdout: "<dockernet:1>\\netcd-0123456789ab\\nssh-ed25519 AAAA\\n</dockernet:1>" };
      const newResource = ({ type, name, inputs }) => (seen.add(type), { id: name, state: { ...inputs, ...outputs } });
      await pulumi.runtime.setMocks({ newResource, call: () => ({}) });
      for (const file of ${JSON.stringify(files.map((file) => `./${file}`))}) await import(file);
      process.once("beforeExit", () => console.log(JSON.stringify([...seen])));`,
    );
    const seen: string[] = JSON.parse(await node(runner));
    const components = examples.map(({ name }) => name).filter((name) => name !== "HostScript");
    assert.deepEqual(
      components.filter((name) => !seen.includes(`dockernet:index:${name}`)),
      [],
    );
  });

  it("has type declarations that compile without skipLibCheck", () => {
    assert.deepEqual(api.errors, []);
  });

  it("exports every type that a public declaration refers to", () => {
    assert.deepEqual(api.missing, []);
  });

  it("matches the generated pages in docs/reference/, which has no stale files", () => {
    const folder = join(PROJECT, "docs", "reference");
    const pages = referencePages(api);
    const isGenerated = (file: string) =>
      readFileSync(join(folder, file), "utf8").startsWith(GENERATED_HEADER);
    const stale = readdirSync(folder).filter((file) => isGenerated(file) && !(file in pages));
    assert.deepEqual(stale, []);
    for (const [file, text] of Object.entries(pages)) {
      const written = readFileSync(join(folder, file), "utf8");
      assert.equal(
        written,
        text,
        `the package has changed; npm run reference writes docs/reference/${file}`,
      );
    }
  });

  it("ships an up-to-date provider schema for other Pulumi languages", () => {
    const written = readFileSync(join(PROJECT, "components", "provider", "schema.json"), "utf8");
    const why = "the package has changed; npm run reference writes components/provider/schema.json";
    assert.equal(written, schemaText(api, manifest), why);
    assert.equal(
      readFileSync(join(installed.unpacked, "dist", "provider", "schema.json"), "utf8"),
      written,
    );
  });

  it("has each component's arguments, outputs, comments and defaults in the schema", () => {
    const { resources, types } = JSON.parse(
      readFileSync(join(PROJECT, "components", "provider", "schema.json"), "utf8"),
    );
    const squeezed = (text: string) => text.replaceAll(/\s+/g, " ");
    const offered = componentsOf(api).filter(
      ({ name }) => !TYPESCRIPT_ONLY_COMPONENTS.includes(name),
    );
    assert.deepEqual(
      Object.keys(resources),
      offered.map(({ name }) => `dockernet:index:${name}`),
    );
    for (const { name, text, argsTypes, members } of offered) {
      const { description, inputProperties, requiredInputs, properties } =
        resources[`dockernet:index:${name}`];
      assert.equal(description, text);
      const forms = argsTypes.map(
        (argsType) =>
          nonComponentExportsOf(api).find((type) => type.name === argsType)?.members ?? [],
      );
      const args = forms.flat().filter((each) => !OMITTED_FIELDS[name]?.includes(each.name));
      const names = [...new Set(args.map((each) => each.name))].sort();
      const isRequired = (argument: string) =>
        forms.every((form) => form.some((each) => each.name === argument && !each.byDefault));
      assert.deepEqual(Object.keys(inputProperties).sort(), names);
      assert.deepEqual([...requiredInputs].sort(), names.filter(isRequired));
      for (const { name: argument, meaning, byDefault } of args) {
        const said = squeezed(inputProperties[argument].description);
        assert.ok(said.startsWith(squeezed(meaning)), `${name}.${argument}`);
        if (byDefault)
          assert.ok(said.endsWith(`Default: ${squeezed(byDefault.replace(/^- /, ""))}.`), said);
      }
      assert.deepEqual(
        Object.entries<{ description: string }>(properties).map(([output, property]) => [
          output,
          property.description,
        ]),
        members.map((each) => [each.name, each.meaning]),
      );
    }
    const used = JSON.stringify({ resources, types }).matchAll(/"#\/(types|resources)\/([^"]+)"/g);
    for (const [, kind, token = ""] of used)
      assert.ok(token in (kind === "types" ? types : resources), token);
  });

  it("has a doc comment for every member of a public component or type", () => {
    const items = [...componentsOf(api), ...nonComponentExportsOf(api)];
    const members = items.flatMap(({ name, members }) =>
      members.map((each) => ({ ...each, of: name })),
    );
    assert.ok(members.length > 100, String(members.length));
    assert.deepEqual(
      members.filter(({ meaning }) => meaning === "").map((each) => `${each.of}.${each.name}`),
      [],
    );
  });

  it("requires at most three arguments per component, apart from a list of exceptions", () => {
    const types = nonComponentExportsOf(api);
    const required = componentsOf(api).map(({ name, argsTypes: [shortest] }) => {
      const args = types.find((type) => type.name === shortest)?.members ?? [];
      return [
        name,
        args.filter(({ byDefault }) => byDefault === undefined).map((each) => each.name),
      ] as const;
    });
    assert.deepEqual(Object.fromEntries(required.filter(([, args]) => args.length > 3)), {
      ClusterStoreEngine: ["host", "endpoint", "clusterToken", "address"],
      LinkedContainer: ["containerName", "image", "target", "alias"],
      OutsideHost: ["containerName", "image", "interface", "subnet"],
      OverlayNetwork: ["networkName", "subnet", "engines", "clusterToken"],
      PracticeNode: ["containerName", "image", "network", "address", "userKey"],
      Reachability: ["from", "to", "port", "expect"],
    });
  });
});
