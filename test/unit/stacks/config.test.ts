import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { PRESETS, withPreset } from "../../../stacks/settings/presets.ts";
import { publicAddressWarnings } from "../../../stacks/settings/publicAddresses.ts";
import { reservationsOn } from "../../../stacks/settings/reservations.ts";
import { keysAt } from "../../../stacks/settings/schema.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { BAD_SETTINGS, refused, toPulumiConfig } from "../../support/badSettings.ts";
import { HOST_KEY } from "../../support/hosts/hostKey.ts";

const BASICS = { project: "dockernet", stack: "basics" };
const parse = (raw: Record<string, string>) => parseConfig(BASICS, raw);

describe("parseConfig", () => {
  it("fills in defaults, and derives subnets and ports that do not collide", () => {
    const config = parse({});
    assert.deepEqual(config.labs, ["bridge", "links", "ports", "isolation", "counter"]);
    assert.equal(config.publishAddress, "127.0.0.1");
    assert.equal(config.images, "official");
    const { subnets, ports } = reservationsOn(config, undefined);
    assert.deepEqual(
      subnets.map(({ setting }) => setting),
      ["ports.subnet", "counter.subnet", "bridge.subnet", "bridge.outside", "links.subnet"],
    );
    assert.equal(
      new Set(subnets.map(({ value }) => value.replace(/\.\d+\/\d+$/, ""))).size,
      subnets.length,
    );
    assert.equal(new Set(ports.map(({ value }) => value)).size, 3);
  });

  it("converts quoted numbers and booleans, but not in settings that are strings", () => {
    const quoted = {
      ports: '{"port":"8080"}',
      swarm: '{"debian":"12","services":"false","environment":{"N":"1"}}',
    };
    const plain = {
      ports: '{"port":8080}',
      swarm: '{"debian":12,"services":false,"environment":{"N":"1"}}',
    };
    assert.deepEqual(parse(quoted), parse(plain));
    assert.throws(() => parse({ ports: '{"port":"70000"}' }), /ports\.port: .* 65535/);
  });

  it("refuses a DNS name as a host's address, and suggests sshAddress", () => {
    const hosts = JSON.stringify([{ name: "a", address: "vm1.example.org", hostKey: HOST_KEY }]);
    assert.throws(() => parse({ hosts }), /hosts\.0\.address: .*sshAddress/);
  });

  it("accepts the etcd lab with swarm, but not with overlay, which has its own etcd", () => {
    assert.deepEqual(parse({ labs: '["etcd","swarm"]' }).labs, ["etcd", "swarm"]);
    assert.throws(() => parse({ labs: '["etcd","overlay"]' }), /labs: .*etcd or overlay/);
  });

  it("uses the stack's settings instead of the defaults", () => {
    const raw = {
      labs: '["counter"]',
      counter: '{"subnet":"172.20.8.0/24","gateway":"172.20.8.254","port":5000}',
    };
    const config = parse({ ...raw, publishAddress: "0.0.0.0" });
    assert.deepEqual(config.settings.counter, {
      subnet: "172.20.8.0/24",
      gateway: "172.20.8.254",
      port: 5000,
      host: "local",
      redisHost: "local",
    });
    assert.deepEqual(reservationsOn(config, undefined), {
      subnets: [{ setting: "counter.subnet", value: "172.20.8.0/24" }],
      ports: [{ setting: "counter.port", value: 5000 }],
      names: [
        "container/redis",
        "container/flask-redis",
        "network/counter-net",
        "volume/redis-hits",
      ].map((name) => name.replace("/", "/dockernet-basics-")),
    });
    assert.equal(config.publishAddress, "0.0.0.0");
  });

  it("defaults the namespaces lab to the tutorial's addresses, and accepts others", () => {
    assert.deepEqual(parse({}).settings.namespaces.addresses, ["192.168.1.1/24", "192.168.1.2/24"]);
    const config = parse({
      labs: '["namespaces"]',
      namespaces: '{"addresses":["10.9.0.1/30","10.9.0.2/30"]}',
    });
    assert.deepEqual(config.labs, ["namespaces"]);
    assert.deepEqual(config.settings.namespaces.addresses, ["10.9.0.1/30", "10.9.0.2/30"]);
  });

  for (const [setting, settings] of BAD_SETTINGS) {
    it(`refuses ${setting} in ${JSON.stringify(settings)}`, () => {
      assert.throws(() => parse(toPulumiConfig(settings)), refused(setting));
    });
  }

  it("warns about public IP addresses in selected labs, but not about private ones", () => {
    const warnings = (raw: Record<string, string>) =>
      publicAddressWarnings(
        parse({ labs: '["ports","bridge","namespaces","overlay"]', ...raw }),
      ).map((each) => / is public,/.test(each) && each.split(" is public")[0]);
    const block = (lab: string, key: string, value: string) => ({
      [lab]: JSON.stringify({ [key]: value }),
    });
    assert.deepEqual(warnings({}), []);
    for (const fine of [
      "10.9.0.0/16",
      "172.31.0.0/24",
      "192.168.9.0/24",
      "100.100.0.0/24",
      "198.19.0.0/24",
    ]) {
      assert.deepEqual(warnings(block("ports", "subnet", fine)), [], fine);
    }
    assert.deepEqual(warnings({ publishAddress: "0.0.0.0" }), []);
    for (const open of ["8.8.8.0/24", "172.0.0.0/8", "172.32.0.0/16", "100.128.0.0/16"]) {
      assert.deepEqual(warnings(block("ports", "subnet", open)), [`ports.subnet: ${open}`]);
    }
    assert.deepEqual(warnings(block("bridge", "outside", "8.8.8.0/30")), [
      "bridge.outside: 8.8.8.0/30",
    ]);
    assert.deepEqual(warnings(block("overlay", "subnet", "8.8.8.0/24")), [
      "overlay.subnet: 8.8.8.0/24",
    ]);
    assert.deepEqual(warnings(block("overlay", "network", "8.8.8.0/24")), [
      "overlay.network: 8.8.8.0/24",
    ]);
    assert.deepEqual(warnings({ publishAddress: "8.8.8.8" }), ["publishAddress: 8.8.8.8"]);
    assert.deepEqual(warnings({ namespaces: '{"addresses":["8.8.8.8/24","8.8.8.9/24"]}' }), [
      "namespaces.addresses: 8.8.8.8",
      "namespaces.addresses: 8.8.8.9",
    ]);
    assert.deepEqual(
      warnings({ labs: '["counter"]', ...block("ports", "subnet", "8.8.8.0/24") }),
      [],
    );
  });

  it("explains a wrongly typed value in any setting without schema jargon", () => {
    const host = { name: "a", address: "10.0.0.1", hostKey: HOST_KEY };
    const wrong = [
      null,
      true,
      7,
      -1,
      0.5,
      1e300,
      "",
      "word",
      [],
      [null],
      [7],
      {},
      { x: 1 },
      [[]],
      "x".repeat(999),
    ];
    /**
     * Returns settings that have `value` at `path`. A path under `hosts` goes into the first host.
     */
    const settings = (path: readonly string[], value: unknown): unknown => {
      const [key = "", ...rest] = path;
      if (rest.length === 0) return { [key]: value };
      return key === "hosts"
        ? { hosts: [{ ...host, ...Object(settings(rest, value)) }] }
        : { [key]: settings(rest, value) };
    };
    const places = (path: readonly string[]): string[][] =>
      keysAt(path).flatMap((key) => [[...path, key], ...places([...path, key])]);
    const all = places([]);
    assert.ok(all.length > 35, String(all.length));
    for (const path of all) {
      for (const value of wrong) {
        const raw = Object.entries(settings(path, value) as object).map(([key, each]) => [
          key,
          typeof each === "string" ? each : JSON.stringify(each),
        ]);
        try {
          parse(Object.fromEntries(raw));
        } catch (error) {
          const [first, ...lines] = (error as Error).message.split("\n");
          assert.match(first ?? "", /^settings of stack basics /);
          // Skip lines about an unreadable file, which quote the operating system's error message.
          for (const line of lines.filter((each) => !/: E[A-Z]+: /.test(each))) {
            assert.match(
              line,
              /^ {2}[\w.]+: (expected |no such setting|\S+ (cannot be used|does not exist)|.* overlaps )/,
              `${path}: ${line}`,
            );
            assert.doesNotMatch(
              line,
              /Invalid|received|Unrecognized|Too (big|small)|expected (array|object|string|number|boolean|int|tuple)\b/,
            );
            assert.ok(line.length < 250, line);
          }
        }
      }
    }
  });

  it("lists all problems in one error that names the settings file", () => {
    const raw = { publishAddress: "x", ports: '{"subnet":"y","port":0}' };
    assert.throws(
      () => parse(raw),
      /^Error: settings of stack basics \(stacks\/Pulumi\.basics\.yaml\):\n {2}.*\n {2}.*\n {2}.*$/,
    );
  });

  it("allows a port conflict with a lab that is not selected", () => {
    assert.doesNotThrow(() =>
      parse({ labs: '["ports"]', ports: '{"port":80}', counter: '{"port":80}' }),
    );
  });

  it("refuses an unknown value of DOCKERNET_IMAGES", () => {
    assert.throws(
      () => parseConfig(BASICS, {}, "docker"),
      /DOCKERNET_IMAGES: expected official or debian, got docker/,
    );
  });
});

describe("the preset of a built-in environment", () => {
  it("supplies defaults, which the stack's settings override key by key", () => {
    const preset = withPreset("practice", {});
    assert.deepEqual(JSON.parse(preset.ports ?? ""), { port: 80 });
    const own = { labs: '["ports"]', overlay: '{"nodes":3}', publishAddress: "0.0.0.0" };
    const { labs, overlay, publishAddress } = withPreset("practice", own);
    assert.equal(labs, '["ports"]');
    assert.deepEqual(JSON.parse(overlay ?? ""), { subnet: "192.168.174.0/24", nodes: 3 });
    assert.equal(publishAddress, "0.0.0.0");
  });

  it("leaves a value that is not a map unchanged, for validation to refuse later", () => {
    assert.equal(withPreset("practice", { overlay: "7" }).overlay, "7");
    assert.equal(withPreset("practice", { overlay: "[" }).overlay, "[");
  });

  it("does not apply to a stack with another name", () => {
    assert.deepEqual(withPreset("mine", { labs: "[]" }), { labs: "[]" });
    assert.deepEqual(withPreset("toString", {}), {});
  });

  it("has a Pulumi.NAME.yaml that Git ignores, because Pulumi writes to that file", () => {
    const files = execFileSync("git", ["ls-files", "stacks"], {
      cwd: PROJECT,
      encoding: "utf8",
    }).split("\n");
    for (const name of Object.keys(PRESETS)) {
      assert.ok(!files.includes(`stacks/Pulumi.${name}.yaml`), name);
      execFileSync("git", ["check-ignore", "--quiet", `stacks/Pulumi.${name}.yaml`], {
        cwd: PROJECT,
      });
    }
  });
});
