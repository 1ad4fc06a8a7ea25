import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { ComposeProject, type ComposeProjectArgs } from "../../../components/index.ts";
import { run } from "../../../components/internal/util/run.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { messageOf, naming } from "../../support/assertions.ts";
import { comparableContainers, comparableNetworks } from "../../support/compose/comparable.ts";
import {
  compose,
  copyAllKeysProject,
  writeFiles,
  writeProject,
} from "../../support/compose/projects.ts";
import { bringImages } from "../../support/images/bring.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { objectsNamedLike, scratchFolder, uniqueName, workshop } from "../../support/workshop.ts";

const docker = (...words: string[]) => run("docker", words);

const programOf = (args: ComposeProjectArgs) => async () => {
  const { services, containers, projectName } = new ComposeProject("shop", args);
  return { services, containers, projectName };
};

/** Returns the ids of a Compose project's containers, keyed by container name. */
async function idsOf(project: string): Promise<Record<string, string>> {
  const listed = await docker(
    "ps",
    "--all",
    "--filter",
    `label=com.docker.compose.project=${project}`,
    "--format",
    "{{.Names}} {{.ID}}",
  );
  return Object.fromEntries(listed.split("\n").map((line) => line.split(" ")));
}

async function removeVolumes(project: string): Promise<void> {
  const volumes = await docker("volume", "ls", "--quiet", "--filter", `name=${project}`);
  if (volumes !== "") await docker("volume", "rm", ...volumes.split("\n"));
}

describe("ComposeProject on a real Docker engine", function () {
  this.timeout(600_000);
  const image = `${uniqueName("busybox")}:1`;
  before(async () => {
    const [id = ""] = await bringImages(["tiny"]);
    await docker("tag", id, image);
  });
  after(() => runOrUndefined("docker", ["image", "rm", image]));

  describe("with a Compose file that uses every supported key and that `docker compose up` has already started", () => {
    const { name, subnet, work } = workshop();
    const port = randomInt(12_000, 19_000);
    const networks = ["back", "default", "dual", "lan"].map((key) => `${name}_${key}`);
    const inStorage = (script: string) => docker("exec", `${name}-storage-1`, "sh", "-c", script);
    const FILES =
      "cat /run/secrets/token /run/secrets/other /etc/page /inline /variable; grep -E ' /(small|scratch) ' /proc/mounts | sort";
    let file: string;
    let stack: TestStack;
    let program: ReturnType<typeof programOf>;
    let ofCompose: { containers: unknown; networks: unknown; files: string };

    before(async () => {
      file = copyAllKeysProject(name, {
        IMAGE: image,
        SUBNET: subnet.replace(".0/24", ""),
        PORT: port,
      });
      program = programOf({ files: [file] });
      stack = await inlineStack("compose", name, work);
      const bridge = `--opt=com.docker.network.bridge.name=outer-${port}`;
      await docker("network", "create", bridge, `${name}-outer`);
      await docker("volume", "create", `${name}-given`);
      await compose(file, "up", "--wait");
      await inStorage("echo row >/data/rows");
      ofCompose = {
        containers: await comparableContainers(name),
        networks: await comparableNetworks(networks),
        files: await inStorage(FILES),
      };
    });
    after(async () => {
      await compose(file, "down", "--volumes", "--rmi", "local").catch(() => undefined);
      await stack.destroy();
      await docker("network", "rm", `${name}-outer`);
      await removeVolumes(name);
      assert.deepEqual(await objectsNamedLike(name), []);
    });

    it("refuses to deploy while Compose's containers exist, and names their anonymous volume", async () => {
      const format = '{{range .Mounts}}{{if eq .Destination "/anonymous"}}{{.Name}}{{end}}{{end}}';
      const volume = await docker("inspect", "--format", format, `${name}-storage-1`);
      const before = await idsOf(name);
      await assert.rejects(
        stack.up({ program }),
        naming(`${name}-storage-1`, `--project-name ${name} down`, "/anonymous", volume),
      );
      assert.deepEqual(await idsOf(name), before);
    });

    it("creates the same containers and networks as Compose after `compose down`, and keeps the data in the volumes", async () => {
      await compose(file, "down");
      await stack.up({ program });
      assert.deepEqual(await comparableContainers(name), ofCompose.containers);
      assert.deepEqual(await comparableNetworks(networks), ofCompose.networks);
      assert.equal(await inStorage(FILES), ofCompose.files);
      assert.equal(await inStorage("cat /data/rows"), "row");
    });

    it("resolves the alias of a link", () =>
      docker("exec", `${name}-dual-1`, "ping", "-c", "1", "linked"));

    it("reconnects a service with its IPv6 address", async () => {
      await docker("network", "disconnect", `${name}_dual`, `${name}-dual-1`);
      await stack.up({ program });
      assert.match(await docker("exec", `${name}-dual-1`, "ip", "address"), /::200\/64/);
    });

    it("outputs each service's container, address and host ports", async () => {
      const { services, containers, projectName } = await stack.outputs();
      const { containerId, containerName, address, hostPorts } = services?.value.names ?? {};
      assert.deepEqual(
        [projectName?.value, containerName, address],
        [name, `${name}-names-1`, subnet.replace("0/24", "200")],
      );
      assert.equal(containerId, await docker("inspect", "--format", "{{.Id}}", containerName));
      assert.equal(hostPorts["82/tcp"], port);
      assert.equal(await docker("port", containerName, "80"), `127.0.0.1:${hostPorts["80/tcp"]}`);
      assert.deepEqual(
        Object.keys(containers?.value).sort(),
        Object.keys(await idsOf(name)).sort(),
      );
    });

    it("keeps the values of variables and secrets encrypted in the state", () => {
      const state = readFileSync(
        join(work, ".pulumi", "stacks", "compose", `${name}.json`),
        "utf8",
      );
      assert.ok(state.includes(`${name}-storage-1`));
      assert.doesNotMatch(state, /a-value-of-|the-token-of|password-of-dotenv/);
    });

    it("previews no changes after the update, with or without a refresh", async () => {
      await unchanged({ stack }, { program });
      await unchanged({ stack }, { program, refresh: true });
    });

    it("previews no changes when the inline program uses none of the component's outputs", () =>
      unchanged(
        { stack },
        { program: async () => void new ComposeProject("shop", { files: [file] }) },
      ));

    it("keeps its containers when `docker compose down` runs", async () => {
      const before = await idsOf(name);
      await compose(file, "down");
      assert.deepEqual(await idsOf(name), before);
    });

    it("replaces only the service whose secret has changed", async () => {
      const before = await idsOf(name);
      const dotenv = join(dirname(file), ".env");
      writeFileSync(dotenv, readFileSync(dotenv, "utf8").replace("password-of", "new-password-of"));
      await stack.up({ program });
      const changed = Object.entries(await idsOf(name)).filter(
        ([container, id]) => before[container] !== id,
      );
      assert.deepEqual(
        changed.map(([container]) => container),
        [`${name}-storage-1`],
      );
      assert.match(await inStorage("cat /run/secrets/other"), /new-password/);
    });

    it("refuses a copy of the project in a differently named folder, unless projectName gives the old name", async () => {
      const clone = join(scratchFolder(), `${name}-clone`);
      cpSync(dirname(file), clone, { recursive: true });
      const files = [join(clone, "compose.yaml")];
      // Point the mounts at the original folder, because relative paths would resolve to the copy
      // and change the containers.
      const text = readFileSync(file, "utf8").replaceAll("./site", join(dirname(file), "site"));
      writeFiles(clone, {
        "compose.yaml": text.replace(
          "file: token.txt",
          `file: ${join(dirname(file), "token.txt")}`,
        ),
      });
      await assert.rejects(
        stack.up({ program: programOf({ files }) }),
        naming(name, `${name}-clone`, "projectName"),
      );
      await unchanged({ stack }, { program: programOf({ files, projectName: name }) });
    });

    it("keeps the named volumes and their data after a destroy", async () => {
      await stack.destroy();
      assert.equal(
        await docker("run", "--rm", "--volume", `${name}_data:/data`, image, "cat", "/data/rows"),
        "row",
      );
      assert.equal(
        await docker("volume", "inspect", "--format", "{{.Options.type}}", `${name}_memory`),
        "tmpfs",
      );
    });
  });

  describe("with minimal Compose files", () => {
    let name: string;
    let stack: TestStack;
    const sleeper = { image, init: true };
    const upWith = (model: object) =>
      stack.up({ program: programOf({ files: [writeProject(model, {}, name)] }) });

    beforeEach(async () => {
      name = uniqueName("test");
      stack = await inlineStack("compose", name, scratchFolder());
    });
    afterEach(async () => {
      await stack.destroy({ refresh: true });
      await removeVolumes(name);
      assert.deepEqual(await objectsNamedLike(name), []);
    });

    it("refuses a missing external volume, a missing external network and a foreign platform before creating anything", async () => {
      const model = {
        services: { db: { ...sleeper, platform: "linux/s390x", volumes: ["data:/data"] } },
        volumes: { data: { external: true, name: `${name}-data` } },
        networks: { default: { external: true, name: `${name}-net` } },
      };
      await assert.rejects(
        upWith(model),
        naming("services.db.volumes", `${name}-data`, `${name}-net`, "services.db.platform"),
      );
      assert.deepEqual(await objectsNamedLike(name), []);
    });

    it("refuses to deploy when an unrelated network already has the name of the project's network", async () => {
      await docker("network", "create", `${name}_default`);
      const message = await messageOf(upWith({ services: { db: sleeper } }));
      await docker("network", "rm", `${name}_default`);
      naming(`docker network rm ${name}_default`)({ message });
    });

    it("keeps the data in Compose's anonymous volume when the file is edited as the error advises", async () => {
      const service = { ...sleeper, volumes: ["/data"] };
      const file = writeProject({ services: { db: service } }, {}, name);
      await compose(file, "up", "--wait");
      await docker("exec", `${name}-db-1`, "sh", "-c", "echo row >/data/rows");
      const message = await messageOf(upWith({ services: { db: service } }));
      await compose(file, "down");
      const [, mount = "", key = "", volume = ""] =
        /add "(\S+)" to services\.db\.volumes, and (\S+): .* name: "(\w+)"/.exec(message) ?? [];
      await upWith({
        services: { db: { ...sleeper, volumes: [mount] } },
        volumes: { [key]: { external: true, name: volume } },
      });
      assert.equal(await docker("exec", `${name}-db-1`, "cat", "/data/rows"), "row");
      await stack.destroy();
      await docker("volume", "rm", volume);
    });

    it("refuses to start a service whose volume was deleted, until the user recreates the volume", async () => {
      const model = {
        services: { db: { ...sleeper, volumes: ["data:/data"] } },
        volumes: { data: null },
      };
      await upWith(model);
      await docker("rm", "--force", `${name}-db-1`);
      await docker("volume", "rm", `${name}_data`);
      await stack.refresh();
      await assert.rejects(upWith(model), naming(`docker volume create ${name}_data`));
      await docker("volume", "create", `${name}_data`);
      await upWith(model);
      assert.deepEqual(Object.keys(await idsOf(name)), [`${name}-db-1`]);
    });

    it("starts a service before its dependency is healthy if the condition is service_started", async () => {
      const healthcheck = {
        test: ["CMD", "test", "-e", "/data/client"],
        interval: "1s",
        retries: 60,
      };
      const client = {
        ...sleeper,
        command: ["sh", "-c", "touch /data/client; exec sleep 9999"],
        depends_on: ["server"],
      };
      const volumes = ["data:/data"];
      await upWith({
        services: { server: { ...sleeper, healthcheck, volumes }, client: { ...client, volumes } },
        volumes: { data: null },
      });
      assert.equal(
        await docker("inspect", "--format", "{{.State.Health.Status}}", `${name}-server-1`),
        "healthy",
      );
    });

    it("does not start a service when the job that it depends on fails", async () => {
      const migration = { image, command: ["sh", "-c", "echo no-such-table; exit 3"] };
      const web = {
        ...sleeper,
        depends_on: { migration: { condition: "service_completed_successfully" } },
      };
      await assert.rejects(
        upWith({ services: { migration, web } }),
        naming("exit code 3", "no-such-table"),
      );
      assert.deepEqual(Object.keys(await idsOf(name)), [`${name}-migration-1`]);
    });

    it("fails with the service's output when a service exits with code 2, and accepts exit code 0", async () => {
      const exiting = (code: number) => ({
        services: { task: { image, command: ["sh", "-c", `echo bad-setting; exit ${code}`] } },
      });
      await assert.rejects(upWith(exiting(2)), naming("code 2", "bad-setting"));
      await upWith(exiting(0));
    });

    it("fails when `service_healthy` refers to a service that has no health check", async () => {
      const web = { ...sleeper, depends_on: { db: { condition: "service_healthy" } } };
      await assert.rejects(
        upWith({ services: { db: sleeper, web } }),
        naming("healthcheck", "service_started"),
      );
      assert.deepEqual(Object.keys(await idsOf(name)), [`${name}-db-1`]);
    });
  });
});
