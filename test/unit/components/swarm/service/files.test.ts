import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import {
  SwarmService,
  type SwarmServiceArgs,
} from "../../../../../components/swarm/SwarmService.ts";
import {
  filesProblem,
  nameInSwarm,
  type ResolvedServiceFile,
} from "../../../../../components/swarm/service/files.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  refusalOf,
  resolved,
  settled,
  textOf,
} from "../../../../support/stacks/registered.ts";

const REMOTE = "command:remote:Command";
const PASSWORD = "correct horse";

describe("secrets and configs of SwarmService", () => {
  let seen: Registered[];
  beforeEach(async () => {
    seen = await recordResources();
  });
  const service = (args: Partial<SwarmServiceArgs>) =>
    new SwarmService("web", {
      serviceName: "web",
      manager: { kind: "ssh", connection: { host: "10.0.0.11", hostKey: "ssh-ed25519 AAAA" } },
      clusterId: "c1",
      image: "sha256:0",
      ...args,
    });
  /**
   * Declares a service and returns the input of its script: the container spec, and one line for
   * each secret or config.
   */
  const sent = async (args: Partial<SwarmServiceArgs>) => {
    const made = service(args);
    await settled(seen);
    const { stdin } = inputsOf(seen, REMOTE, "web");
    const value = (name: string) =>
      new RegExp(`^${name}='([^']*)'$`, "m").exec(textOf(stdin))?.[1] ?? "";
    const files = value("FILES").split("\n");
    return { made, stdin, files, container: JSON.parse(value("SPEC")).TaskTemplate.ContainerSpec };
  };
  const known = (
    content: string,
    more: Partial<ResolvedServiceFile> = {},
  ): ResolvedServiceFile => ({
    name: "password",
    content,
    ...more,
  });
  const holder = { serviceName: "web", clusterId: "c1", labels: {} };

  it("make the whole script a Pulumi secret, but not the service's id", async () => {
    const { made, stdin } = await sent({ secrets: [{ name: "password", content: PASSWORD }] });
    assert.equal(typeof stdin, "object", "a text with a content is secret");
    assert.equal(await pulumi.isSecret(made.serviceId), false);
    assert.equal(await resolved(made.serviceName), "web");
    for (const { inputs } of seen.filter(({ name }) => name !== "web")) {
      assert.doesNotMatch(JSON.stringify(inputs), /correct horse/);
    }
  });

  it("are created under a name that includes a content hash, and the service uses that name", async () => {
    const { files, container } = await sent({
      secrets: [{ name: "password", content: PASSWORD, mode: "0400", uid: 65534 }],
      configs: [
        {
          name: "site.conf",
          content: pulumi.output("listen 80;\n"),
          target: "/etc/site.conf",
          gid: 33,
        },
      ],
      labels: { a: "b" },
    });
    const [secret, config] = files.map((line) => line.split(" "));
    assert.match(secret?.[1] ?? "", /^web\.password\.[0-9a-f]{12}$/);
    assert.equal(secret?.[1], nameInSwarm("secret", known(PASSWORD), holder));
    assert.deepEqual(JSON.parse(secret?.[2] ?? ""), {
      Name: secret?.[1],
      Labels: {
        a: "b",
        "dockernet.project": "dockernet",
        "dockernet.stack": "practice",
        "dockernet.service": "web",
      },
      Data: Buffer.from(PASSWORD).toString("base64"),
    });
    assert.deepEqual(container.Secrets, [
      {
        File: { Name: "password", UID: "65534", GID: "0", Mode: 0o400 },
        SecretID: `@secret:${secret?.[1]}@`,
        SecretName: secret?.[1],
      },
    ]);
    assert.deepEqual(container.Configs, [
      {
        File: { Name: "/etc/site.conf", UID: "0", GID: "33", Mode: 0o444 },
        ConfigID: `@config:${config?.[1]}@`,
        ConfigName: config?.[1],
      },
    ]);
  });

  it("are only referenced, not created, if `existing` names one in the swarm", async () => {
    const { files, container } = await sent({
      secrets: [{ name: "key", existing: pulumi.output("by-hand") }],
    });
    assert.deepEqual(files, ["secret by-hand -"]);
    assert.equal(container.Secrets[0].SecretName, "by-hand");
    assert.equal(container.Secrets[0].File.Name, "key");
  });

  it("get a new name for another content, swarm or kind, within Docker's 64-character limit", () => {
    const name = (content: string, other = {}) =>
      nameInSwarm("secret", known(content), { ...holder, ...other });
    const names = [
      name("a"),
      name("b"),
      name("a", { clusterId: "c2" }),
      nameInSwarm("config", known("a"), holder),
    ];
    assert.equal(new Set(names).size, names.length);
    assert.equal(name("a"), name("a"));
    assert.match(name("a", { serviceName: "s".repeat(63) }), /^s{51}\.[0-9a-f]{12}$/);
  });

  it("leave the script non-secret and the spec unchanged for a service that has none", async () => {
    const { stdin, container, files } = await sent({});
    assert.equal(typeof stdin, "string");
    assert.deepEqual(files, [""]);
    assert.deepEqual([container.Secrets, container.Configs], [undefined, undefined]);
  });

  for (const [what, file, message] of [
    ["a name with a slash", { name: "a/b", content: "x" }, /secret a\/b: .*name .* 64 /],
    [
      "neither `content` nor `existing`",
      { name: "a" },
      /secret a: expected either content or existing/,
    ],
    [
      "both `content` and `existing`",
      { name: "a", content: "x", existing: "b" },
      /expected either content or existing/,
    ],
    ["empty content", { name: "a", content: "" }, /expected 1 to 511999 bytes, got 0/],
    [
      "content over the size limit",
      { name: "a", content: "ä".repeat(256_000) },
      /expected 1 to 511999 bytes, got 512000/,
    ],
    [
      "a mode that is not octal",
      { name: "a", content: "x", mode: "rw" },
      /expected permissions such as 0440, got "rw"/,
    ],
    ["a negative uid", { name: "a", content: "x", uid: -1 }, /user .* -1/],
    ["a folder as the target", { name: "a", content: "x", target: "/etc/" }, /path .*"\/etc\/"/],
  ] as const) {
    it(`are refused with ${what}`, () => {
      assert.match(
        refusalOf(seen, () => service({ secrets: [file] })),
        message,
      );
    });
  }

  it("are refused if two share a name or a path, or if a config's target is a relative path", () => {
    const two = [known("x"), known("y", { name: "other", target: "password" })];
    assert.match(filesProblem("secret", two) ?? "", /two secrets .* password/);
    assert.match(filesProblem("secret", [known("x"), known("x")]) ?? "", /cannot both be password/);
    assert.match(
      filesProblem("config", [known("x", { target: "etc/a" })]) ?? "",
      /config password: .*got "etc\/a"/,
    );
    assert.equal(filesProblem("config", [known("x".repeat(600_000))]), undefined);
    assert.equal(filesProblem("secret", [known("x", { target: "/etc/a" })]), undefined);
  });

  it("never have their content shown in an error", () => {
    const problem = filesProblem("secret", [known(PASSWORD, { mode: "?", existing: "b" })]) ?? "";
    assert.doesNotMatch(problem, /correct|horse/);
  });
});
