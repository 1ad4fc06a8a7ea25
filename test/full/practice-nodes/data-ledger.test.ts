import assert from "node:assert/strict";
import { defaultSubnet } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { naming } from "../../support/assertions.ts";
import { composeCommand } from "../../support/compose/projects.ts";
import { dataProjectOfSuite, PREVIEW, QUICK_UP } from "../../support/container/dataProject.ts";
import { IMAGES } from "../../support/container/rig.ts";
import type { NodeName } from "../../support/container/twoHosts.ts";
import { etcdctl } from "../../support/hosts/freshPair.ts";
import { sourceHere } from "../../support/package/examples.ts";

const UNCHANGED = `${QUICK_UP} --expect-no-changes`;

describe("an edit that could lose data, with the packed package", function () {
  this.timeout(900_000);
  const project = dataProjectOfSuite();
  const { name, up, refusal, accept } = project;
  const on = (node: NodeName, script: string) => project.two().on(node, script);
  const inside = (node: NodeName, container: string, script: string) =>
    on(node, `docker exec $(docker ps --quiet --filter name=${container}) sh -c '${script}'`);
  const copyVolume = async (volume: string, from: NodeName, to: NodeName) => {
    const tar = `docker run --rm -i -v ${volume}:/v ${IMAGES[0]} tar -C /v`;
    await on(to, `echo ${await on(from, `${tar} -c . | base64 -w0`)} | base64 -d | ${tar} -x`);
  };

  it("keeps a counter's volume through a new resource name and --replace, until the loss is accepted", async () => {
    const images = { redis: await sourceHere("redis"), web: await sourceHere("web") };
    const network = {
      networkName: name,
      subnet: defaultSubnet({ project: "package", stack: name }, 0),
    };
    const counter = (resource: string, opts = {}) => ({
      images,
      network,
      counters: { [resource]: { opts } },
    });
    const redis = (...words: string[]) =>
      run("docker", ["exec", `package-${name}-hits-redis`, "redis-cli", ...words]);
    await up(counter("hits"));
    await redis("set", "hits", "7");

    naming(
      `package-${name}-hits`,
      "aliases",
    )(await refusal(counter("visits"), [PREVIEW, QUICK_UP, QUICK_UP]));
    await up(counter("hits"));
    const replacing = [PREVIEW, QUICK_UP].map((command) => `${command} --replace '**::hits*'`);
    await refusal(counter("hits"), replacing);
    await up(counter("hits"));
    const renamed = counter("visits", { aliases: [{ name: "hits" }] });
    await up(renamed);
    assert.equal(await redis("get", "hits"), "7");

    const replace = `${QUICK_UP} --replace '**::visits-hits'`;
    await accept(await refusal(renamed, [replace]));
    await up(renamed, replace);
    assert.equal(await redis("get", "hits"), "");
    await redis("set", "hits", "8");
    await refusal(renamed, [replace]);
  });

  it("keeps a docker.Volume through a label, a new name and a removal, and lets an empty one go", async () => {
    const withVolume = (args: object, resource = "rows") => ({
      volumes: { [resource]: { name, ...args } },
      containers: { [name]: { managedVolume: resource } },
    });
    const labels = [{ label: "team", value: "shop" }];
    await up(withVolume({}));
    await run("docker", ["exec", name, "sh", "-c", "echo kept >/data/file"]);
    await refusal(withVolume({ labels }));
    await refusal(withVolume({ name: `${name}-new` }), [QUICK_UP]);
    await refusal(withVolume({}, "table"), [QUICK_UP]);
    await refusal({});
    await refusal({ loggedError: "only logged" }, [QUICK_UP]);
    await up(withVolume({}), UNCHANGED);
    assert.equal(await run("docker", ["exec", name, "cat", "/data/file"]), "kept");

    await run("docker", ["exec", name, "rm", "/data/file"]);
    await up(withVolume({ name: `${name}-new` }));
    assert.equal(
      await run("docker", ["volume", "ls", "--quiet", "--filter", `name=${name}`]),
      `${name}-new`,
    );
  });

  it("refuses each edit of a container's mounts, passes harmless edits, and follows a copy", async () => {
    const rows = { source: "rows", target: "/rows" };
    const files = { type: "bind", source: "/srv/files", target: "/files" };
    const scratch = { target: "/scratch" };
    const db = (mounts: object[], more = {}, resource = "db") => ({
      containers: { [resource]: { host: "a", containerName: "db", mounts, ...more } },
    });
    const all = [rows, files, scratch];
    const seen = (node: NodeName, container = "db") =>
      inside(node, container, "cat /rows/r /files/f /scratch/s | xargs");
    await on("a", "mkdir -p /srv/files");
    await up(db(all));
    await inside("a", "db", "echo 1 >/rows/r; echo 2 >/files/f; echo 3 >/scratch/s");

    naming("rows")(await refusal(db([files, scratch])));
    naming("/srv/files")(
      await refusal(db([rows, { ...files, source: "/srv/other" }, scratch]), [QUICK_UP]),
    );
    naming("rows")(await refusal(db([{ ...files, target: "/rows" }, scratch]), [PREVIEW]));
    naming("anonymous")(await refusal(db([rows, files, { target: "/other" }]), [QUICK_UP]));
    const moved = db(all, { host: "b", containerName: "store" }, "store");
    naming("rows", "/srv/files")(await refusal(moved, [PREVIEW, QUICK_UP, QUICK_UP]));
    assert.equal(await on("b", "docker ps --all --quiet"), "");
    await up(db(all));
    assert.equal(await seen("a"), "1 2 3");

    const harmless = {
      image: IMAGES[1],
      environment: { A: "1" },
      containerName: "db2",
      opts: { aliases: [{ name: "db" }] },
    };
    await up(db(all, harmless, "store"));
    assert.equal(await seen("a", "db2"), "1 2 3");
    const renamed = db([{ source: "table", target: "/table" }, files, scratch], harmless, "store");
    await on("a", "docker volume create table");
    await refusal(renamed, [QUICK_UP]);
    await on("a", `docker run --rm -v rows:/from -v table:/to ${IMAGES[0]} cp -a /from/. /to`);
    await up(renamed);
    assert.equal(await inside("a", "db2", "cat /table/r"), "1");
    await up(renamed, UNCHANGED);
    await up({});
    assert.equal(await on("a", "cat /srv/files/f"), "2");
  });

  it("cannot tell if a silent host gets another identity, and edits the other host meanwhile", async () => {
    const plan = (identity: string, variable: string) => ({
      hosts: { ...project.two().hosts, a: { ...project.two().hosts.a, identity } },
      containers: {
        db: { host: "a", volume: { name: "silent", path: "/data" } },
        web: { host: "b", volume: { name: variable, path: "/data" } },
      },
    });
    await up(plan("first", "one"));
    await inside("a", "db", "echo kept >/data/file");
    await on("a", "systemctl stop ssh.service; pkill -f '^sshd' || :");
    try {
      const { message } = await refusal(plan("second", "one"), [PREVIEW]);
      assert.match(message, /cannot tell/);
      assert.doesNotMatch(message, /discardData/);
      await up(plan("first", "two"), PREVIEW);
    } finally {
      await on("a", "systemctl start ssh.service");
    }
  });

  it("follows a service from a container to a swarm and to Compose, and refuses each empty start", async () => {
    const volume = (volumeName: string) => ({ volume: { name: volumeName, path: "/data" } });
    const compose = (services: object, args = {}) => {
      const volumes = { data: { name: "moving" }, new: null };
      project.write("compose.json", { name: "shop", services, volumes });
      return {
        services: {},
        projects: {
          shop: { files: ["compose.json"], composeCommand: composeCommand(), host: "b", ...args },
        },
      };
    };
    const db = (source: string, more = {}) => ({
      image: IMAGES[0],
      volumes: [`${source}:/data`],
      ...more,
    });
    await up({ services: {}, containers: { db: { host: "b", ...volume("moving") } } });
    await inside("b", "db", "echo kept >/data/file");
    await on("a", "docker volume create moving");

    await refusal({ services: { store: volume("other") } });
    await up({ services: { store: volume("moving") } });
    assert.equal(await inside("b", "store", "cat /data/file"), "kept");
    naming("on b")(
      await refusal({ services: { store: { ...volume("moving"), dataNode: "a" } } }, [QUICK_UP]),
    );
    await refusal({ services: { store: { removeVolumes: true } } }, [QUICK_UP]);

    await refusal(compose({ db: db("new") }), [QUICK_UP]);
    await up(compose({ db: db("data") }));
    await refusal(compose({ postgres: db("new") }));
    await refusal(compose({ db: db("data") }, { host: "a" }), [QUICK_UP]);
    await up(compose({ db: db("data", { scale: 0 }) }));
    await refusal(compose({ db: db("data") }, { host: "a" }), [QUICK_UP]);
    await copyVolume("moving", "b", "a");
    await up(compose({ db: db("data") }, { host: "a" }));
    assert.equal(await inside("a", "db", "cat /data/file"), "kept");
    await up(compose({ db: db("data") }, { host: "a" }), UNCHANGED);
  });

  it("keeps a Compose service's anonymous volume through a rename and a profile", async () => {
    const compose = (services: object, volumes = {}) => {
      project.write("compose.json", { name: "blog", services: { ...services, web }, volumes });
      return { projects: { blog: { files: ["compose.json"], composeCommand: composeCommand() } } };
    };
    const db = { image: IMAGES[0] };
    const web = { ...db, tmpfs: ["/data"], volumes: ["./plan.json:/plan.json"] };
    await up(compose({ db }));
    await inside("a", "blog-db", "echo kept >/data/file");
    await refusal(compose({ postgres: db }));
    web.volumes = [];
    await up(compose({ db: { ...db, profiles: ["later"] } }));
    const { message } = await refusal(compose({ db }), [QUICK_UP]);
    const [anonymous] = /[0-9a-f]{64}/.exec(message) ?? assert.fail(message);
    await up(
      compose(
        { db: { ...db, volumes: ["kept:/data"] } },
        { kept: { external: true, name: anonymous } },
      ),
    );
    assert.equal(await inside("a", "blog-db", "cat /data/file"), "kept");
  });

  it("keeps etcd's keys through a removal, a rename, a new token and --replace, until the loss is accepted", async () => {
    const cluster = { clusters: { etcd: {} } };
    await up(cluster);
    await on("a", etcdctl("a", "put kept yes"));
    await refusal({ clusters: { store: { prefix: "new-", clientPort: 2479, peerPort: 2480 } } }, [
      QUICK_UP,
    ]);
    naming("tokenPrefix")(await refusal({ clusters: { etcd: { tokenPrefix: "other" } } }));
    for (const pattern of ["**::etcd*", "**::etcd-*@*"])
      await refusal(cluster, [`${QUICK_UP} --replace '${pattern}'`]);
    await up(cluster);
    assert.equal(await on("b", etcdctl("b", "get --print-value-only kept")), "yes");
    await accept(await refusal({}));
    await up({});
    assert.equal(await on("a", "find /var/lib -name 'dockernet-etcd-*'"), "");
  });
});
