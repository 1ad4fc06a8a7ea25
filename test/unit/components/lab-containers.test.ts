import assert from "node:assert/strict";
import * as pulumi from "@pulumi/pulumi";
import { Container } from "../../../components/container/Container.ts";
import { LinkedContainer } from "../../../components/container/LinkedContainer.ts";
import { interfaceName } from "../../../components/internal/util/identity.ts";
import { AddressReservation } from "../../../components/network/AddressReservation.ts";
import { OutsideHost } from "../../../components/network/OutsideHost.ts";
import { privateRange } from "../../../lab/hosts/addresses.ts";
import {
  inputsOf,
  type Registered,
  recordResources,
  resolved,
  settled,
} from "../../support/stacks/registered.ts";

const COMMAND = "command:local:Command";
const CONTAINER = "docker:index/container:Container";
const LOCAL = { kind: "local" } as const;
const LABELS = { "dockernet.stack": "practice", "dockernet.lab": "links" };

describe("components of the single-host labs", () => {
  let seen: Registered[];
  beforeEach(async () => {
    seen = await recordResources();
  });

  it("Container joins the chosen network, and has only the chosen capabilities", async () => {
    const common = { image: "sha256:box", labels: LABELS };
    const own = pulumi.output("lab-net");
    const made = [
      new Container("a", { ...common, containerName: "a", hostname: "a", network: own }),
      new Container("b", { ...common, containerName: "b", hostname: "b", network: "none" }),
      new Container("c", {
        ...common,
        containerName: "c",
        network: "host",
        capabilities: ["NET_ADMIN"],
      }),
    ];
    assert.deepEqual(await Promise.all(made.map((each) => resolved(each.containerName))), [
      "a",
      "b",
      "c",
    ]);
    const [a, b, c] = ["a", "b", "c"].map((name) => inputsOf(seen, CONTAINER, name));
    assert.deepEqual(
      [a?.networkMode, a?.networksAdvanced],
      ["bridge", [{ name: "lab-net", aliases: ["a"] }]],
    );
    assert.deepEqual([b?.networkMode, b?.networksAdvanced, b?.hostname], ["none", undefined, "b"]);
    assert.deepEqual([c?.networkMode, c?.hostname], ["host", undefined]);
    assert.deepEqual(b?.capabilities, { drops: ["ALL"], adds: [] });
    assert.deepEqual(c?.capabilities, { drops: ["ALL"], adds: ["CAP_NET_ADMIN"] });
  });

  it("OutsideHost gives its veth pair the first two addresses of the subnet", async () => {
    const args = {
      containerName: "outside",
      image: "sha256:box",
      subnet: "10.9.0.0/30",
      labels: LABELS,
    };
    const outside = new OutsideHost("outside", { ...args, interface: "veth-outside" });
    assert.equal(await resolved(outside.address), "10.9.0.2");
    const { command, networkMode, healthcheck } = inputsOf(seen, CONTAINER, "outside");
    assert.deepEqual(command, ["outside.sh", "veth-outside", "10.9.0.1/30", "10.9.0.2/30", "8080"]);
    assert.equal(networkMode, "host");
    assert.match(JSON.stringify(healthcheck), /10\.9\.0\.2:8080/);
  });

  it("LinkedContainer is created by a script, and is replaced when any of its settings changes", async () => {
    const made = new LinkedContainer("test8", {
      host: LOCAL,
      containerName: "test8",
      hostname: "test8",
      image: "sha256:box",
      target: pulumi.output("id-of-test7"),
      alias: "test7",
      labels: LABELS,
    });
    assert.equal(await resolved(made.containerName), "test8");
    const { stdin, triggers } = inputsOf(seen, COMMAND, "test8");
    assert.match(String(stdin), /^ALIAS='test7'\n[\s\S]*^TARGET='id-of-test7'$/m);
    assert.deepEqual(triggers, [
      "test8",
      "dockernet.lab=links\ndockernet.stack=practice",
      "test8",
      "sha256:box",
      "id-of-test7",
      "test7",
    ]);
  });

  it("AddressReservation passes all names, subnets, ports and interfaces to its script", async () => {
    const identity = { project: "dockernet", stack: "mine" };
    const subnets = ["10.0.0.0/24", "10.0.1.0/24"];
    new AddressReservation("reservation", {
      host: LOCAL,
      identity,
      subnets,
      ports: ["127.0.0.1:80"],
      interfaces: ["veth1", "veth2"],
      names: ["container/web", "volume/hits"],
    });
    await settled(seen);
    const { stdin } = inputsOf(seen, COMMAND, "reservation");
    assert.deepEqual(
      String(stdin)
        .replace(/^STEP=.*\n/m, "")
        .split("\n")
        .slice(0, 6),
      [
        "INTERFACES='veth1 veth2'",
        "NAMES='container/web volume/hits'",
        "OWNER='dockernet/mine'",
        "PORTS='127.0.0.1:80'",
        "SETTINGS=''",
        "SUBNETS='10.0.0.0/24 10.0.1.0/24'",
      ],
    );
  });
});

describe("names and addresses of the single-host labs", () => {
  it("uses the tutorial's interface name in the stack `practice`, and a short unique name elsewhere", () => {
    const name = (stack: string, base = "veth-outside") =>
      interfaceName({ project: "dockernet", stack }, base);
    assert.equal(name("practice"), "veth-outside");
    assert.match(name("basics"), /^veth-out-[0-9a-f]{6}$/);
    assert.equal(new Set([name("basics"), name("basics2"), name("basics", "veth-outer")]).size, 3);
  });

  it("distinguishes private addresses from public ones, including the edges of the ranges", () => {
    const ranges = {
      "10.0.0.0/8": ["10.0.0.0", "10.255.255.255"],
      "172.16.0.0/12": ["172.16.0.0", "172.31.255.255"],
    };
    for (const [range, addresses] of Object.entries({
      ...ranges,
      "192.168.0.0/16": ["192.168.174.141"],
    })) {
      for (const address of addresses) assert.equal(privateRange(address), range, address);
    }
    for (const address of [
      "9.255.255.255",
      "11.0.0.0",
      "172.15.255.255",
      "172.32.0.0",
      "192.169.0.0",
      "::1",
      "x",
    ]) {
      assert.equal(privateRange(address), undefined, address);
    }
  });
});
