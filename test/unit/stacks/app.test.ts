import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { deletedBy } from "../../../lab/operate/state/dataLoss.ts";
import { expectedOf } from "../../../lab/verify/findings/expected.ts";
import { Check } from "../../../stacks/checks/kinds.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { fitToState } from "../../../stacks/settings/fitToState.ts";
import type { Existing } from "../../../stacks/settings/lastOutputs.ts";
import { naming } from "../../support/assertions.ts";
import { writeProject } from "../../support/compose/projects.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { built } from "../built.ts";
import { inputsOf, textOf } from "../mocks.ts";

const image = "example/web";
const hostKey = `ssh-ed25519 ${"AAAAC3NzaC1lZDI1NTE5AAAAI".padEnd(68, "B")}`;
const SHOP = {
  services: {
    proxy: { image, ports: ["8080:80", "53:53", "53:53/udp", "9000"], networks: ["front"] },
    web: { image, networks: ["front", "back"] },
    db: { image, volumes: ["data:/data"], networks: ["back"] },
  },
  networks: { front: null, back: { internal: true } },
  volumes: { data: null },
};
const shopWith = (services: object, more: object = {}) => ({
  ...SHOP,
  services: { ...SHOP.services, ...services },
  ...more,
});
const ACROSS = { host: "node1", placement: { db: "node2" } };

describe("the lab app", function () {
  this.timeout(30_000);
  const keyFile = join(scratchFolder(), "key");
  before(() => execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]));

  const host = (n: number, more = {}) => ({ name: `node${n}`, address: `10.0.8.${n}`, hostKey, keyFile, ...more });
  function raw(app: object, model: object = SHOP, others: object = {}) {
    const settings = {
      labs: ["swarm", "app"],
      hosts: [host(1), host(2)],
      app: { files: [writeProject(model)], ...app },
      ...others,
    };
    return Object.fromEntries(
      Object.entries(settings).map(([key, value]) => [key, typeof value === "string" ? value : JSON.stringify(value)]),
    );
  }
  const fitted = (settings: Record<string, string>, state: readonly Existing[] = []) =>
    fitToState(parseConfig({ project: "dockernet", stack: "vms" }, settings), state);

  /** The project's part of the state that an `up` with these settings leaves. */
  async function stateAfter(settings: Record<string, string>): Promise<Existing[]> {
    const { seen, requests } = await built("vms", settings);
    const project = "urn:pulumi:vms::dockernet::dockernet:index:ComposeProject";
    return requests.map((request) => {
      const [type, name] = [request.getType(), request.getName()];
      const container = request.getParent().includes("dockernet:index:Container::") ? "$dockernet:index:Container" : "";
      const urn = type.endsWith(":ComposeProject") ? `${project}::${name}` : `${project}${container}$${type}::${name}`;
      return { type, urn, outputs: seen.find((each) => each.type === type && each.name === name)?.inputs };
    });
  }

  describe("refuses", () => {
    const sharing = (web: object, db: object) => shopWith({ web: { image, ...web }, db: { image, ...db } });
    const REFUSALS: Record<string, [settings: () => Record<string, string>, ...named: string[]]> = {
      "no file": [() => raw({ files: [] }), "app.files"],
      "a file that is missing": [() => raw({ files: ["missing.yaml"] }), "missing.yaml"],
      "a placement without a host": [() => raw({ placement: { db: "node2" } }), "app.placement", "app.host"],
      "an unknown host": [() => raw({ host: "node1", placement: { db: "node3" } }), "app.placement.db", "node3"],
      "an unknown service": [() => raw({ host: "node1", placement: { bd: "node2" } }), "placement.bd", "db"],
      "a host that is gone beside a host that runs": [
        () => raw(ACROSS, SHOP, { hosts: [host(1), host(2, { gone: true })] }),
        "app.placement.db",
        "node2",
      ],
      "a network across hosts without the lab swarm": [
        () => raw(ACROSS, SHOP, { labs: ["app"] }),
        "networks.back",
        "swarm",
      ],
      "driver options of a network across hosts": [
        () => raw(ACROSS, shopWith({}, { networks: { front: null, back: { driver_opts: { a: "b" } } } })),
        "networks.back",
        "driver_opts",
      ],
      "one volume on two hosts": [
        () => raw(ACROSS, sharing({ volumes: ["data:/a"] }, { volumes: ["data:/b"] })),
        "db",
        "web",
        "shop_data",
      ],
      "one writable folder on two hosts": [
        () => raw(ACROSS, sharing({ volumes: ["./up/a:/a"] }, { volumes: ["./up:/b:ro"] })),
        "db",
        "web",
        "up",
      ],
      "a shared namespace on two hosts": [
        () => raw(ACROSS, sharing({ network_mode: "service:db" }, {})),
        "db",
        "web",
        "network_mode",
      ],
    };
    for (const [what, [settings, ...named]] of Object.entries(REFUSALS)) {
      it(what, () => assert.throws(() => fitted(settings()), naming(...named)));
    }
  });

  it("makes an internal overlay of the network across hosts, and a bridge of the other network", async () => {
    const { seen, topology } = await built("vms", raw(ACROSS));
    const script = textOf(inputsOf(seen, "command:remote:Command", "app-back@node1").stdin);
    assert.match(script, /^INTERNAL='true'$[\s\S]*^NAME='shop_back-overlay'$/m);
    assert.equal(inputsOf(seen, "docker:index/network:Network", "app-front-node1").name, "shop_front");
    assert.deepEqual(expectedOf(topology, "shop-web-1", "node1")?.networks, ["shop_back-overlay", "shop_front"]);
    assert.deepEqual(expectedOf(topology, "shop-db-1", "node2")?.networks, ["shop_back-overlay"]);
  });

  it("runs on two hosts without a swarm if no network spans them", () => {
    const model = shopWith({ web: { image, networks: ["front"] } });
    assert.equal(fitted(raw(ACROSS, model, { labs: ["app"] })).application?.model.name, "shop");
  });

  it("turns the swarm's hit counter off, unless swarm.services asks for it", () => {
    assert.equal(fitted(raw(ACROSS)).settings.swarm.services, false);
    assert.equal(fitted(raw(ACROSS, SHOP, { swarm: { services: true } })).settings.swarm.services, true);
  });

  it("checks each container and each published TCP port, and gives the URLs of pages", async () => {
    const { checks, urls, notes, topology } = await built("vms", raw(ACROSS, SHOP, { publishAddress: "0.0.0.0" }));
    const own = checks.filter(({ lab }) => lab === "app").map((check) => Check.parse(check).id);
    assert.deepEqual(own, [
      ...["db", "proxy", "web"].map((service) => `12.1-ready-shop-${service}-1`),
      ...[80, 53, 9000].map((port) => `12.2-port-shop-proxy-1-${port}`),
    ]);
    assert.deepEqual(urls, { "app-proxy-80": "http://10.0.8.1:8080/" });
    assert.match(String(notes), /docker port shop-proxy-1 9000/);
    const { published, anyPorts } = expectedOf(topology, "shop-proxy-1", "node1") ?? assert.fail();
    assert.deepEqual(
      [published, anyPorts],
      [["0.0.0.0:53->53/tcp", "0.0.0.0:53->53/udp", "0.0.0.0:8080->80/tcp"], ["9000/tcp"]],
    );
  });

  it("accepts an exit with code 0 only from a job, and from a service that nothing marks as a server", async () => {
    const services = {
      db: { image },
      migration: { image, depends_on: ["db"] },
      seed: { image },
      web: { image, ports: ["80"], depends_on: { migration: { condition: "service_completed_successfully" } } },
      worker: { image, restart: "always" },
    };
    const { checks } = await built("vms", raw({}, { services }));
    const oneOffs = checks.flatMap((check) => (check.kind === "ready" && check.isOneOff ? check.container : []));
    assert.deepEqual(oneOffs, ["shop-migration-1", "shop-seed-1"]);
  });

  it("copies images from the local engine to practice nodes", async () => {
    const { seen } = await built("vms", raw({ host: "docker-node1" }, SHOP, { hosts: [] }));
    assert.equal(seen.filter(({ type, name }) => type.endsWith(":ImageCopy") && name.startsWith("app-")).length, 1);
  });

  it("does not announce the deletion of a volume that a project keeps", () => {
    const urn =
      "urn:pulumi:vms::dockernet::dockernet:index:Lab$dockernet:index:ComposeProject$docker:index/volume:Volume::app-data";
    assert.deepEqual(deletedBy([{ op: "delete", urn }]), []);
  });

  describe("after an up", () => {
    const ON_ONE = { host: "node1" };
    const moving = (service: string) => ({ host: "node1", placement: { [service]: "node2" } });

    it("lets a service without data move", async () => {
      fitted(raw(moving("web")), await stateAfter(raw(ON_ONE)));
    });

    const DATA = { shop_data: "data:/data", "/uploads": "./uploads:/uploads", anonymous: "/cache" };
    for (const [named, mount] of Object.entries(DATA)) {
      it(`refuses to move a service that mounts ${mount}`, async () => {
        const model = shopWith({ db: { image, volumes: [mount] } });
        const state = await stateAfter(raw(ON_ONE, model));
        assert.throws(() => fitted(raw(moving("db"), model), state), naming("services.db", "node1", "node2", named));
      });
    }

    it("refuses to move a volume from the workstation to a host, also under another service's name", async () => {
      const state = await stateAfter(raw({}));
      const { db, ...others } = SHOP.services;
      assert.throws(
        () => fitted(raw(ON_ONE, { ...SHOP, services: { ...others, store: db } }), state),
        naming("services.store", "shop_data"),
      );
    });

    it("lets a service move once its mount is :ro, or after an up without the service", async () => {
      const mounting = (mount: string) => shopWith({ db: { image, volumes: [mount] } });
      fitted(raw(moving("db"), mounting("./a:/a:ro")), await stateAfter(raw(ON_ONE, mounting("./a:/a"))));
      fitted(raw(moving("db")), await stateAfter(raw(ON_ONE, shopWith({ db: { ...SHOP.services.db, scale: 0 } }))));
    });

    it("refuses another project name, unless projectName gives it", async () => {
      const state = await stateAfter(raw(ON_ONE));
      assert.throws(
        () => fitted(raw(ON_ONE, { ...SHOP, name: "store" }), state),
        naming("shop", "store", "projectName"),
      );
      fitted(raw({ ...ON_ONE, projectName: "store" }), state);
    });

    it("stops if its record cannot be read", async () => {
      const state = await stateAfter(raw(ON_ONE));
      for (const RECORD of ["{", "null", '{"projectName":"shop","services":{"db":{}}}']) {
        const damaged = state.map((each) =>
          each.urn.endsWith("::app-record") ? { ...each, outputs: { environment: { RECORD } } } : each,
        );
        assert.throws(() => fitted(raw(ON_ONE), damaged), naming("stack import"));
      }
    });
  });
});
