import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { healthProbe } from "../../../../../components/container/args/healthProbes.ts";
import { contentHash } from "../../../../../components/image/service/contentHash.ts";
import { tagOrRefuse } from "../../../../../components/image/service/declareBuiltImage.ts";
import { labelList } from "../../../../../components/internal/pulumi/labels.ts";
import {
  cableProblem,
  hostAddress,
  isHostOf,
  lastHostAddress,
  networkOf,
  overlap,
  parseCidr,
  subBlock,
} from "../../../../../components/internal/util/cidr.ts";
import {
  defaultPort,
  defaultSubnet,
  objectName,
  ownerLabels,
} from "../../../../../components/internal/util/identity.ts";
import {
  interfaceNameProblem,
  namespaceNameProblem,
} from "../../../../../components/internal/util/kernelNames.ts";
import { quote } from "../../../../../components/internal/util/quote.ts";
import { naming } from "../../../../support/assertions.ts";
import { scratchFolder } from "../../../../support/workshop.ts";

describe("cidr", () => {
  it("refuses values that are not IPv4 subnets in CIDR notation", () => {
    const wrong = [
      "",
      "10.0.0.0",
      "10.0.0.0/33",
      "10.0.0.0/-1",
      "10.0.0/24",
      "10.0.0.256/32",
      "010.0.0.0/8",
      "::/0",
    ];
    for (const each of [...wrong, "10.0.0.0/24/24", " 10.0.0.0/24", "10.0.0.0/8x"]) {
      assert.throws(
        () => parseCidr(each),
        /expected an IPv4 subnet such as 172\.20\.8\.0\/24, got/,
        each,
      );
    }
  });

  it("refuses a subnet with host bits set, and suggests the network address", () => {
    assert.throws(
      () => parseCidr("172.20.8.9/24"),
      /expected the network address 172\.20\.8\.0\/24, got 172\.20\.8\.9/,
    );
  });

  it("returns a subnet's host address by index, and refuses an index outside the subnet", () => {
    assert.equal(hostAddress("172.30.5.0/24", 1), "172.30.5.1");
    assert.equal(hostAddress("10.0.0.0/8", 256), "10.0.1.0");
    assert.equal(lastHostAddress("10.0.0.16/28", 1), "10.0.0.30");
    assert.throws(() => hostAddress("10.0.0.0/30", 3), /has no host 3/);
    assert.throws(() => hostAddress("10.0.0.0/30", 0), /has no host 0/);
  });

  it("does not count the network address, the broadcast address or an outside address as a host", () => {
    assert.deepEqual(
      ["10.1.0.0", "10.1.0.1", "10.1.0.254", "10.1.0.255", "10.1.1.1", "host"].map((each) =>
        isHostOf("10.1.0.0/24", each),
      ),
      [false, true, true, false, false, false],
    );
  });

  it("computes the subnet of an address with a prefix length, and refuses malformed input", () => {
    assert.deepEqual(
      ["192.168.1.1/24", "192.168.1.129/25", "255.255.255.255/32", "10.9.8.7/0"].map(networkOf),
      ["192.168.1.0/24", "192.168.1.128/25", "255.255.255.255/32", "0.0.0.0/0"],
    );
    for (const wrong of [
      "192.168.1.1",
      "192.168.1/24",
      "192.168.1.1/33",
      "192.168.1.1/24/24",
      "::1/64",
      "",
    ]) {
      assert.throws(() => networkOf(wrong), /IPv4 .*prefix length/, wrong);
    }
  });

  it("accepts two host addresses of a /30 for a veth pair, and refuses a /31", () => {
    assert.equal(cableProblem(["10.0.0.1/30", "10.0.0.2/30"]), undefined);
    assert.match(
      cableProblem(["10.0.0.1/31", "10.0.0.0/31"]) ?? "",
      /expected a host address in 10\.0\.0\.0\/31/,
    );
  });

  it("detects overlapping subnets in either argument order", () => {
    assert.equal(overlap("10.0.0.0/8", "10.9.0.0/16"), true);
    assert.equal(overlap("10.9.0.0/16", "10.0.0.0/8"), true);
    assert.equal(overlap("10.0.0.0/24", "10.0.1.0/24"), false);
  });

  it("splits a subnet into smaller subnets that lie inside it and do not overlap", () => {
    fc.assert(
      fc.property(fc.integer({ min: 0, max: 255 }), fc.integer({ min: 0, max: 255 }), (a, b) => {
        const x = subBlock("10.7.0.0/16", 24, a);
        const y = subBlock("10.7.0.0/16", 24, b);
        assert.ok(overlap("10.7.0.0/16", x));
        assert.equal(overlap(x, y), a === b);
      }),
    );
    assert.throws(() => subBlock("10.7.0.0/16", 24, 256), /has no \/24 subnet 256/);
  });
});

describe("identity", () => {
  const identity = fc.record({
    project: fc.string({ minLength: 1 }),
    stack: fc.string({ minLength: 1 }),
  });

  it("uses the tutorial's object names in the stack `practice`, and prefixed names elsewhere", () => {
    assert.equal(objectName({ project: "dockernet", stack: "practice" }, "web"), "web");
    assert.equal(
      objectName({ project: "dockernet", stack: "basics" }, "web"),
      "dockernet-basics-web",
    );
  });

  it("gives the labs of one environment subnets and ports that never collide", () => {
    fc.assert(
      fc.property(identity, (id) => {
        const labs = Array.from({ length: 16 }, (_, lab) => lab);
        const subnets = labs.map((lab) => defaultSubnet(id, lab));
        assert.ok(
          subnets.every((subnet, i) =>
            subnets.slice(i + 1).every((other) => !overlap(subnet, other)),
          ),
        );
        assert.ok(subnets.every((subnet) => overlap("10.128.0.0/9", subnet)));
        const ports = labs.map((lab) => defaultPort(id, lab));
        assert.equal(new Set(ports).size, 16);
        assert.ok(ports.every((port) => port >= 20_000 && port < 32_768));
      }),
    );
  });

  it("derives the same default subnet and port that existing Pulumi states have recorded", () => {
    const first = (stack: string) =>
      [defaultSubnet, defaultPort].map((of) => of({ project: "dockernet", stack }, 0));
    assert.deepEqual(first("basics"), ["10.230.112.0/24", 27824]);
    assert.deepEqual(first("basics2"), ["10.163.240.0/24", 23824]);
  });

  it("labels an object with its project, stack and lab, in a fixed order", () => {
    assert.deepEqual(labelList(ownerLabels({ project: "p", stack: "s" }, "l")), [
      { label: "dockernet.lab", value: "l" },
      { label: "dockernet.project", value: "p" },
      { label: "dockernet.stack", value: "s" },
    ]);
  });
});

describe("kernel names", () => {
  const wrong = ["", ".", "..", "a b", "a/b", "a:b", "-a", "tab\t"];

  it("must be 1 to 15 bytes long for an interface, without spaces, slashes or colons", () => {
    for (const right of ["a", "veth-test1", "x".repeat(15), "é".repeat(7)]) {
      assert.equal(interfaceNameProblem(right), undefined, right);
    }
    for (const name of [...wrong, "x".repeat(16), "é".repeat(8)]) {
      assert.match(interfaceNameProblem(name) ?? "", /interface name .* 15 bytes .*"/, name);
    }
  });

  it("must be file names of at most 255 bytes for a namespace", () => {
    for (const right of ["test1", "dockernet-my.stack-test1", "x".repeat(255)]) {
      assert.equal(namespaceNameProblem(right), undefined, right);
    }
    for (const name of [...wrong, "x".repeat(256)]) {
      assert.match(namespaceNameProblem(name) ?? "", /namespace name .* 255 bytes .*"/, name);
    }
  });
});

describe("contentHash", () => {
  let folder: string;
  before(() => {
    folder = scratchFolder();
    mkdirSync(join(folder, "sub"));
    writeFileSync(join(folder, "a"), "1");
    writeFileSync(join(folder, "sub", "b"), "2");
  });

  it("hashes a file of several chunks like the whole file", () => {
    const context = scratchFolder();
    const content = Buffer.alloc(2.5 * 2 ** 20, "abc");
    writeFileSync(join(context, "large"), content);
    const whole = createHash("sha256").update("\0large\0").update(content).digest("hex");
    assert.equal(contentHash(context), whole.slice(0, 12));
  });

  it("names an unreadable folder and .dockerignore, and skips the folder once it is ignored", () => {
    const context = mkdtempSync("/tmp/dockernet-context-");
    chmodSync(context, 0o777);
    mkdirSync(join(context, "pgdata"), { mode: 0 });
    const user = process.geteuid?.() ?? 0;
    // Root can read every folder.
    process.seteuid?.(user || "nobody");
    try {
      const source = { repository: "web", context };
      assert.throws(
        () => tagOrRefuse(source),
        naming(`${context}/pgdata`, `${context}/.dockerignore`),
      );
      writeFileSync(join(context, ".dockerignore"), "!*.md\npgdata\n");
      assert.match(tagOrRefuse(source), /^[0-9a-f]{12}$/);
    } finally {
      process.seteuid?.(user);
      rmdirSync(join(context, "pgdata"));
      rmSync(context, { recursive: true });
    }
  });

  it("changes with the salt, a file's content, a new file or symlink and the execute bit, but not other mode bits", () => {
    const first = contentHash(folder);
    // Released versions compute this hash. A different hash would rebuild users' images and replace
    // their containers.
    assert.equal(first, "3cae0931a675");
    assert.equal(contentHash(folder), first);
    const hashes = [first, contentHash(folder, "salt")];
    writeFileSync(join(folder, "a"), "3");
    hashes.push(contentHash(folder));
    writeFileSync(join(folder, "c"), "");
    hashes.push(contentHash(folder));
    chmodSync(join(folder, "c"), 0o755);
    hashes.push(contentHash(folder));
    symlinkSync("a", join(folder, "link"));
    hashes.push(contentHash(folder));
    assert.equal(new Set(hashes).size, 6);
    chmodSync(join(folder, "c"), 0o700);
    assert.equal(contentHash(folder), hashes.at(-1));
  });

  it("ignores the files that .dockerignore excludes, except the Dockerfile", () => {
    const context = scratchFolder();
    mkdirSync(join(context, "cache", "deep"), { recursive: true });
    writeFileSync(
      join(context, ".dockerignore"),
      "cache\n!cache/deep/kept\n**/*.log\nDockerfile\n",
    );
    const counts = (file: string) => {
      const before = contentHash(context);
      writeFileSync(join(context, file), "new");
      return contentHash(context) !== before;
    };
    const files = ["a.log", "a.LOG", "cache/x", "cache/deep/kept", "Dockerfile"];
    assert.deepEqual(files.filter(counts), ["a.LOG", "cache/deep/kept", "Dockerfile"]);
  });
});

describe("quote", () => {
  it("quotes any ASCII string so that sh reads the string back unchanged", () => {
    const text = fc.string({ unit: "binary-ascii" }).filter((each) => !each.includes("\0"));
    fc.assert(
      fc.property(text, (value) => {
        const said = execFileSync("sh", ["-c", `printf %s ${quote(value)}x`], { encoding: "utf8" });
        assert.equal(said, `${value}x`);
      }),
      { numRuns: 60 },
    );
  });
});

describe("the health check of a container", () => {
  it("probes without delay while failing, and sleeps before each probe that follows a pass", () => {
    const folder = scratchFolder();
    const up = join(folder, "it's up");
    const [, command = ""] = healthProbe(`[ -e ${quote(up)} ]`, 5).tests;
    // A scratch folder stands in for the container's /dev/shm, and `sleep` only prints its
    // argument.
    const script = `sleep() { echo "slept $1"; }; ${command.replaceAll("/dev/shm", folder)}`;
    const probe = () => {
      const { status, stdout } = spawnSync("sh", ["-c", script], { encoding: "utf8" });
      return [status === 0, stdout.trim()];
    };
    assert.deepEqual(
      [probe(), probe()],
      [
        [false, ""],
        [false, ""],
      ],
    );
    writeFileSync(up, "");
    assert.deepEqual(
      [probe(), probe()],
      [
        [true, ""],
        [true, "slept 28"],
      ],
    );
    rmSync(up);
    assert.deepEqual(
      [probe(), probe()],
      [
        [false, "slept 28"],
        [false, ""],
      ],
    );
    assert.equal(existsSync(join(folder, "passed")), false);
  });
});
