import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import type { StoredResource } from "../../../components/internal/state/resource.ts";
import { nodeId } from "../../../components/internal/util/nodeId.ts";
import { expectedContainerOf } from "../../../lab/verify/findings/expected.ts";
import { pathBetween } from "../../../lab/verify/topology/paths.ts";
import { Check } from "../../../stacks/checks/kinds.ts";
import { parseConfig } from "../../../stacks/settings/config.ts";
import { fitToState } from "../../../stacks/settings/fitToState.ts";
import { naming } from "../../support/assertions.ts";
import { writeProject } from "../../support/compose/projects.ts";
import { HOST_KEY as hostKey } from "../../support/hosts/hostKey.ts";
import { inputsOf, textOf } from "../../support/stacks/registered.ts";
import { scratchFolder } from "../../support/workshop.ts";
import { buildWithMocks } from "../built.ts";

const image = "example/web";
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

describe("the app lab, which runs a Compose project", function () {
  this.timeout(30_000);
  const keyFile = join(scratchFolder(), "key");
  before(() => execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", keyFile]));

  const host = (n: number, more = {}) => ({
    name: `node${n}`,
    address: `10.0.8.${n}`,
    hostKey,
    keyFile,
    ...more,
  });
  function raw(app: object, model: object = SHOP, others: object = {}) {
    const settings = {
      labs: ["swarm", "app"],
      hosts: [host(1), host(2)],
      app: { files: [writeProject(model)], ...app },
      ...others,
    };
    return Object.fromEntries(
      Object.entries(settings).map(([key, value]) => [
        key,
        typeof value === "string" ? value : JSON.stringify(value),
      ]),
    );
  }
  const fitted = (settings: Record<string, string>, state: readonly StoredResource[] = []) =>
    fitToState(parseConfig({ project: "dockernet", stack: "vms" }, settings), state);

  /**
   * Returns the Compose project's resources in the Pulumi state after a mocked `pulumi up` with
   * `settings`.
   */
  async function stateAfter(settings: Record<string, string>): Promise<StoredResource[]> {
    const { seen, requests } = await buildWithMocks("vms", settings);
    const project = "urn:pulumi:vms::dockernet::dockernet:index:ComposeProject";
    return requests.map((request) => {
      const type = request.getType();
      const name = request.getName();
      const container = request.getParent().includes("dockernet:index:Container::")
        ? "$dockernet:index:Container"
        : "";
      const urn = type.endsWith(":ComposeProject")
        ? `${project}::${name}`
        : `${project}${container}$${type}::${name}`;
      return {
        type,
        urn,
        outputs: seen.find((each) => each.type === type && each.name === name)?.inputs,
      };
    });
  }

  describe("refuses", () => {
    const sharing = (web: object, db: object) =>
      shopWith({ web: { image, ...web }, db: { image, ...db } });
    const REFUSALS: Record<string, [settings: () => Record<string, string>, ...named: string[]]> = {
      "an empty list of Compose files": [() => raw({ files: [] }), "app.files"],
      "a Compose file that does not exist": [
        () => raw({ files: ["missing.yaml"] }),
        "missing.yaml",
      ],
      "app.placement without app.host": [
        () => raw({ placement: { db: "node2" } }),
        "app.placement",
        "app.host",
      ],
      "a placement on an unknown host": [
        () => raw({ host: "node1", placement: { db: "node3" } }),
        "app.placement.db",
        "node3",
      ],
      "a placement of an unknown service": [
        () => raw({ host: "node1", placement: { bd: "node2" } }),
        "placement.bd",
        "db",
      ],
      "a placement on a host marked gone while another host is still in use": [
        () => raw(ACROSS, SHOP, { hosts: [host(1), host(2, { gone: true })] }),
        "app.placement.db",
        "node2",
      ],
      "a network across hosts without the swarm lab": [
        () => raw(ACROSS, SHOP, { labs: ["app"] }),
        "networks.back",
        "swarm",
      ],
      "driver options of a network across hosts": [
        () =>
          raw(
            ACROSS,
            shopWith({}, { networks: { front: null, back: { driver_opts: { a: "b" } } } }),
          ),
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
      "a network namespace shared by services on two hosts": [
        () => raw(ACROSS, sharing({ network_mode: "service:db" }, {})),
        "db",
        "web",
        "network_mode",
      ],
    };
    const expecting =
      (expectation: object, services = {}) =>
      () =>
        raw({ expect: [expectation] }, shopWith(services));
    const twice = [
      { from: "web", reaches: "db:1" },
      { from: "web", blocked: "db:1" },
    ];
    const many = { image, scale: 15 };
    Object.assign(REFUSALS, {
      "a misspelt source service, and suggests the closest name": [
        expecting({ from: "proxi", reaches: "db:1" }),
        "expect[0].from",
        "proxi",
        "proxy",
      ],
      "a misspelt target service, and suggests the closest name": [
        expecting({ from: "db", blocked: "wbe:1" }),
        "expect[0].blocked",
        "wbe",
        "web",
      ],
      "a target without a port": [expecting({ from: "web", reaches: "db" }), "reaches", "db:5432"],
      "a target port above 65535": [
        expecting({ from: "web", reaches: "db:65536" }),
        "reaches",
        "65535",
      ],
      "an expectation without a target": [expecting({ from: "web" }), "reaches", "blocked"],
      "an expectation with two targets": [
        expecting({ from: "web", reaches: "db:1", blocked: "db:2" }),
        "reaches",
        "blocked",
      ],
      "an external DNS name as a blocked target": [
        expecting({ from: "web", blocked: "db.example:1" }),
        "expect[0].blocked",
        "db.example",
      ],
      "a malformed IP address as a target": [
        expecting({ from: "web", reaches: "10.0.8:1" }),
        "expect[0].reaches",
        "10.0.8",
      ],
      "a blocked target that uses network_mode: host": [
        expecting({ from: "web", blocked: "db:1" }, { db: { image, network_mode: "host" } }),
        "db",
        "host",
      ],
      "a source service that is scaled to 0": [
        expecting({ from: "web", blocked: "db:1" }, { web: { image, scale: 0 } }),
        "expect[0].from",
        "web",
      ],
      "a page on a port that is not published": [
        expecting({ http: "proxy:81" }),
        "expect[0].http",
        "proxy:80",
      ],
      "a page with a sender": [expecting({ from: "web", http: "proxy:80" }), "http", "from"],
      "a page whose path could name another host": [
        expecting({ http: "proxy:80", path: "@a" }),
        "path",
      ],
      "a connection without a sender": [expecting({ reaches: "db:1" }), "reaches", "from"],
      "two expectations for the same connection": [
        () => raw({ expect: twice }),
        "expect[1]",
        "expect[0]",
      ],
      "expectations that expand to more than 200 checks": [
        expecting({ from: "web", reaches: "db:1" }, { web: many, db: many }),
        "225",
        "200",
      ],
    });
    for (const [what, [settings, ...named]] of Object.entries(REFUSALS)) {
      it(what, () => assert.throws(() => fitted(settings()), naming(...named)));
    }
  });

  it("uses an overlay for a network that spans hosts, and a bridge otherwise", async () => {
    const { seen, topology } = await buildWithMocks("vms", raw(ACROSS));
    const script = textOf(inputsOf(seen, "command:remote:Command", "app-back@node1").stdin);
    assert.match(script, /^INTERNAL='true'$[\s\S]*^NAME='shop_back-overlay'$/m);
    assert.equal(
      inputsOf(seen, "docker:index/network:Network", "app-front-node1").name,
      "shop_front",
    );
    assert.deepEqual(expectedContainerOf(topology, "shop-web-1", "node1")?.networks, [
      "shop_back-overlay",
      "shop_front",
    ]);
    assert.deepEqual(expectedContainerOf(topology, "shop-db-1", "node2")?.networks, [
      "shop_back-overlay",
    ]);
  });

  it("runs on two hosts without a swarm if no network spans them", () => {
    const model = shopWith({ web: { image, networks: ["front"] } });
    assert.equal(
      fitted(raw(ACROSS, model, { labs: ["app"] })).application?.project.model.name,
      "shop",
    );
  });

  it("turns off the swarm lab's hit counter unless swarm.services is true", () => {
    assert.equal(fitted(raw(ACROSS)).settings.swarm.services, false);
    assert.equal(
      fitted(raw(ACROSS, SHOP, { swarm: { services: true } })).settings.swarm.services,
      true,
    );
  });

  it("declares a check per container and published TCP port, and outputs web URLs", async () => {
    const { checks, urls, notes, topology } = await buildWithMocks(
      "vms",
      raw(ACROSS, SHOP, { publishAddress: "0.0.0.0" }),
    );
    const own = checks.filter(({ lab }) => lab === "app").map((check) => Check.parse(check).id);
    assert.deepEqual(own, [
      ...["db", "proxy", "web"].map((service) => `12.1-ready-shop-${service}-1`),
      ...[80, 53, 9000].map((port) => `12.2-port-shop-proxy-1-${port}`),
    ]);
    assert.deepEqual(urls, { "app-proxy-80": "http://10.0.8.1:8080/" });
    assert.match(String(notes), /docker port shop-proxy-1 9000/);
    const { published, anyPorts } =
      expectedContainerOf(topology, "shop-proxy-1", "node1") ?? assert.fail();
    assert.deepEqual(
      [published, anyPorts],
      [["0.0.0.0:53->53/tcp", "0.0.0.0:53->53/udp", "0.0.0.0:8080->80/tcp"], ["9000/tcp"]],
    );
  });

  it("declares a check per container pair, and puts the probe image on their hosts", async () => {
    const expect = [
      { from: "web", reaches: "db:5432" },
      { from: "sidecar", blocked: "192.0.2.1:80" },
    ];
    const model = shopWith({
      db: { image, networks: ["back"], scale: 2 },
      sidecar: { image, network_mode: "service:web" },
    });
    const { checks, seen } = await buildWithMocks("vms", raw({ ...ACROSS, expect }, model));
    const reaches = checks
      .map((check) => Check.parse(check))
      .filter((check) => check.kind === "reach");
    assert.deepEqual(
      reaches.map(({ id, from }) => [id, from.owner?.container]),
      [
        ["12.3-reaches-shop-web-1-shop-db-1-5432", undefined],
        ["12.3-reaches-shop-web-1-shop-db-2-5432", undefined],
        ["12.4-blocked-shop-sidecar-1-192.0.2.1-80", "shop-web-1"],
      ],
    );
    const images = seen.filter(
      ({ type, name }) => type.endsWith(":HostImage") && name.startsWith("tiny-"),
    );
    assert.deepEqual(images.map(({ name }) => name).sort(), ["tiny-node1", "tiny-node2"]);
  });

  it("expects no route out of an internal network; a sidecar shares its owner's routes", async () => {
    const { topology } = await buildWithMocks(
      "vms",
      raw({ host: "node1" }, shopWith({ sidecar: { image, network_mode: "service:web" } })),
    );
    const id = (service: string) =>
      service.includes(":") ? service : nodeId("container", `shop-${service}-1`, "node1");
    const reaches = (from: string, to: string) =>
      pathBetween(topology, id(from), id(to)).blocked === undefined;
    assert.deepEqual(
      [
        reaches("web", "db"),
        reaches("sidecar", "db"),
        reaches("web", "host:node2"),
        reaches("db", "host:node1"),
      ],
      [true, true, true, true],
    );
    assert.deepEqual(
      [reaches("proxy", "db"), reaches("db", "proxy"), reaches("db", "host:node2")],
      [false, false, false],
    );
    assert.deepEqual(expectedContainerOf(topology, "shop-sidecar-1", "node1")?.networks, []);
  });

  it("lets only jobs and services with no sign of being a server exit with code 0", async () => {
    const services = {
      db: { image },
      migration: { image, depends_on: ["db"] },
      seed: { image },
      web: {
        image,
        ports: ["80"],
        depends_on: { migration: { condition: "service_completed_successfully" } },
      },
      worker: { image, restart: "always" },
    };
    const { checks } = await buildWithMocks("vms", raw({}, { services }));
    const oneOffs = checks.flatMap((check) =>
      check.kind === "ready" && check.isOneOff ? check.container : [],
    );
    assert.deepEqual(oneOffs, ["shop-migration-1", "shop-seed-1"]);
  });

  it("copies images from the local engine to practice nodes", async () => {
    const { seen } = await buildWithMocks(
      "vms",
      raw({ host: "docker-node1" }, SHOP, { hosts: [] }),
    );
    assert.equal(
      seen.filter(({ type, name }) => type.endsWith(":ImageCopy") && name.startsWith("app-"))
        .length,
      1,
    );
  });

  describe("on a later pulumi up", () => {
    const ON_ONE = { host: "node1" };

    it("refuses a changed Compose project name unless projectName confirms it", async () => {
      const state = await stateAfter(raw(ON_ONE));
      assert.throws(
        () => fitted(raw(ON_ONE, { ...SHOP, name: "store" }), state),
        naming("shop", "store", "projectName"),
      );
      fitted(raw({ ...ON_ONE, projectName: "store" }), state);
    });

    it("throws if the project's record in the Pulumi state is damaged", async () => {
      const state = await stateAfter(raw(ON_ONE));
      for (const RECORD of ["{", "null", '{"projectName":"shop","services":{"db":{}}}']) {
        const damaged = state.map((each) =>
          each.urn.endsWith("::app-record")
            ? { ...each, outputs: { environment: { RECORD } } }
            : each,
        );
        assert.throws(() => fitted(raw(ON_ONE), damaged), naming("stack import"));
      }
    });
  });
});
