import assert from "node:assert/strict";
import fc from "fast-check";
import type { Project } from "../../../../components/compose/read/readProject.ts";
import { causeOf } from "../../../../components/internal/util/userError.ts";
import { naming } from "../../../support/assertions.ts";
import {
  type App,
  edit,
  firstApp,
  modelOf,
  onTwoHosts,
  playEdits,
} from "../../../support/compose/edits.ts";
import { readFile, writeProject } from "../../../support/compose/projects.ts";
import {
  ANONYMOUS,
  deployed,
  MANAGED,
  OWN_STACK,
  planOf,
  reviewOf,
  type Setting,
} from "../../../support/compose/simulated.ts";

/** Reads a project of services that all get an image. Each call uses another folder. */
function shop(services: Record<string, object>, more: object = {}, files = {}): Project {
  const withImages = Object.entries(services).map(([name, keys]) => [
    name,
    { image: "a", ...keys },
  ]);
  const model = { services: Object.fromEntries(withImages), volumes: { data: null }, ...more };
  return readFile(writeProject(model, files));
}

const mounting = (...volumes: (string | object)[]) => ({ volumes });
const publishing = (...ports: string[]) => ({ ports });
const onSubnet = (key: string, subnet = "10.64.0.0/24") => ({
  networks: { [key]: { ipam: { config: [{ subnet }] } } },
});
const at = (address: string) => ({ networks: { default: { ipv4_address: address } } });
const DATA = mounting("data:/data");
const FOLDER = mounting("./data:/data");

function assertRefused(review: ReturnType<typeof reviewOf>, id: string, ...named: string[]) {
  assert.deepEqual(review.ids, [id], review.message);
  naming(...named)(review);
}
const assertAccepted = ({ message }: ReturnType<typeof reviewOf>) => assert.equal(message, "");

describe("the review of a Compose plan", function () {
  this.timeout(60_000);
  type File = Parameters<typeof shop>;
  const reviewEdit = (before: File, after: File) =>
    reviewOf(shop(...after), deployed(shop(...before)));

  describe("refuses, and advises two updates, for", () => {
    const HANDOVERS: Record<string, [before: File, after: File, ...named: string[]]> = {
      "a renamed service with a volume": [
        [{ cache: DATA }],
        [{ store: DATA }],
        "services.store",
        "shop_data",
        "services.cache",
        "scale: 0",
      ],
      "a folder that passes to a service that mounts its parent": [
        [{ a: mounting("./data/db:/db") }],
        [{ a: {}, b: FOLDER }],
        `${MANAGED}/data`,
        "services.a",
        "scale: 0",
      ],
      "a volume whose reader and writer change roles": [
        [{ a: DATA, b: mounting("data:/data:ro") }],
        [{ a: mounting("data:/data:ro"), b: DATA }],
        "services.b",
        "services.a",
      ],
      "swapped host ports": [
        [{ api: publishing("81:80"), web: publishing("82:80") }],
        [{ api: publishing("82:80"), web: publishing("81:80") }],
        "1.",
        "services.web",
        "82/tcp",
        "services.api",
        "81/tcp",
      ],
      "a port that passes from one address to all addresses": [
        [{ a: publishing("127.0.0.2:81:80") }],
        [{ b: publishing("0.0.0.0:81:80") }],
        "81/tcp",
      ],
      "swapped container names": [
        [{ a: { container_name: "one" }, b: { container_name: "two" } }],
        [{ a: { container_name: "two" }, b: { container_name: "one" } }],
        "two",
        "one",
      ],
      "a fixed address that passes to another service": [
        [{ a: at("10.64.0.9") }, onSubnet("default")],
        [{ b: at("10.64.0.9") }, onSubnet("default")],
        "10.64.0.9",
      ],
      "a renamed network with an overlapping subnet": [
        [{ a: {} }, onSubnet("default")],
        [{ a: { networks: ["back"] } }, onSubnet("back", "10.64.0.0/16")],
        "networks.back",
        "networks.default",
        "10.64.0.0/24",
      ],
      "a renamed network that keeps its name on the engine": [
        [{ a: {} }],
        [{ a: { networks: ["back"] } }, { networks: { back: { name: "shop_default" } } }],
        "networks.back",
        "networks.default",
      ],
      "a renamed service whose sidecar cannot run alone": [
        [{ a: DATA, side: { network_mode: "service:a" } }],
        [{ b: DATA, side: { network_mode: "service:b" } }],
        "scale: 0",
        "services.side",
        "scale: 0",
      ],
      "a renamed service that also has an anonymous volume": [
        [{ a: mounting("data:/data", "/cache") }],
        [{ b: mounting("data:/data", "/cache") }],
        "scale: 0",
        "/cache",
        ANONYMOUS,
      ],
    };
    for (const [what, [before, after, ...named]] of Object.entries(HANDOVERS))
      it(what, () => assertRefused(reviewEdit(before, after), "handover", ...named));

    it("a rename while the engine cannot be asked", () => {
      const { state } = deployed(shop({ cache: DATA }));
      assertRefused(reviewOf(shop({ store: DATA }), { state, facts: undefined }), "handover");
    });

    it("a service that moves to another host with its fixed address on an overlay", () => {
      const project = shop({ a: at("10.64.0.9"), b: {}, c: {} }, onSubnet("default"));
      const { state } = deployed(project, { placement: { a: "one", b: "one", c: "two" } });
      const placement = { a: "two", b: "one", c: "two" };
      assertRefused(reviewOf(project, { state, placement }), "handover", "10.64.0.9", "scale: 0");
    });

    it("a volume whose old holder has survived a failed update", () => {
      const { state, facts } = deployed(shop({ cache: DATA }));
      const failedUpdate = deployed(shop({ cache: { scale: 0 } })).state;
      assertRefused(
        reviewOf(shop({ store: DATA }), { state: [...state, ...failedUpdate], facts }),
        "handover",
      );
    });
  });

  describe("accepts", () => {
    const socket = mounting(
      "/var/run/docker.sock:/var/run/docker.sock",
      "/etc/localtime:/etc/localtime",
    );
    const EDITS: Record<string, [before: File, after: File]> = {
      "a new service that shares a volume": [[{ db: DATA }], [{ db: DATA, backup: DATA }]],
      "a renamed service that only reads a volume": [
        [{ a: mounting("data:/a:ro") }],
        [{ b: mounting("data:/a:ro") }],
      ],
      "a renamed service that mounts the engine's socket": [[{ a: socket }], [{ b: socket }]],
      "a port number that passes to another address and protocol": [
        [{ a: publishing("81:80") }],
        [{ b: publishing("127.0.0.2:81:80", "81:80/udp") }],
      ],
      "a network whose own subnet grows": [
        [{ a: {} }, onSubnet("default")],
        [{ a: {} }, onSubnet("default", "10.64.0.0/16")],
      ],
    };
    for (const [what, [before, after]] of Object.entries(EDITS))
      it(what, () => assertAccepted(reviewEdit(before, after)));

    it("two projects in one stack, the name of one beginning with the name of the other", () => {
      const project = shop({ web: {} });
      const first = deployed(project);
      const second = deployed(shop({ web: mounting("/cache") }, { name: "other" }), {
        component: "shop-db",
      });
      const { ids, warnings } = reviewOf(project, {
        ...first,
        state: [...first.state, ...second.state],
      });
      assert.deepEqual([ids, warnings], [[], []]);
    });
  });

  it("refuses a host port that the file gives to two services, unless the first is a job", () => {
    const web = publishing("81:80");
    assert.throws(
      () => planOf(shop({ api: web, web })),
      naming("services.web", "81/tcp", "services.api"),
    );
    const depends_on = { api: { condition: "service_completed_successfully" } };
    assertAccepted(reviewOf(shop({ api: web, web: { ...web, depends_on } })));
  });

  it("refuses a fixed address that the engine has assigned to another service", () => {
    const review = reviewEdit(
      [{ a: {} }, onSubnet("default")],
      [{ a: {}, b: at("10.64.0.2") }, onSubnet("default")],
    );
    assertRefused(review, "taken", "services.b", "services.a", "10.64.0.2");
  });

  it("refuses to turn the project's own network into an external network", () => {
    const networks = { default: { external: true, name: "shop_default" } };
    assertRefused(
      reviewEdit([{ a: {} }], [{ a: {} }, { networks }]),
      "requirement",
      "shop_default",
    );
  });

  it("warns about each volume of a service whose profile is no longer active", () => {
    const debug = mounting("/cache", "data:/data");
    const { warnings } = reviewEdit(
      [{ web: {}, debug }],
      [{ web: {}, debug: { ...debug, profiles: ["debug"] } }],
    );
    naming(
      ":/cache",
      "services.debug.volumes",
      ANONYMOUS,
      "shop_data",
    )({ message: warnings.join() });
  });

  it("refuses a device that the engine or its host lacks", () => {
    const project = shop({ a: { devices: ["example.com/gpu=all", "/dev/dri"] } });
    const { state, facts } = deployed(shop({ a: {} }));
    const reviewWith = (cdi: { isOn: boolean; devices?: string[] }, missing: string[] = []) =>
      reviewOf(project, { state, facts: { ...facts, cdi }, files: { missing } });
    assertAccepted(reviewWith({ isOn: true }));
    assertRefused(reviewWith({ isOn: false }), "requirement", "example.com/gpu=all");
    assertRefused(
      reviewWith({ isOn: true, devices: ["example.com/gpu=0"] }),
      "requirement",
      "gpu=all",
    );
    assertRefused(reviewWith({ isOn: true }, ["/dev/dri"]), "requirement", "/dev/dri");
  });

  describe("for a second stack on the same engine", () => {
    const OWNERS = {
      "site/production": { "dockernet.creator": "site/production" },
      "dockernet/production": { "dockernet.project": "dockernet", "dockernet.stack": "production" },
      "another stack": { "dockernet.digests": "" },
    };
    it("advises a recovery for the stack's own name, and names neither projectName nor the volume", () => {
      const { facts } = deployed(shop({ db: DATA }), {}, { "dockernet.creator": OWN_STACK.name });
      const review = reviewOf(shop({ db: DATA }), { facts });
      assertRefused(review, "taken", "shop-db-1", "whoami", ...OWN_STACK.recovery);
      assert.doesNotMatch(review.message, /projectName|volume/);
    });
    for (const [owner, labels] of Object.entries(OWNERS)) {
      it(`names the owner ${owner}, advises projectName, and advises no removal`, () => {
        const { facts } = deployed(shop({ db: DATA }), {}, labels);
        const review = reviewOf(shop({ db: DATA }), { facts });
        assertRefused(review, "taken", owner, "shop-db-1", "shop_default", "projectName");
        assert.doesNotMatch(review.message, /docker .*\b(rm|down)\b/);
        assertAccepted(reviewOf(shop({ db: DATA }, { name: "staging" }), { facts }));
      });
    }

    const SHARED: Record<string, [service: object, more?: object]> = {
      "81/tcp": [publishing("81:80")],
      "/srv/shop/data": [FOLDER],
      "fixed-volume": [DATA, { volumes: { data: { name: "fixed-volume" } } }],
      container_name: [{ container_name: "db" }],
      "10.64.0.0/24": [{}, onSubnet("default")],
    };
    for (const [named, [db, more]] of Object.entries(SHARED)) {
      it(`refuses to share ${named}, even under another project name`, () => {
        const hostFolder = "/srv/shop";
        const { facts } = deployed(shop({ db }, more), { hostFolder });
        assertRefused(
          reviewOf(shop({ db }, { ...more, name: "staging" }), { facts, hostFolder }),
          "taken",
          named,
        );
      });
    }

    it("advises aliases if the owner is the same project under its former resource name", () => {
      const project = shop({ db: { network_mode: "none" } });
      assertRefused(
        reviewOf(project, { ...deployed(project), component: "store" }),
        "taken",
        "shop-db-1",
        "aliases",
      );
    });
  });

  describe("for mounted folders", () => {
    const hostFolder = "/srv/shop";

    it("advises the folder in which Compose runs as hostFolder, before it advises `down`", () => {
      const project = shop({ db: FOLDER });
      const labels = {
        "com.docker.compose.project": "shop",
        "com.docker.compose.config-hash": "1",
        "com.docker.compose.project.working_dir": hostFolder,
      };
      const { facts } = deployed(project, { hostFolder }, labels);
      for (const access of ["ssh", "local"] as const)
        assertRefused(
          reviewOf(project, { facts, access }),
          "compose-running",
          "hostFolder",
          hostFolder,
          "down",
        );
      const next = reviewOf(project, { facts, hostFolder, files: { conflict: ["data/a"] } });
      assert.deepEqual(next.ids, ["file-conflict", "compose-running"]);
      assert.doesNotMatch(next.message, /hostFolder/);
    });

    it("announces a folder that starts empty, but only in the update that first mounts it", () => {
      const project = shop({ db: FOLDER });
      const path = `${MANAGED}/data`;
      naming(
        "services.db",
        path,
      )({ message: reviewOf(project, { files: { missing: [path] } }).warnings.join() });
      assert.deepEqual(
        reviewOf(project, { ...deployed(project), files: { empty: [path] } }).warnings,
        [],
      );
    });

    const MOVES: Record<string, [before: Setting, after: Setting]> = {
      "hostFolder is set": [{}, { hostFolder }],
      "hostFolder is removed": [{ hostFolder }, {}],
      "a hostFolder that names a former project's managed folder is removed": [
        { hostFolder: MANAGED.replace("shop", "former") },
        {},
      ],
      "hostFolder changes": [{ hostFolder }, { hostFolder: "/srv" }],
      "another clone deploys to the local engine": [{ access: "local" }, { access: "local" }],
    };
    for (const [what, [before, after]] of Object.entries(MOVES)) {
      it(`refuses to leave the data behind when ${what}, unless the old folder is empty`, () => {
        const world = deployed(shop({ db: FOLDER }), before);
        const oldPath = world.facts.containers[0]?.Mounts[0]?.Source ?? assert.fail();
        const project = shop({ db: FOLDER });
        const pruned = { ...world, facts: { ...world.facts, containers: [] } };
        for (const each of [world, pruned])
          assertRefused(
            reviewOf(project, { ...each, ...after }),
            "folder-moved",
            oldPath,
            "hostFolder",
          );
        assertAccepted(reviewOf(project, { ...world, ...after, files: { empty: [oldPath] } }));
      });
    }

    it("refuses a new hostFolder also if the same edit renames the service", () => {
      const world = { ...deployed(shop({ db: FOLDER })), hostFolder };
      assertRefused(reviewOf(shop({ store: FOLDER }), world), "folder-moved", `${MANAGED}/data`);
    });

    it("refuses a new hostFolder and a missing folder also if the mount's target changes", () => {
      const world = deployed(shop({ db: FOLDER }));
      const project = shop({ db: mounting("./data:/other") });
      const path = `${MANAGED}/data`;
      assertAccepted(reviewOf(project, world));
      assertRefused(reviewOf(project, { ...world, hostFolder }), "folder-moved", path);
      assertRefused(
        reviewOf(project, { ...world, files: { missing: [path] } }),
        "folder-missing",
        path,
      );
    });

    it("warns about an entry of hostData that no service mounts", () => {
      const { warnings } = reviewOf(shop({ db: FOLDER }), { hostData: ["data/db", "dta"] });
      assert.deepEqual(
        warnings.map((warning) => warning.split(" ").at(-1)),
        ["dta"],
      );
    });

    it("refuses a login whose managed folder is not the folder that the containers mount", () => {
      const project = shop({ db: FOLDER });
      const managedFolder = "/home/me/.local/share/dockernet/compose/shop/files";
      const world = { ...deployed(project), files: { managedFolder } };
      assertRefused(reviewOf(project, world), "folder-moved", `${MANAGED}/data`, managedFolder);
    });

    it("refuses a folder that was in use and is missing on the host", () => {
      const project = shop({ db: FOLDER });
      const world = { ...deployed(project), files: { missing: [`${MANAGED}/data`] } };
      assertRefused(reviewOf(project, world), "folder-missing", `mkdir -p ${MANAGED}/data`);
    });

    it("refuses a missing source with create_host_path: false, and accepts a source that exists", () => {
      const project = shop({
        db: mounting({
          type: "bind",
          source: "/mnt/db",
          target: "/db",
          bind: { create_host_path: false },
        }),
      });
      assertRefused(
        reviewOf(project, { files: { missing: ["/mnt/db"] } }),
        "folder-missing",
        "/mnt/db",
      );
      assertAccepted(reviewOf(project));
    });

    const hostPathOf = (project: Project, setting: Setting) =>
      planOf(project, setting).services[0]?.binds[0]?.hostPath;
    const OUTSIDE = { "~/x": "~/x", "$HOME/x": "~/x", "../x": "../x", "$PWD/../x": "../x" };
    for (const [source, named] of Object.entries(OUTSIDE)) {
      it(`refuses ${source} for a remote host, and resolves it as Compose does for the local engine`, () => {
        const project = shop({ db: mounting(`${source}:/x`) });
        for (const access of ["ssh", "api"] as const)
          assert.throws(() => planOf(project, { access }), naming("services.db", named));
        assert.equal(
          hostPathOf(project, { access: "local" }),
          project.model.services.db?.volumes?.[0]?.source,
        );
      });
    }

    it("resolves ../x against hostFolder", () => {
      assert.equal(hostPathOf(shop({ db: mounting("../x:/x") }), { hostFolder }), "/srv/x");
    });

    /** Returns the state that 1.1.0 leaves for a service that mounts `source` at /x. */
    function releasedState(source: string) {
      const RECORD = JSON.stringify({
        projectName: "shop",
        services: { db: { volumes: [], writablePaths: ["/x"] } },
      });
      return deployed(shop({ db: mounting(`${source}:/x`) })).state.map((each) =>
        each.urn.endsWith("-record") ? { ...each, outputs: { environment: { RECORD } } } : each,
      );
    }

    it("refuses to run the clean-up of 1.1.0 on a writable folder, until one unchanged up has run", () => {
      const state = releasedState("./x");
      const project = shop({ db: mounting("./x:/x") });
      const stopped = shop({ db: { scale: 0 } });
      assert.throws(
        () => planOf(stopped, { state }),
        naming(`${MANAGED}/x`, "upgrading-old-releases.md"),
      );
      assert.throws(() => planOf(project, { state, hostFolder }), naming(`${MANAGED}/x`));
      assertAccepted(reviewOf(stopped, deployed(project, { state })));
    });

    it("keeps the path that 1.1.0 gave ../x, in another clone and across a scale of 0", () => {
      const released = releasedState("/home/first/x");
      const project = shop({ db: mounting("../x:/x") });
      const upgraded = deployed(project, { state: released });
      const stopped = deployed(shop({ db: { scale: 0 } }), upgraded);
      for (const world of [{ state: released }, upgraded, stopped])
        assert.equal(hostPathOf(project, world), "/home/first/x");
      assert.throws(
        () => planOf(shop({ db: mounting("../y:/x") }), { state: released }),
        naming("../y"),
      );
    });

    it("refuses a hostFolder that is not absolute, and hostData outside of the project", () => {
      const project = shop({ db: FOLDER });
      for (const wrong of ["", "/", "shop", "~/shop", "/a:b", "/a\nb"])
        assert.throws(() => planOf(project, { hostFolder: wrong }), naming("hostFolder"));
      for (const wrong of ["", "/data", "../data", "a/../..", "~/data"])
        assert.throws(() => planOf(project, { hostData: [wrong] }), naming("hostData"));
    });
  });

  describe("for data on several hosts", () => {
    const placement = { db: "node2", postgres: "node1", web: "node1" };
    const hostFolder = "/srv/shop";
    it("lets a further host have its own absolute path, and a folder of a similar name", () => {
      const db = mounting("/var/log:/log", "./db/data:/data");
      const setting = { placement, hostFolder };
      const project = shop({ db, web: mounting("/var/log:/log", "./data:/data") });
      for (const before of [shop({ db }), project])
        assertAccepted(reviewOf(project, { ...setting, ...deployed(before, setting) }));
    });

    it("refuses a socket of the project's folder on two hosts, but not each host's own socket", () => {
      const sharing = (mount: string) =>
        planOf(shop({ db: mounting(mount), web: mounting(mount) }), { placement });
      assert.throws(() => sharing("./db.sock:/db.sock"), naming("db.sock"));
      assert.doesNotThrow(() => sharing("/run/docker.sock:/docker.sock"));
    });

    it("refuses two keys of one volume on two hosts from the first update on", () => {
      const volumes = { data: { name: "same" }, other: { name: "same" } };
      const project = shop({ db: DATA, web: mounting("other:/data") }, { volumes });
      assert.throws(() => planOf(project, { placement }), naming("db", "web", "same"));
    });
  });

  function projectOf(app: App): Project {
    const active = Object.entries(app.services).filter(([, { isActive }]) => isActive);
    const surroundings = { name: "shop", folder: "/shop", subnet: "10.64.0.0/24", common: {} };
    const model = modelOf({ ...app, services: Object.fromEntries(active) }, surroundings);
    const binds = new Map(
      active.map(([name, { store, target = "/data" }]) => [
        name,
        store === "./three" ? [{ source: "/shop/three", target, readOnly: false }] : [],
      ]),
    );
    return {
      model,
      folder: "/shop",
      isNamed: false,
      files: new Map(),
      binds,
      secrets: [],
      warnings: [],
    };
  }

  function refusalOf(project: Project, setting: Setting): string | undefined {
    try {
      return reviewOf(project, setting).message || undefined;
    } catch (error) {
      return causeOf(error);
    }
  }

  for (const [where, first, access] of [
    ["one engine", firstApp(81), "local"],
    ["two hosts", onTwoHosts(firstApp(81)), "ssh"],
  ] as const) {
    it(`refuses exactly the unsafe edits on ${where}, with advice that works, and accepts a plan against its own record`, async () => {
      let refusalCount = 0;
      const sequences = fc.array(edit, { minLength: 4, maxLength: 10 });
      const property = fc.asyncProperty(sequences, async (edits) => {
        let world: Setting = { access };
        refusalCount += await playEdits(first, edits, async (app) => {
          const project = projectOf(app);
          const hosts = Object.entries(app.services).map(([name, { host }]) => [name, host]);
          const setting = { ...world, placement: Object.fromEntries(hosts) };
          const refusal = refusalOf(project, setting);
          if (refusal !== undefined) return refusal;
          world = { ...setting, ...deployed(project, setting) };
          assert.equal(refusalOf(project, world), undefined);
          return undefined;
        });
      });
      await fc.assert(property, { numRuns: 150 });
      assert.ok(refusalCount > 150, `${refusalCount}`);
    });
  }
});

describe("the review of keys that depend on the engine", function () {
  this.timeout(30_000);
  const on = (version: string) => ({
    facts: { containers: [], networks: [], overlays: [], volumes: [], version },
  });
  const NEEDS = {
    start_interval: [{ healthcheck: { start_interval: "1s" } }, "24.0.9", "25.0.0"],
    nocopy: [mounting("data:/data:nocopy"), "20.10.24+dfsg1", "26.1.5+dfsg1"],
    interface_name: [{ networks: { default: { interface_name: "wan" } } }, "28.0.4", "28.1.0"],
  } as const;
  for (const [key, [web, older, newer]] of Object.entries(NEEDS)) {
    it(`refuses ${key} on ${older}, and accepts the key on ${newer}`, () => {
      const project = shop({ web });
      assertRefused(reviewOf(project, on(older)), "requirement", "services.web", key, older);
      assertAccepted(reviewOf(project, on(newer)));
    });
  }

  for (const [option, value] of Object.entries({ "max-file": "1", tag: "web" })) {
    it(`refuses the log option ${option}: ${value} only for the driver local`, () => {
      const options = { [option]: value, "max-size": "1m" };
      const having = (logDriver: string) => ({ facts: { ...on("26.1.5").facts, logDriver } });
      const project = shop({ web: { logging: { options } } });
      assertAccepted(reviewOf(project, having("json-file")));
      assertRefused(reviewOf(project, having("local")), "requirement", option, "json-file");
      assertAccepted(
        reviewOf(shop({ web: { logging: { options, driver: "json-file" } } }), having("local")),
      );
    });
  }

  it("refuses to hand an IPv6 address over, however the address is written", () => {
    const dual = {
      networks: { default: { enable_ipv6: true, ipam: { config: [{ subnet: "fd00::/64" }] } } },
    };
    const having = (ipv6_address: string) => ({ networks: { default: { ipv6_address } } });
    const { state } = deployed(shop({ old: having("fd00::a") }, dual));
    const review = reviewOf(shop({ renamed: having("FD00:0::A") }, dual), {
      state,
      facts: undefined,
    });
    assertRefused(review, "handover", "fd00::a");
  });
});
