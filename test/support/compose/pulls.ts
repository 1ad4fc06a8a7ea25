import assert from "node:assert/strict";
import { randomInt, randomUUID } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { eventually, naming } from "../assertions.ts";
import { buildTestImage } from "../images/build.ts";
import { scratchFolder, uniqueName } from "../workshop.ts";
import type { Deployment } from "./deployment.ts";

interface EngineHost {
  sh(script: string): Promise<string>;
  /** Copies an image of the local engine to the host. */
  receive(image: string): Promise<unknown>;
}

/** Starts a registry with a password on the loopback of an engine's host. */
async function startRegistry({ sh, receive }: EngineHost, base: string) {
  const container = uniqueName("registry");
  const address = `127.0.0.1:${randomInt(12_000, 19_000)}`;
  const password = `${randomUUID()}:?>`;
  const hash = await run("perl", ["-e", 'print crypt(<STDIN>, q($2b$04$) . "." x 22)'], {
    input: password,
  });
  const image = await buildTestImage("registry");
  await receive(image);
  await sh(`docker run --detach --name ${container} --network host \
    --env REGISTRY_HTTP_ADDR=${address} --env 'ACCOUNT=team:${hash}' ${image}`);
  const loggedIn = (script: string) =>
    sh(`export DOCKER_CONFIG=$(mktemp -d); trap 'rm -r "$DOCKER_CONFIG"' EXIT
      echo '${password}' | docker login --username team --password-stdin ${address} >/dev/null
      ${script}`);
  let config = "";
  await eventually(async () => {
    config = await loggedIn('cat "$DOCKER_CONFIG/config.json"');
  });
  const commit = (name: string, version: string) =>
    `id=$(docker create ${base}); docker commit --change 'ENV VERSION=${version}' $id ${address}/${name}; docker rm $id`;
  return {
    address,
    password,
    /** The file that `docker login` has written. */
    config,
    tag: (name: string, version: string) => sh(commit(name, version)),
    /** Pushes an image, and leaves the engine's tags as they were. */
    push: (name: string, version: string) =>
      loggedIn(`old=$(docker images --quiet ${address}/${name}:latest)
        ${commit(name, version)}; docker push ${address}/${name}; docker image rm ${address}/${name}
        [ -z "$old" ] || docker tag $old ${address}/${name}`),
    stop: () => sh(`docker kill ${container}`),
    remove: () =>
      sh(`docker rm --force ${container}
        docker images --quiet '${address}/*' | sort -u | xargs -r docker image rm --force`),
  };
}

/** Defines the tests of images from a registry that needs a login. */
export function itPullsPrivateImages(
  current: () => Deployment,
  base: string,
  host: EngineHost,
): void {
  describe("with a private registry", () => {
    let registry: Awaited<ReturnType<typeof startRegistry>>;
    let shop: Deployment;
    let folder: string;
    const configure = (text: string) => writeFileSync(join(folder, "config.json"), text);
    const using = (name: string, keys = {}) => ({
      image: `${registry.address}/${name}`,
      init: true,
      ...keys,
    });
    const versionsOf = (...services: string[]) =>
      Promise.all(services.map((service) => shop.exec(service, "echo $VERSION")));

    beforeEach(async () => {
      shop = current();
      folder = scratchFolder();
      Object.assign(shop.stack.workspace.envVars, {
        DOCKER_CONFIG: folder,
        PATH: `${folder}:${process.env.PATH}`,
      });
      registry = await startRegistry(host, base);
    });
    afterEach(async () => {
      await shop.stack.destroy();
      await registry.remove();
    });

    it("pulls with docker login, and updates only the services whose tag has a new image", async () => {
      for (const name of ["web", "db", "cache"]) await registry.push(name, `${name}1`);
      const always = { pull_policy: "always" };
      shop.write({
        services: { web: using("web", always), db: using("db"), cache: using("cache", always) },
      });
      naming("no basic auth")(await shop.failure());
      configure(registry.config);
      await shop.up();
      await shop.unchanged();
      const cache = await shop.runs("cache");

      for (const name of ["web", "db"]) await registry.push(name, `${name}2`);
      const images = await host.sh("docker images --quiet | sort");
      const replaced = (await shop.preview()).message.match(/\w+(?=-1 replace)/g);
      assert.deepEqual([...new Set(replaced)], ["web"]);
      assert.equal(await host.sh("docker images --quiet | sort"), images);
      await shop.up();
      assert.deepEqual(await versionsOf("web", "db"), ["web2", "db1"]);

      shop.stack.workspace.envVars.DOCKERNET_PULL = "always";
      await shop.up();
      shop.stack.workspace.envVars.DOCKERNET_PULL = "";
      assert.deepEqual(await versionsOf("db"), ["db2"]);
      assert.equal(await shop.runs("cache"), cache);
      await shop.unchanged(true);
      const decryptedState = JSON.stringify(await shop.stack.exportStack());
      for (const secret of [
        registry.password.slice(0, 36),
        JSON.parse(registry.config).auths[registry.address].auth,
      ])
        assert.ok(!decryptedState.includes(secret));

      const before = await shop.runs();
      configure("{}");
      naming("services.web", "docker login")(await shop.failure());
      await registry.stop();
      naming("warning", "services.web", "connection refused")(await shop.up());
      assert.equal(await shop.runs(), before);
    });

    it("asks a credential helper, and follows each explicit pull_policy", async () => {
      const answer = JSON.stringify({ Username: "team", Secret: registry.password });
      const helper = `#!/bin/sh\n[ "$(cat)" = ${registry.address} ] && echo '${answer}'\n`;
      writeFileSync(join(folder, "docker-credential-test"), helper, { mode: 0o755 });
      configure(JSON.stringify({ credHelpers: { [registry.address]: "test" } }));
      for (const name of ["pulled", "usual", "loaded"]) await registry.push(name, name);
      const services = {
        pulled: using("pulled", { build: "web", pull_policy: "missing" }),
        absent: using("absent", { build: "web", pull_policy: "missing" }),
        usual: using("usual", { build: "web" }),
        loaded: using("loaded", { pull_policy: "never" }),
      };
      shop.write({ services }, { "web/Dockerfile": `FROM ${base}\nENV VERSION=built\n` });
      naming("services.loaded", "pull_policy")(await shop.failure("preview"));
      for (const version of ["one", "two"]) {
        await registry.tag("loaded", version);
        await shop.up();
        assert.deepEqual(await versionsOf(...Object.keys(services)), [
          "pulled",
          "built",
          "built",
          version,
        ]);
      }
      await shop.unchanged();
    });
  });
}
