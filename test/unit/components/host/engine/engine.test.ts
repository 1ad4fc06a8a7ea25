import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { Engine } from "../../../../../components/host/engine/engine.ts";
import { engineShellOf } from "../../../../../components/host/engine/engineShell.ts";
import { RemoteEngine } from "../../../../../components/host/RemoteEngine.ts";
import { messageOf } from "../../../../support/assertions.ts";
import { recordResources } from "../../../../support/stacks/registered.ts";
import { scratchFolder } from "../../../../support/workshop.ts";
import { fakeProgramsOnPath } from "../../../fakes.ts";

describe("Engine, which queries the engine of a Docker provider", () => {
  const { program } = fakeProgramsOnPath();
  async function engineWith(
    script: string,
    settings: docker.ProviderArgs = { host: "unix:///none.sock" },
  ) {
    await recordResources();
    program("docker", script);
    const providers = [new docker.Provider("other", settings)];
    const shell = await engineShellOf(
      new pulumi.ComponentResource("test:index:It", "it", {}, { providers }),
    );
    return new Engine(shell ?? assert.fail(), process.env);
  }

  it("throws on a connection error instead of reporting the container as missing", async () => {
    const engine = await engineWith('echo []; echo "cannot connect to $DOCKER_HOST" >&2; exit 1');
    await assert.rejects(engine.inspect("it"), /none\.sock/);
  });

  for (const said of ["main: line 69: docker: command not found", "sh: 69: docker: not found"]) {
    it(`says that a host has no Docker yet, instead of "${said}"`, async () => {
      const local = await engineWith(`echo '${said}' >&2; exit 127`);
      const shell = { ...local.shell, login: "admin@10.0.8.11" };
      const message = await messageOf(new Engine(shell, process.env).inspect("it"));
      assert.match(message, /not installed yet/);
      assert.doesNotMatch(message, /69/);
    });
  }

  it("ignores ssh warnings, but throws unless Docker reports each absent container as missing", async () => {
    const engine = await engineWith(
      'echo []; printf "ControlSocket x already exists\\nError: No such container: a\\n" >&2; exit 1',
    );
    assert.equal(await engine.inspect("a"), undefined);
    await assert.rejects(engine.inspectAll(["a", "b"]));
  });

  it("takes Podman's empty health for no health check", async () => {
    const container = (Id: string, Status: string) => ({
      Id,
      Name: Id,
      State: { Health: { Status } },
    });
    const answer = JSON.stringify([container("a", ""), container("b", "starting")]);
    const engine = await engineWith(`echo '${answer}'`);
    const found = await engine.inspectAll(["a", "b"]);
    assert.deepEqual(
      found.map(({ State }) => State.Health),
      [undefined, { Status: "starting" }],
    );
  });

  it("asks each question once in a preview, and every time in an update", async () => {
    const questionsIn = async (isPreview: boolean) => {
      const log = join(scratchFolder(), "log");
      const engine = await engineWith(`echo >>${log}; echo '[{"Id":"1","Name":"/a","State":{}}]'`);
      await pulumi.runtime.setMocks(
        { newResource: () => assert.fail(), call: () => assert.fail() },
        "p",
        "s",
        isPreview,
      );
      for (const name of ["a", "1", "a"]) assert.equal((await engine.inspect(name))?.Id, "1");
      for (const _ of [1, 2]) await engine.version();
      return readFileSync(log, "utf8").length;
    };
    assert.deepEqual([await questionsIn(true), await questionsIn(false)], [2, 5]);
  });

  it("asks again in a preview after ssh has failed", async () => {
    const engine = await engineWith("exit 255");
    const mocks = { newResource: () => assert.fail(), call: () => assert.fail() };
    await pulumi.runtime.setMocks(mocks, "p", "s", true);
    await assert.rejects(engine.version());
    program("docker", "echo 28");
    assert.equal(await engine.version(), "28");
  });

  it("scales its timeout by the host's `slowness`", async () => {
    await recordResources();
    program("ssh", "exec sleep 5");
    const connection = { host: "127.0.0.1", hostKey: "ssh-ed25519 AAAA" };
    const { provider } = new RemoteEngine("other", {
      host: { kind: "ssh", connection, slowness: 0.001 },
    });
    const shell = await engineShellOf(
      new pulumi.ComponentResource("test:index:It", "it", {}, { providers: [provider] }),
    );
    await assert.rejects(new Engine(shell ?? assert.fail(), process.env).inspect("it"), / 0\.06 s/);
  });

  it("writes the provider's TLS certificates to files that exist only while docker runs", async () => {
    const settings = {
      host: "tcp://127.0.0.1:1",
      caMaterial: "A",
      certMaterial: "B",
      keyMaterial: "C",
    };
    const engine = await engineWith(
      'cd "$DOCKER_CERT_PATH"; pwd; echo "$DOCKER_TLS_VERIFY"; cat ca.pem cert.pem key.pem',
      settings,
    );
    const [folder = "", ...rest] = (await engine.logs("it", 1)).split("\n");
    assert.deepEqual(
      [rest, existsSync(folder), engine.shell.isSecret],
      [["1", "A", "B", "C"], false, true],
    );
  });
});
