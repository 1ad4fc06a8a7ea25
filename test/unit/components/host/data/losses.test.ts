import assert from "node:assert/strict";
import { type Contents, lossesOf } from "../../../../../components/host/data/losses.ts";
import { recordedServicesIn } from "../../../../../components/host/data/recorded.ts";
import {
  mountsAt,
  type Service,
  serialOfHost,
  storesAmong,
} from "../../../../../components/host/data/stores.ts";
import { assignments } from "../../../../../components/internal/shell/scriptText.ts";
import { DataRecord, type Store } from "../../../../../components/internal/state/records/data.ts";
import { SwarmServiceRecord } from "../../../../../components/internal/state/records/swarm.ts";
import { LOCAL_COMMAND } from "../../../../../components/internal/state/resource.ts";
import { childUrn, typeIn } from "../../../../../components/internal/util/urn.ts";

const STORES = ["named volume", "anonymous volume", "folder", "docker.Volume"] as const;
const COMPONENTS = ["Container", "SwarmService", "ComposeProject"] as const;

/** A program with one service, and what its user has done on the hosts. */
interface App {
  component: (typeof COMPONENTS)[number];
  resource: string;
  formerResource?: string;
  name: string;
  image: string;
  host: string;
  store: (typeof STORES)[number] | undefined;
  storeName: string;
  path: string;
  isRemoved?: boolean;
  isVolumeReplaced?: boolean;
  isCopied?: boolean;
  hasOtherData?: boolean;
  isEmptied?: boolean;
  givesUp?: boolean;
}

const next = <T>(all: readonly T[], one: T, steps = 1) =>
  all[(all.indexOf(one) + steps) % all.length] as T;

const EDITS: Record<string, (app: App) => Partial<App>> = {
  nothing: () => ({}),
  "new image": () => ({ image: "other" }),
  "new resource name": () => ({ resource: "renamed" }),
  alias: ({ resource }) => ({ resource: "aliased", formerResource: resource }),
  "new container name": () => ({ name: "renamed-container" }),
  "new host": () => ({ host: "b" }),
  conversion: ({ component }) => ({ component: next(COMPONENTS, component) }),
  "other conversion": ({ component }) => ({ component: next(COMPONENTS, component, 2) }),
  "no mount": () => ({ store: undefined }),
  "new store name": () => ({ storeName: "new" }),
  "new path": () => ({ path: "/other" }),
  "other kind of store": ({ store }) => ({ store: store === "folder" ? "named volume" : "folder" }),
  "no service": () => ({ isRemoved: true }),
  "replaced docker.Volume": () => ({ isVolumeReplaced: true }),
  "copied data": () => ({ isCopied: true }),
  "other data in the new store": () => ({ hasOtherData: true }),
  "no data": () => ({ isEmptied: true }),
  "removeVolumes or volumePerNode": () => ({ givesUp: true }),
};

const isSameResource = (before: App, after: App) =>
  before.component === after.component &&
  [after.resource, after.formerResource].includes(before.resource);

/** Returns the name of the app's store on its host. An anonymous volume belongs to a resource and a path. */
function sourceOf(app: App, before: App): string | undefined {
  if (app.store === "folder") return `/srv/${app.storeName}`;
  if (app.store !== "anonymous volume") return app.store && app.storeName;
  return (isSameResource(before, app) && app.path === before.path ? "a" : "b").repeat(64);
}

const isDeleted = (before: App, after: App): boolean =>
  before.store === "docker.Volume" &&
  (after.store !== "docker.Volume" ||
    after.isVolumeReplaced ||
    after.storeName !== before.storeName ||
    after.host !== before.host);

/** Returns the files on the hosts before the update, by host and store. */
function filesOf(before: App, after: App): Map<string, string> {
  const files = new Map<string, string>();
  const newStore = `${after.host} ${sourceOf(after, before)}`;
  if (after.store && after.hasOtherData) files.set(newStore, "foreign");
  if (after.store && after.isCopied) files.set(newStore, "file");
  const formerStore = `${before.host} ${sourceOf(before, before)}`;
  if (after.isEmptied) files.delete(formerStore);
  else files.set(formerStore, "file");
  return files;
}

/** The model: carries the update out, and asks whether the service still sees its file. */
function losesFile(before: App, after: App): boolean {
  if (after.isEmptied) return false;
  if (isDeleted(before, after)) return true;
  if (after.isRemoved) return false;
  const seen =
    after.store && filesOf(before, after).get(`${after.host} ${sourceOf(after, before)}`);
  if (seen === "file") return false;
  const isAnonymous = before.store === "anonymous volume";
  if (after.givesUp && (after.component === "SwarmService" || isAnonymous)) return false;

  const keepsName =
    isSameResource(before, after) ||
    after.resource === before.resource ||
    after.name === before.name;
  const isAlike =
    after.image === before.image ||
    after.path === before.path ||
    sourceOf(after, before) === sourceOf(before, before);
  const getsImageVolume = !after.store && isAnonymous && after.image === before.image;
  return (
    keepsName || getsImageVolume || (after.store !== undefined && seen === undefined && isAlike)
  );
}

function urnOf({ component }: App, resource: string): string {
  const type =
    component === "ComposeProject" ? "ComposeProject$dockernet:index:Container" : component;
  return `urn:pulumi:dev::shop::dockernet:index:${type}::${resource}`;
}

function mountsOf(app: App, before: App) {
  const machine = serialOfHost(app.host);
  const mount = {
    type: app.store === "folder" ? "bind" : "volume",
    source: sourceOf(app, before),
    target: app.path,
  };
  return mountsAt({ host: app.host, volume: machine, folder: machine }, storesAmong([mount]));
}

function stateOf(app: App) {
  const urn = urnOf(app, app.resource);
  const child = (type: string, suffix: string, outputs: Record<string, unknown>) => ({
    urn: childUrn(urn, type, app.resource + suffix),
    type,
    outputs,
  });
  const record = { environment: DataRecord.format({ mounts: mountsOf(app, app) }) };
  const component = { urn, type: typeIn(urn) };
  if (app.component !== "SwarmService") {
    const container = child("docker:index/container:Container", "", {
      name: app.name,
      image: app.image,
    });
    return [component, container, child(LOCAL_COMMAND, "-volumes", record)];
  }
  const spec = JSON.stringify({
    Name: app.name,
    TaskTemplate: { ContainerSpec: { Image: app.image } },
  });
  const stdin = `${assignments(SwarmServiceRecord.format({ owner: "shop/dev", formerOwner: "", spec }))}\n`;
  return [component, child(LOCAL_COMMAND, "", { stdin }), child(LOCAL_COMMAND, "-data", record)];
}

function isRefused(before: App, after: App): boolean {
  const given = after.component === "SwarmService" ? "all" : "anonymous";
  const service: Service = {
    ids: [after.resource, after.formerResource ?? after.resource].map((each) => urnOf(after, each)),
    component: after.resource,
    title: after.name,
    names: [after.name, after.resource],
    image: after.image,
    mounts: mountsOf(after, before),
    givesUp: after.givesUp ? given : undefined,
  };
  const services = after.isRemoved ? [] : [service];
  const files = filesOf(before, after);
  const contentsOf = ({ host, name }: Store): Contents => {
    const file = files.get(`${host} ${name}`);
    return file ? { kind: "data", entries: [file] } : { kind: "missing" };
  };
  const deleted = isDeleted(before, after) ? mountsOf(before, before) : [];
  const program = { services, hasResource: () => false };
  return lossesOf(recordedServicesIn(stateOf(before)), program, deleted, contentsOf).length > 0;
}

describe("the ledger, compared with a model of what a service sees", () => {
  for (const store of STORES) {
    for (const component of COMPONENTS) {
      it(`refuses exactly the edits, up to three at once, that lose the file in a ${store} of a ${component}`, () => {
        const before: App = {
          component,
          store,
          resource: "db",
          name: "db-container",
          image: "postgres",
          host: "a",
          storeName: "rows",
          path: "/data",
        };
        const names = Object.keys(EDITS);
        const triples = names.flatMap((one, first) =>
          names
            .slice(first)
            .flatMap((two, second) =>
              names.slice(first + second).map((three) => [one, two, three]),
            ),
        );
        const verdicts = triples.map((edits) => {
          const after = Object.assign({ ...before }, ...edits.map((edit) => EDITS[edit]?.(before)));
          assert.equal(isRefused(before, after), losesFile(before, after), edits.join(" + "));
          return losesFile(before, after);
        });
        assert.deepEqual(new Set(verdicts), new Set([true, false]));
      });
    }
  }
});

describe("the ledger", () => {
  const mount = (name: string, path: string, machine = "host-a", more = {}) =>
    ({ kind: "volume", name, path, machine, host: machine, ...more }) as const;
  const member = (path: string, machine: string, name = "token") =>
    mount(name, path, machine, { kind: "etcd" });
  const service = (id: string, mounts: Service["mounts"], more = {}): Service => ({
    ids: [id],
    component: id,
    title: id,
    names: [id],
    mounts,
    ...more,
  });
  const FULL: Contents = { kind: "data", entries: ["file"] };
  const SILENT: Contents = { kind: "silent" };
  const rows = mount("rows", "/data");
  const judge = (
    recorded: Service[],
    services: Service[],
    more: Record<string, Contents> = {},
    staying = "",
  ) => {
    const contents: Record<string, Contents> = { "rows@host-a": FULL, ...more };
    const contentsOf = ({ name, host }: Store) =>
      contents[`${name}@${host}`] ?? { kind: "missing" };
    const losses = lossesOf(
      recorded,
      { services, hasResource: (id) => id === staying },
      [],
      contentsOf,
    );
    return losses.map(
      ({ store, cause, contents }) => `${store.name}@${store.machine} ${cause} ${contents.kind}`,
    );
  };

  const reader = mount("rows", "/data", "host-a", { isReadOnly: true });
  const pair = [member("a", "vm1"), member("b", "vm2")];
  const ownPair = [member("a", "host-a"), member("b", "host-b")];
  const bothLost = (machines: string[], cause: string) =>
    machines.map((each) => `token@${each} ${cause} unseen`);
  for (const [what, former, planned, contents, expected] of [
    ["a silent host without an edit", [rows], [rows], { "rows@host-a": SILENT }, []],
    [
      "a move from a silent host",
      [rows],
      [mount("rows", "/data", "host-b")],
      { "rows@host-a": SILENT },
      ["rows@host-a machine left silent"],
    ],
    [
      "a move to a silent host",
      [rows],
      [mount("rows", "/data", "host-b")],
      { "rows@host-b": SILENT },
      ["rows@host-a machine left silent"],
    ],
    [
      "a new identity of a host that answers",
      [rows],
      [mount("rows", "/data", "host-b")],
      { "rows@host-b": FULL },
      [],
    ],
    ["a machine that the run cannot know", [rows], [{ ...rows, machine: undefined }], {}, []],
    [
      "another host at the same address",
      [{ ...rows, port: 2201 }],
      [{ ...rows, port: 2202, host: "b" }],
      {},
      ["rows@host-a machine left data"],
    ],
    [
      "a replaced VM",
      [mount("rows", "/data", "vm1")],
      [mount("rows", "/data", "")],
      {},
      ["rows@vm1 machine left unseen"],
    ],
    [
      "two volumes of which one takes the other's path",
      [rows, mount("logs", "/logs")],
      [mount("logs", "/data")],
      { "logs@host-a": FULL },
      ["rows@host-a unmounted data"],
    ],
    [
      "a new volume that shares only a placeholder",
      [rows],
      [mount("new", "/data")],
      {
        "rows@host-a": { kind: "data", entries: [".gitkeep", "file"] },
        "new@host-a": { kind: "data", entries: [".gitkeep"] },
      },
      ["rows@host-a unmounted data"],
    ],
    [
      "a volume of which only an empty subpath stays mounted",
      [rows],
      [mount("rows/18", "/data")],
      {},
      ["rows@host-a unmounted data"],
    ],
    [
      "a subpath whose whole volume gets mounted",
      [mount("rows/17", "/data")],
      [rows],
      { "rows/17@host-a": FULL },
      [],
    ],
    ["a reader that stops reading", [reader], [], {}, []],
    [
      "a reader that gets an empty volume",
      [reader],
      [{ ...reader, name: "new" }],
      {},
      ["rows@host-a unmounted data"],
    ],
    [
      "a folder that is mounted with its parent",
      [mount("/srv/db", "/data", "host-a", { kind: "folder" })],
      [mount("/srv", "/srv", "host-a", { kind: "folder" })],
      { "/srv/db@host-a": FULL },
      [],
    ],
    ["one new VM of an etcd pair", pair, [member("a", ""), member("b", "vm2")], {}, []],
    [
      "two new VMs of an etcd pair",
      pair,
      [member("a", ""), member("b", "")],
      {},
      bothLost(["vm1", "vm2"], "machine left"),
    ],
    [
      "new etcd members that join before the others leave",
      ownPair,
      [member("c", "host-c")],
      {},
      [],
    ],
    [
      "etcd members that all keep their names on other hosts",
      ownPair,
      [member("a", "host-c"), member("b", "host-d")],
      {},
      bothLost(["host-a", "host-b"], "machine left"),
    ],
  ] as const) {
    it(`finds [${expected}] for ${what}`, () => {
      assert.deepEqual(
        judge([service("db", former)], [service("db", planned)], contents),
        expected,
      );
    });
  }

  it("finds the keys of a removed cluster, unless another resource has its token", () => {
    assert.deepEqual(
      judge([service("etcd", ownPair)], []),
      bothLost(["host-a", "host-b"], "deleted"),
    );
    assert.deepEqual(judge([service("etcd", ownPair)], [service("store", ownPair)]), []);
  });

  it("lets a similar service start beside a service that stays, or that an earlier update has removed", () => {
    const second = service("cache", [mount("new", "/data")]);
    assert.deepEqual(judge([service("db", [rows])], [second]), ["rows@host-a unmounted data"]);
    assert.deepEqual(judge([service("db", [rows])], [second], {}, "db"), []);
    assert.deepEqual(judge([service("db", [rows], { isRemoved: true })], [second]), []);
  });

  it("does not take a new reader of the volume for the service that goes on", () => {
    const services = [
      service("store", [mount("new", "/data")]),
      service("backup", [{ ...reader, path: "/backup" }]),
    ];
    assert.deepEqual(judge([service("db", [rows])], services), ["rows@host-a unmounted data"]);
  });
});
