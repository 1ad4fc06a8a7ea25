import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { dirname, join } from "node:path";
import { networkArgs } from "../../../../components/compose/declare/networkArgs.ts";
import type { ComposeModel } from "../../../../components/compose/model/types.ts";
import {
  MAX_COPIED_FILES,
  MAX_COPIED_MIB,
} from "../../../../components/compose/plan/mountedFiles.ts";
import {
  ComposeError,
  composeConfig,
  findCompose,
} from "../../../../components/compose/read/command.ts";
import {
  SUPPORTED_COMPOSE_KEYS,
  type SupportedKeys,
  unsupportedKeys,
} from "../../../../components/compose/read/keys.ts";
import { readProject } from "../../../../components/compose/read/readProject.ts";
import { ComposeProject, RemoteEngine } from "../../../../components/index.ts";
import { PROJECT } from "../../../../toolchain/environment.ts";
import { naming } from "../../../support/assertions.ts";
import {
  composeCommand,
  copyAllKeysProject,
  readFile,
  writeProject,
} from "../../../support/compose/projects.ts";
import { planOf } from "../../../support/compose/simulated.ts";
import { HOST_KEY } from "../../../support/hosts/hostKey.ts";
import {
  inputsOf,
  recordResources,
  resolved,
  settled,
  textOf,
} from "../../../support/stacks/registered.ts";
import { fakeProgramsOnPath } from "../../fakes.ts";

const CONTAINER = "docker:index/container:Container";
const image = "example/web";
const withWeb = (web: object, more: object = {}) => ({
  services: { web: { image, ...web } },
  ...more,
});
const fixture = () => copyAllKeysProject("shop", { IMAGE: image, SUBNET: "10.64.1", PORT: 8080 });

describe("ComposeProject", function () {
  this.timeout(30_000);

  describe("refuses, before changing anything,", () => {
    const waitsForJob = {
      image,
      depends_on: { job: { condition: "service_completed_successfully" } },
    };
    const withJob = (job: object) => ({ services: { web: waitsForJob, job: { image, ...job } } });
    const REFUSALS: Record<string, [model: object | string, ...named: string[]]> = {
      "a file with an unknown key, quoting Compose's error": [
        "services:\n  web: {image: a, portz: []}\n",
        "services.web",
        "portz",
      ],
      "a file that is not valid YAML": ["services: [\n", "yaml"],
      "several unsupported keys, naming all of them in one error": [
        withWeb({ pids_limit: 5, oom_score_adj: 1 }),
        "services.web.oom_score_adj",
        "services.web.pids_limit",
      ],
      "an unsupported key inside a list item": [
        withWeb({
          volumes: [{ type: "bind", source: "/a", target: "/a", bind: { recursive: "readonly" } }],
        }),
        "services.web.volumes.bind.recursive",
      ],
      "a key, a value, a limit and a variable, all in one error": [
        withWeb({ uts: "host", devices: ["gpu"], scale: 501, hostname: "$DOCKERNET_UNSET" }),
        "501",
        "services.web.uts",
        "services.web.devices",
        "services.web.hostname",
        "allowUnsetVariables",
      ],
      "an unsupported key of a service whose name begins with x-": [
        { services: { "x-web": { image, uts: "host" } } },
        "services.x-web.uts",
      ],
      "an external secret": [
        withWeb({ secrets: ["key"] }, { secrets: { key: { external: true } } }),
        "secrets.key.external",
      ],
      "a variable that is not set": [
        withWeb({ environment: { KEY: "$DOCKERNET_UNSET" } }),
        "services.web.environment.KEY",
        "DOCKERNET_UNSET",
      ],
      "a port that uses an unset variable": [
        withWeb({ ports: ["80:8$DOCKERNET_UNSET"] }),
        "DOCKERNET_UNSET",
      ],
      "a secret whose variable is not set": [
        withWeb({ secrets: ["key"] }, { secrets: { key: { environment: "DOCKERNET_UNSET" } } }),
        "services.web.secrets.key",
        "DOCKERNET_UNSET",
      ],
      "a secret whose file is missing": [
        withWeb({ secrets: ["key"] }, { secrets: { key: { file: "key.txt" } } }),
        "key.txt",
      ],
      "inline content in a read-only container": [
        withWeb({ read_only: true, configs: ["page"] }, { configs: { page: { content: "a" } } }),
        "services.web.configs.page",
      ],
      "501 containers": [withWeb({ scale: 501 }), "500", "501"],
      "a billion containers": [withWeb({ scale: 1e9 }), "500"],
      "1025 published ports in one service": [
        withWeb({ ports: ["1-1025"] }),
        "services.web.ports",
        "1025",
      ],
      "4097 published ports": [withWeb({ ports: ["1-241"], scale: 17 }), "4096", "4097"],
      "a variable of 128 KiB": [
        withWeb({ environment: { KEY: "a".repeat(2 ** 17) } }),
        "services.web.environment",
        "KEY",
      ],
      "a word of 128 KiB in a command": [
        withWeb({ command: ["echo", "a".repeat(2 ** 17)] }),
        "services.web.command",
        "128 KiB",
      ],
      "a word of 128 KiB in an entrypoint": [
        withWeb({ entrypoint: ["a".repeat(2 ** 17)] }),
        "services.web.entrypoint",
      ],
      "a health check of 128 KiB": [
        withWeb({ healthcheck: { test: "a ".repeat(2 ** 16) } }),
        "services.web.healthcheck",
      ],
      "a device that is neither a path nor a CDI name": [
        withWeb({ devices: ["gpu"] }),
        "services.web.devices",
        "gpu",
      ],
      "a WebAssembly platform": [
        withWeb({ platform: "wasi/wasm" }),
        "services.web.platform",
        "wasi/wasm",
      ],
      "the order start-first": [
        withWeb({ deploy: { update_config: { order: "start-first" } } }),
        "services.web.deploy.update_config.order",
        "SwarmService",
      ],
      "a build from a URL": [
        withWeb({ build: "https://example.test/a.git" }),
        "services.web.build.context",
      ],
      "a build whose context folder is missing": [
        withWeb({ build: "missing" }),
        "services.web.build.context",
        "missing",
      ],
      "a build with no Dockerfile": [withWeb({ build: "." }), "services.web.build.dockerfile"],
      "an empty entrypoint without a command": [
        withWeb({ entrypoint: [] }),
        "services.web.entrypoint",
      ],
      "a missing seccomp profile": [
        withWeb({ security_opt: ["seccomp=profile.json"] }),
        "services.web.security_opt",
      ],
      "a job with restart: always": [withJob({ restart: "always" }), "services.job.restart"],
      "a range of host ports for a single container port": [
        withWeb({ ports: ["9000-9005:80"] }),
        "services.web.ports",
        "9000-9005",
      ],
      "several replicas that publish the same host port": [
        withWeb({ scale: 2, ports: ["8080:80"] }),
        "services.web.ports",
        "8080",
      ],
      "two links that give one alias to different services": [
        {
          services: {
            web: { image, links: ["a:store"] },
            api: { image, links: ["b:store"] },
            a: { image },
            b: { image },
          },
        },
        "services.web.links",
        "store",
      ],
      "an external link with an alias": [
        withWeb({ external_links: ["a:b"] }),
        "services.web.external_links",
      ],
      "volumes_from with an anonymous volume": [
        { services: { web: { image, volumes_from: ["db"] }, db: { image, volumes: ["/data"] } } },
        "services.web.volumes_from",
        "/data",
      ],
      "volumes_from with a container": [
        withWeb({ volumes_from: ["container:a"] }),
        "services.web.volumes_from",
      ],
      "z with a propagation": [
        withWeb({ volumes: ["/a:/a:z,rslave"] }),
        "services.web.volumes",
        "chcon",
      ],
      "less swap than memory": [
        withWeb({ mem_limit: "2g", memswap_limit: "1g" }),
        "services.web.memswap_limit",
      ],
      "cpus with a quota": [withWeb({ cpus: 1, cpu_quota: 5000 }), "services.web.cpus"],
      "an IPv6 address outside of the subnet": [
        withWeb(
          { networks: { default: { ipv6_address: "fd01::2" } } },
          {
            networks: {
              default: { enable_ipv6: true, ipam: { config: [{ subnet: "fd00::/64" }] } },
            },
          },
        ),
        "services.web.networks.default.ipv6_address",
      ],
      "a network with the overlay driver": [
        withWeb({}, { networks: { default: { driver: "overlay" } } }),
        "networks.default.driver",
      ],
      "a malformed subnet": [
        withWeb({}, { networks: { default: { ipam: { config: [{ subnet: "a" }] } } } }),
        "networks.default.ipam",
      ],
    };
    for (const [what, [model, ...named]] of Object.entries(REFUSALS)) {
      it(what, () => {
        assert.throws(
          () => readFile(writeProject(model)),
          (error: Error) => error instanceof ComposeError && naming(...named)(error),
        );
      });
    }

    it("an env_file or a .env of more than 1 MiB, naming the file", () => {
      const large = "#".repeat(2 ** 20 + 1);
      const files = { "web.env": large };
      assert.throws(
        () => readFile(writeProject(withWeb({ env_file: "web.env" }), files)),
        naming("services.web", "web.env"),
      );
      assert.throws(() => readFile(writeProject(withWeb({}), { ".env": large })), naming(".env"));
    });

    it("135 unset variables with two runs of Compose, unless allowUnsetVariables is set", () => {
      const names = Array.from({ length: 135 }, (_, index) => `DOCKERNET_UNSET${100 + index}`);
      const file = writeProject(withWeb({ environment: names.map((name) => `${name}=$${name}`) }));
      const counting = ["sh", "-c", 'printf . >>runs; exec "$@"', "sh", ...composeCommand()];
      assert.throws(
        () => readProject({ files: [file] }, counting, "/"),
        naming(...names.map((name) => `services.web.environment.${name}:`)),
      );
      assert.equal(readFileSync(join(dirname(file), "runs"), "utf8"), "..");
      const { model, warnings } = readFile(file, { allowUnsetVariables: true });
      assert.equal(model.services.web?.environment?.DOCKERNET_UNSET107, "");
      naming(...names)({ message: warnings.join() });
    });

    it("a value that is not UTF-8, naming the file and the encoding", () => {
      const TEXTS = {
        "Windows-1252": Buffer.from("WORD=café\n", "latin1"),
        "UTF-16": Buffer.from("\ufeffWORD=a\n", "utf16le"),
      };
      const USERS = { ".env": { command: ["$WORD"] }, "web.env": { env_file: "web.env" } };
      for (const [encoding, text] of Object.entries(TEXTS)) {
        for (const [path, keys] of Object.entries(USERS))
          assert.throws(
            () => readFile(writeProject(withWeb(keys), { [path]: text })),
            naming(path, encoding),
          );
      }
      const unlisted = { ".env": "FILE=web.env", "web.env": TEXTS["Windows-1252"] };
      const { warnings } = readFile(writeProject(withWeb({ env_file: "$FILE" }), unlisted));
      naming("services.web.environment.WORD", "UTF-8")({ message: warnings.join() });
      const inComment = { ".env": Buffer.from("# café\nWORD=a\n", "latin1") };
      const { model } = readFile(writeProject(withWeb(USERS[".env"]), inComment));
      assert.deepEqual(model.services.web?.command, ["a"]);
    });

    it("each key that the reference lists as refused", () => {
      const page = readFileSync(join(PROJECT, "docs/reference/compose-files.md"), "utf8");
      const [table] = /^\| in \| refused keys.*?\n\n/ms.exec(page) ?? assert.fail();
      const paths = table.split("\n").flatMap((row) => {
        const [parent, ...keys] = row.split("`").filter((_, index) => index % 2 === 1);
        return keys.map((key) => `${parent}.${key}`);
      });
      assert.ok(paths.includes("services.*.pids_limit"));
      for (const path of paths) {
        const model = path.split(".").reduceRight<unknown>((inner, key) => ({ [key]: inner }), 1);
        assert.equal(unsupportedKeys(model as ComposeModel)[0]?.split(":")[0], path);
      }
    });

    it("an empty list of files, a missing file, and a named pipe", () => {
      const pipe = join(dirname(writeProject({})), "pipe");
      execFileSync("mkfifo", [pipe]);
      for (const files of [[], ["/missing.yaml"], [pipe]]) {
        assert.throws(
          () => readProject({ files }, composeCommand(), "/"),
          naming("files", ...files),
        );
      }
    });
  });

  describe("when reading a project with Compose", () => {
    it("applies additional files, profiles, env files and the project name", () => {
      const file = writeProject(withWeb({ hostname: "$HOST" }), {
        "more.yaml": { services: { debug: { image, profiles: ["debug"] } } },
        "prod.env": "HOST=prod\n",
      });
      const source = {
        files: ["compose.yaml", "more.yaml"],
        profiles: ["debug"],
        envFiles: ["prod.env"],
        projectName: "other",
      };
      const { model } = readProject(source, composeCommand(), dirname(file));
      assert.deepEqual(
        [model.name, Object.keys(model.services), model.services.web?.hostname],
        ["other", ["debug", "web"], "prod"],
      );
    });

    const DIALECTS = {
      2: { creates: { create_host_path: true }, refuses: {} },
      5: { creates: {}, refuses: { create_host_path: false } },
    };
    for (const [version, { creates, refuses }] of Object.entries(DIALECTS)) {
      it(`reads create_host_path from the output of Compose ${version}`, () => {
        const printing = (...binds: (object | undefined)[]) => {
          const volumes = binds.map((bind, index) => ({
            type: "bind",
            source: "/a",
            target: `/${index}`,
            bind,
          }));
          return `echo '${JSON.stringify(withWeb({ volumes }, { name: "shop" }))}'`;
        };
        const script = `if grep -q .; then ${printing(creates)}; else ${printing(creates, refuses, undefined)}; fi`;
        const { binds } = readProject(
          { files: [writeProject({})] },
          ["sh", "-c", script, "sh"],
          "/",
        );
        assert.deepEqual(
          binds.get("web")?.map(({ mustExist }) => mustExist),
          [false, true, false],
        );
      });
    }

    it("reads the devices and secrets of Compose before 2.24", () => {
      const secrets = { key: { name: "shop_key", file: "/dev/null", external: false } };
      const printed = withWeb(
        { devices: ["/dev/a", "/dev/b:/dev/c:r"] },
        { name: "shop", secrets },
      );
      const command = ["sh", "-c", `echo '${JSON.stringify(printed)}'`];
      assert.deepEqual(
        readProject({ files: [writeProject({})] }, command, "/").model.services.web?.devices,
        [
          { source: "/dev/a", target: "/dev/a", permissions: "rwm" },
          { source: "/dev/b", target: "/dev/c", permissions: "r" },
        ],
      );
    });

    it("warns that Traefik misses `expose`, until the advised label is set", () => {
      const warningsWith = (...labels: string[]) =>
        readFile(writeProject(withWeb({ expose: ["8000"], labels }))).warnings;
      const [label = ""] =
        /\S+=8000/.exec(warningsWith("traefik.enable=true").join()) ?? assert.fail();
      assert.deepEqual([warningsWith("traefik.enable=true", label), warningsWith()], [[], []]);
    });

    it("expands $PWD to the project's folder", () => {
      const file = writeProject(withWeb({ volumes: ["$PWD/data:/data"] }));
      assert.equal(
        readFile(file).model.services.web?.volumes?.[0]?.source,
        join(dirname(file), "data"),
      );
    });

    it("ignores an unset variable and an unsupported key in a service of an inactive profile", () => {
      const debug = {
        image,
        profiles: ["debug"],
        uts: "host",
        environment: { KEY: "$DOCKERNET_UNSET" },
      };
      assert.deepEqual(
        Object.keys(readFile(writeProject({ services: { web: { image }, debug } })).model.services),
        ["web"],
      );
    });

    it("warns about a compose.override.yaml that exists but is not listed in `files`", () => {
      const file = writeProject(withWeb({}), { "compose.override.yaml": withWeb({}) });
      const override = join(dirname(file), "compose.override.yaml");
      assert.deepEqual(
        readFile(file).warnings.map((warning) => warning.split(" ")[0]),
        [override],
      );
      assert.deepEqual(readFile(file, { files: [file, override] }).warnings, []);
    });
  });

  describe("when searching for the Compose program", () => {
    const { program } = fakeProgramsOnPath();
    const VERSIONS = {
      "1.29.2": false,
      "2.3.3": false,
      "2.18.1": true,
      "v2.24.6-desktop.1": true,
      dev: true,
      "": false,
    };
    for (const [version, isTaken] of Object.entries(VERSIONS)) {
      it(`${isTaken ? "accepts" : "skips"} a program that prints the version "${version}"`, () => {
        program("docker", "exit 1");
        program("docker-compose", `echo ${version}`);
        assert.deepEqual(findCompose(), isTaken ? ["docker-compose"] : undefined);
      });
    }
  });

  it("supports no Compose key that the test fixtures leave unused", () => {
    const file = fixture();
    const mocked = join(dirname(file), "mocked.yaml");
    const options = ["--file", file, "--file", mocked, "--profile", "debug"];
    const model = JSON.parse(
      composeConfig({ command: composeCommand(), options, folder: dirname(file) }).json,
    );
    const unused = (keys: SupportedKeys, values: readonly unknown[], path: string): string[] =>
      Object.entries(keys).flatMap(([key, inner]) => {
        const maps = values
          .flat()
          .filter(
            (value): value is Record<string, unknown> =>
              typeof value === "object" && value !== null,
          );
        const found = maps.flatMap((map) => {
          if (key === "*") return Object.values(map);
          return key in map ? [map[key]] : [];
        });
        if (found.length === 0) return `${path}${key}`;
        return inner === true ? [] : unused(inner, found, `${path}${key}.`);
      });
    // Not every Compose prints these keys, so search the text of the fixtures.
    const UNPRINTED = {
      "services.*.volumes.bind.create_host_path": /create_host_path: true/,
      "services.*.label_file": /label_file:/,
      "networks.*.ipam.options": /ipam: .*options:/,
    };
    const text = [file, mocked].map((path) => readFileSync(path, "utf8")).join("");
    for (const pattern of Object.values(UNPRINTED)) assert.match(text, pattern);
    assert.deepEqual(
      unused(SUPPORTED_COMPOSE_KEYS, [model], "").filter((path) => !(path in UNPRINTED)),
      [],
    );
  });

  describe("under Pulumi's mocks", () => {
    async function declared(file: string, more = {}, opts = () => ({})) {
      const seen = await recordResources();
      await resolved(new ComposeProject("shop", { files: [file], ...more }, opts()).services);
      await settled(seen);
      return { seen, container: (name: string) => inputsOf(seen, CONTAINER, `shop-${name}-1`) };
    }

    it("passes on the keys that the test engine or the stand-in provider cannot apply", async () => {
      const folder = dirname(fixture());
      const { container, seen } = await declared(join(folder, "mocked.yaml"));
      const disk = (rate: number) => [{ path: "/dev/sda", rate }];
      const EXPECTED = {
        special: { privileged: true, runtime: "runsc", memoryReservation: 16 },
        reserved: { memoryReservation: 8 },
        throttled: {
          deviceReadBps: disk(2 ** 20),
          deviceReadIops: disk(2),
          deviceWriteBps: disk(3072),
          deviceWriteIops: disk(4),
          cgroupnsMode: "private",
          cgroupParent: "shop",
          cpuPeriod: 50_000,
          cpuQuota: 25_000,
          deviceCgroupRules: ["c 1:3 mr"],
          memory: 96,
          storageOpts: { size: "1G" },
        },
        accelerated: {
          deviceRequests: [
            { driver: "nvidia", count: -1, capabilities: ["gpu"], options: { c: "d" } },
            { deviceIds: ["0"], capabilities: ["tpu"] },
            { driver: "nvidia", count: 2, capabilities: ["video", "gpu"], options: { a: "b" } },
            { deviceIds: ["1"], capabilities: ["gpu"] },
          ],
        },
        recent: {
          healthcheck: { startPeriod: "1m0s", startInterval: "1s" },
          networksAdvanced: [
            {
              driverOpts: ["a=b", "com.docker.network.endpoint.ifname=wan"],
              gwPriority: 5,
              linkLocalIps: ["169.254.7.7"],
            },
            { name: "shop_managed" },
          ],
          mounts: [
            {
              source: "shop_parts",
              target: "/part",
              volumeOptions: { noCopy: true, subpath: "one" },
            },
            { source: "/mnt", readOnly: true, bindOptions: { propagation: "rslave" } },
          ],
          uploads: { value: [{ owner: "70", group: "71", permissions: "0440" }] },
        },
      };
      for (const [service, inputs] of Object.entries(EXPECTED))
        assert.partialDeepStrictEqual(container(service), inputs);
      assert.partialDeepStrictEqual(
        inputsOf(seen, "docker:index/network:Network", "shop-managed"),
        { ipamDriver: "plugin" },
      );
      // Compose 2 drops the options of `ipam`, so they cannot come from the fixture.
      const network = { name: "managed", declared: { ipam: { options: { a: "b" } } } };
      const { providerInputs } = networkArgs(network as never, {});
      assert.deepEqual(providerInputs?.ipamOptions, { a: "b" });
      assert.partialDeepStrictEqual(
        inputsOf(seen, "docker:index/remoteImage:RemoteImage", "shop-build-tuned").build,
        {
          cacheFroms: ["example/cache"],
          extraHosts: ["mirror:127.0.0.5"],
          networkMode: "host",
          pullParent: true,
          secrets: [{ id: "key", src: join(folder, "token.txt") }],
          shmSize: 2 ** 20,
          tags: ["example/tuned:1"],
        },
      );
    });

    it("mounts the volumes of volumes_from, read-only with :ro, unless the service has its own", async () => {
      const db = { image, volumes: ["/a:/a", "/b:/b"] };
      const web = { image, volumes_from: ["db:ro"], volumes: ["/own:/b"] };
      const { container } = await declared(writeProject({ services: { db, web } }));
      assert.deepEqual(container("web").volumes, [
        { hostPath: "/a", containerPath: "/a", readOnly: true },
        { hostPath: "/own", containerPath: "/b" },
      ]);
    });

    it("passes a CDI name as a device request, and a path as a device", async () => {
      const { container } = await declared(
        writeProject(withWeb({ devices: ["example.com/gpu=all", "/dev/null"] })),
      );
      assert.deepEqual(container("web").deviceRequests, [
        { driver: "cdi", deviceIds: ["example.com/gpu=all"] },
      ]);
      assert.deepEqual(container("web").devices, [
        { hostPath: "/dev/null", containerPath: "/dev/null", permissions: "rwm" },
      ]);
    });

    it("publishes a port that has no address on publishAddress, which defaults to 127.0.0.1", async () => {
      const file = writeProject(withWeb({ ports: ["80:80", "127.0.0.2:81:81"] }));
      const addresses = async (more: object) =>
        ((await declared(file, more)).container("web").ports as { ip: string }[]).map(
          ({ ip }) => ip,
        );
      assert.deepEqual(await addresses({}), ["127.0.0.1", "127.0.0.2"]);
      assert.deepEqual(await addresses({ publishAddress: "0.0.0.0" }), ["0.0.0.0", "127.0.0.2"]);
    });

    it("declares one image for all services that share an image name, whether pulled or built", async () => {
      const services = {
        a: { image },
        b: { image },
        built: { image: "own:1", build: "." },
        user: { image: "own:1" },
      };
      const { seen, container } = await declared(
        writeProject({ services }, { Dockerfile: "FROM scratch\n" }),
      );
      assert.equal(seen.filter(({ type }) => type.endsWith(":RemoteImage")).length, 2);
      assert.equal(container("user").image, container("built").image);
    });

    it("uses the command as the entrypoint if the file sets an empty entrypoint", async () => {
      const { container } = await declared(
        writeProject(withWeb({ entrypoint: [], command: ["serve", "-v"] })),
      );
      assert.deepEqual(
        [container("web").entrypoints, container("web").command],
        [["serve", "-v"], undefined],
      );
    });

    it("bind-mounts a secret that is binary or lies under a mount, and uploads other secrets", async () => {
      const web = {
        secrets: ["text", "binary", { source: "text", target: "/data/key" }],
        volumes: ["/data"],
      };
      const secrets = { text: { file: "text" }, binary: { file: "binary" } };
      const file = writeProject(withWeb(web, { secrets }), {
        text: "a",
        binary: Buffer.from([255]),
      });
      const inputs = (await declared(file)).container("web");
      assert.match(JSON.stringify(inputs.uploads), /^(?!.*(binary|\/data)).*\/run\/secrets\/text/);
      const binds = (inputs.volumes as { hostPath?: string; containerPath: string }[]).filter(
        ({ hostPath }) => hostPath,
      );
      assert.deepEqual(
        binds.map(({ containerPath }) => containerPath),
        ["/run/secrets/binary", "/data/key"],
      );
    });

    it("copies bind sources inside the project's folder to a RemoteEngine, and leaves other paths unchanged", async () => {
      const volumes = [
        "./site:/site",
        "/var/run/docker.sock:/var/run/docker.sock",
        "/srv/data:/data",
      ];
      const file = writeProject(withWeb({ volumes }), { "site/index.html": "hello" });
      const connection = {
        host: "10.0.8.1",
        hostKey: HOST_KEY,
      };
      const { seen, container } = await declared(
        file,
        {},
        () => new RemoteEngine("node1", { host: { kind: "ssh", connection } }).options,
      );
      const script = textOf(inputsOf(seen, "command:remote:Command", "shop-files").stdin);
      assert.match(script, /^MOUNTS='rw web site'$/m);
      const [site, ...others] = (container("web").volumes as { hostPath: string }[]).map(
        ({ hostPath }) => hostPath,
      );
      assert.ok(!site?.startsWith(dirname(file)) && site?.endsWith("/site"));
      assert.deepEqual(others, ["/var/run/docker.sock", "/srv/data"]);
    });
  });

  describe("when collecting the files to copy to a host", () => {
    const read = (
      files: Parameters<typeof writeProject>[1],
      prepare = (_folder: string) => {},
      hostData: string[] = [],
    ) => {
      const file = writeProject(
        withWeb({ volumes: ["./site:/site", "./missing:/missing"] }),
        files,
      );
      prepare(dirname(file));
      return planOf(readFile(file), { hostData }).sites[0]?.copies ?? assert.fail();
    };

    it("returns the regular files under the mounted paths, and a missing path as an empty folder", () => {
      const { emptyFolders, files } = read({ "site/a b": "1", "site/inner/c": "", other: "2" });
      assert.deepEqual(
        [emptyFolders, files.map(({ path }) => path)],
        [["missing"], ["site/a b", "site/inner/c"]],
      );
    });

    it("advises hostData for a folder that is too large, and then reads nothing of that folder", () => {
      const files = { "site/a": "", "site/db/large": Buffer.alloc(3 * 2 ** 20) };
      assert.throws(() => read(files), naming('"site"', "hostData"));
      const copiedWith = (path: string) =>
        read(files, undefined, [path]).files.map((file) => file.path);
      assert.deepEqual([copiedWith("./site/"), copiedWith("site/db")], [[], ["site/a"]]);
    });

    it("refuses a secret that must be mounted but lies outside the project's folder", () => {
      const secrets = { key: { file: "../key" } };
      const file = writeProject(withWeb({ read_only: true, secrets: ["key"] }, { secrets }), {
        "../key": "a",
      });
      assert.throws(() => planOf(readFile(file)), naming("services.web", "/run/secrets/key"));
    });

    it("refuses files that exceed the limit on total size or on the number of files", () => {
      assert.equal(read({ "site/a": Buffer.alloc(MAX_COPIED_MIB * 2 ** 20) }).files.length, 1);
      assert.throws(
        () => read({ "site/a": Buffer.alloc(MAX_COPIED_MIB * 2 ** 20 + 1) }),
        naming("services.web.volumes", "site", "MiB"),
      );
      const many = Array.from({ length: MAX_COPIED_FILES + 1 }, (_, index) => [
        `site/${index}`,
        "",
      ]);
      assert.throws(() => read(Object.fromEntries(many)), naming(`${MAX_COPIED_FILES}`));
    });

    it("refuses a symlink, a named pipe, a newline in a name, and an open SQLite database", () => {
      assert.throws(
        () => read({ "site/a": "" }, (folder) => symlinkSync("/etc", join(folder, "site/link"))),
        naming("site/link"),
      );
      assert.throws(
        () =>
          read({ "site/a": "" }, (folder) => execFileSync("mkfifo", [join(folder, "site/pipe")])),
        naming("site/pipe"),
      );
      assert.throws(() => read({ "site/a\nb": "" }), naming("site/a\\nb"));
      assert.throws(() => read({ "site/db": "1", "site/db-wal": "2" }), naming("site/db"));
    });
  });
});
