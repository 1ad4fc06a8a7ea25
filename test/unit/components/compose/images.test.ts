import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  decideImage,
  type ImageFacts,
} from "../../../../components/compose/review/images/decide.ts";
import { Engine } from "../../../../components/host/engine/engine.ts";
import { credentialsFor } from "../../../../components/image/service/dockerLogin.js";
import { askRegistry, REGISTRY_CLIENT } from "../../../../components/image/service/registry.ts";
import { fakePrograms } from "../../fakes.ts";

const HUB = "https://index.docker.io/v1/";
const auth = btoa("team:pass:word");

function workstation(config?: object | string) {
  const fakes = fakePrograms();
  const text = typeof config === "string" ? config : JSON.stringify(config);
  if (config) writeFileSync(join(fakes.folder, "config.json"), text);
  return { ...fakes, env: { DOCKER_CONFIG: fakes.folder, PATH: fakes.PATH } };
}

describe("the credentials of docker login", () => {
  it("go only to the registry of the login", () => {
    const { env } = workstation({
      auths: { [HUB]: { auth }, "https://example.test:5000/v2": { auth } },
    });
    const SERVERS = {
      "redis:7": HUB,
      "team/web": HUB,
      "docker.io/team/web": HUB,
      "example.test:5000/a/b@sha256:00": "example.test:5000",
      "example.test/web": undefined,
      "localhost/web": undefined,
      "docker.io.example.test/web": undefined,
    };
    for (const [reference, serveraddress] of Object.entries(SERVERS)) {
      const expected = serveraddress
        ? { serveraddress, username: "team", password: "pass:word" }
        : {};
      assert.deepEqual(credentialsFor(reference, env), expected, reference);
    }
  });

  it("are empty without a configuration, and if the helper has no entry", () => {
    assert.deepEqual(credentialsFor("redis", workstation().env), {});
    const { env, program } = workstation({ credsStore: "store" });
    program("docker-credential-store", "echo credentials not found in native keychain; exit 1");
    assert.deepEqual(credentialsFor("redis", env), {});
  });

  it("come from the registry's own helper before the store, and may be an identity token", () => {
    const { env, program } = workstation({
      credsStore: "store",
      credHelpers: { "example.test": "own" },
    });
    program("docker-credential-store", `printf '{"Username":"team","Secret":"%s"}' "$(cat)"`);
    program("docker-credential-own", `echo '{"Username":"<token>","Secret":"token"}'`);
    assert.equal(credentialsFor("redis", env).password, HUB);
    assert.deepEqual(credentialsFor("example.test/web", env), {
      serveraddress: "example.test",
      identitytoken: "token",
    });
    const inFile = workstation({ auths: { [HUB]: { auth, identitytoken: "token" } } });
    assert.equal(credentialsFor("redis", inFile.env).identitytoken, "token");
  });

  it("come from DOCKER_AUTH_CONFIG first, and otherwise from the file", () => {
    const { env } = workstation({ auths: { [HUB]: { auth }, "example.test": { auth } } });
    const userOf = (reference: string, DOCKER_AUTH_CONFIG: string) =>
      credentialsFor(reference, { ...env, DOCKER_AUTH_CONFIG }).username;
    const variable = JSON.stringify({ auths: { "example.test": { auth: btoa("job:token") } } });
    assert.equal(userOf("example.test/web", variable), "job");
    assert.equal(userOf("redis", variable), "team");
    assert.equal(userOf("redis", "{damaged"), "team");
    assert.throws(() => userOf("other.test/web", "{damaged"), /DOCKER_AUTH_CONFIG/);
  });

  it("are not quoted in the error about a damaged configuration", () => {
    assert.throws(
      () => credentialsFor("redis", workstation('{"auth": hidden}').env),
      ({ message }: Error) => message.includes("config.json") && !message.includes("hidden"),
    );
  });
});

describe("asking a registry through the engine", function () {
  this.timeout(30_000);
  const shell = { interpreter: ["sh", "-c"], environment: {}, isRemote: false, isSecret: false };
  function answering(
    status: number,
    body: object,
    config: object = { auths: { [HUB]: { auth } } },
    missingBytes = 0,
  ) {
    const { env, program, folder } = workstation(config);
    const text = JSON.stringify(body);
    const head = `HTTP/1.1 ${status} X\\r\\nContent-Length: ${text.length + missingBytes}\\r\\n\\r\\n`;
    program(
      "docker",
      `sed '/^.$/q' >"$0.request"; { echo "$@"; env; } >"$0.process"; printf '${head}%s' '${text}'`,
    );
    const input = JSON.stringify({ verb: "pull", shell, reference: "redis" });
    return {
      ask: () => askRegistry(new Engine(shell, env), "redis"),
      pull: () => spawnSync(process.execPath, [REGISTRY_CLIENT], { env, input }).status,
      seen: (what: string) => readFileSync(join(folder, `docker.${what}`), "utf8"),
    };
  }
  const FOUND = { Descriptor: { digest: "sha256:1" } };

  it("sends the password in the request, and in no argument or variable", async () => {
    const { ask, seen } = answering(200, FOUND);
    assert.deepEqual(await ask(), { kind: "found", digest: "sha256:1" });
    const [, header = ""] = /X-Registry-Auth: (\S+)/.exec(seen("request")) ?? [];
    assert.equal(JSON.parse(atob(header)).password, "pass:word");
    assert.doesNotMatch(seen("process"), new RegExp(`pass:word|${auth}|${header}`));
  });

  it("finds a public image although the credential helper is missing", async () => {
    assert.equal((await answering(200, FOUND, { credsStore: "absent" }).ask()).kind, "found");
  });

  it("tells a refusal from a registry that does not answer", async () => {
    const KINDS = {
      "no basic auth credentials": "refused",
      "manifest unknown: manifest unknown": "refused",
      "dial tcp: connection refused": "silent",
      "received unexpected HTTP status: 503": "refused",
      denied: "refused",
      toomanyrequests: "refused",
      "x509: certificate has expired": "refused",
      "net/http: request canceled while waiting for connection": "silent",
    };
    for (const [message, kind] of Object.entries(KINDS))
      assert.deepEqual(await answering(500, { message }).ask(), { kind, reason: message });
  });

  it("pulls only the tag latest, and fails if the pull breaks off", () => {
    const { pull, seen } = answering(200, { status: "done" });
    assert.equal(pull(), 0);
    assert.match(seen("request"), /fromImage=redis%3Alatest /);
    assert.equal(answering(200, { errorDetail: { message: "no space left" } }).pull(), 1);
    assert.equal(answering(200, { status: "pulling" }, {}, 99).pull(), 1);
  });
});

describe("deciding how a Compose service gets its image", () => {
  type Case = Partial<ImageFacts> & { tag?: string; registry?: string };
  const pulled = { pulledId: "old", tag: "old" };
  const always = { ...pulled, policy: "always" } as const;
  const CASES: Record<string, [Case, string]> = {
    "no login, and a missing image": [{}, "pull"],
    "no login, and an image on the engine": [{ tag: "old" }, "keep"],
    "a login, and a missing image": [{ hasLogin: true }, "pull"],
    "a login, and a pulled image": [{ hasLogin: true, ...pulled }, "keep"],
    "always, and the same digest": [{ ...always, registry: "old" }, "keep"],
    "always, and a new digest": [{ ...always, registry: "new" }, "update note"],
    "always, after an interrupted update has pulled": [
      { ...always, tag: "new", registry: "new" },
      "update note",
    ],
    "always, and a stale tag before the first update": [
      { ...always, pulledId: undefined, registry: "new" },
      "update note",
    ],
    "always, and a pinned digest": [{ ...always, reference: "web@old" }, "keep"],
    "always, and a silent registry": [{ ...always, registry: "silent" }, "keep warning"],
    "always, and an expired login": [{ ...always, registry: "refused" }, "keep problem"],
    "never, and a missing image": [{ policy: "never", hasLogin: true }, "keep problem"],
    "never, and a moved tag": [{ ...pulled, policy: "never", tag: "new" }, "follow tag note"],
    "a build, and an image in the registry": [{ build: "possible", registry: "new" }, "pull"],
    "a build, and no image in the registry": [
      { build: "possible", registry: "refused" },
      "build warning",
    ],
    "a build that already runs": [{ build: "done", tag: "old" }, "build"],
    "a build, a pulled image, and a silent registry": [
      { ...always, build: "possible", registry: "silent" },
      "keep warning",
    ],
  };
  for (const [what, [{ tag, registry, ...facts }, expected]] of Object.entries(CASES)) {
    it(`${what}: ${expected}`, async () => {
      const { action, ...messages } = await decideImage({
        reference: "web",
        policy: "missing",
        hasLogin: false,
        pulledId: undefined,
        build: undefined,
        async inspect(image) {
          const Id = image.startsWith("web") ? tag : image;
          return Id === undefined ? undefined : { Id, RepoDigests: [`web@${Id}`] };
        },
        async askRegistry() {
          if (registry === "silent" || registry === "refused")
            return { kind: registry, reason: "" };
          return { kind: "found", digest: registry ?? assert.fail("the registry was asked") };
        },
        ...facts,
      });
      assert.equal([action, ...Object.keys(messages)].join(" "), expected);
    });
  }
});
