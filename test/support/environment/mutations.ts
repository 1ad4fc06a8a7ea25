import { run } from "../../../components/internal/util/run.ts";
import {
  addressOf,
  detachedFromBridge,
  extraInterface,
  type FaultPlanner,
  insertedFirewallRule,
  loopbackDown,
  nameAdded,
  nameRemoved,
  ownInterfaceDown,
} from "../../../lab/teach/drills/breaks.ts";
import { faultScriptsOf } from "../../../lab/teach/drills/drill.ts";
import { contextIn, type Environment } from "./environment.ts";

/**
 * One way to break an environment, with the way to undo the damage and the exact list of checks
 * that must fail.
 */
export interface Mutation {
  /** The test's title. test/full/single-host/recover.test.ts looks mutations up by this text. */
  readonly what: string;
  readonly isInGate?: true;
  readonly fails: readonly string[];
  /**
   * Maps the arguments of `lab explain` to the expected finding: the finding's id, followed by
   * words that the finding's text must contain.
   */
  readonly causes: Readonly<Record<string, string>>;
  readonly apply: () => Promise<unknown>;
  readonly undo: () => Promise<unknown>;
}

/**
 * A command prefix for `docker exec` that enters the simulated outside host's network namespace
 * from the container that keeps the namespace alive.
 */
const OUTSIDE = ["sh", "-c", 'exec nsenter --net="/proc/$(pidof -s socat)/ns/net" "$0" "$@"'];

/**
 * Returns the mutations for an environment with all single-host labs. A mutation calls `lab()` only
 * when applied, so tests can be defined from the list before the environment exists.
 */
export function mutationsOf(lab: () => Environment): readonly Mutation[] {
  const named = (base: string) => `dockernet-${lab().name}-${base}`;
  const docker = (...args: string[]) => run("docker", args);
  const ip = (...args: string[]) => run("ip", args);
  const inspect = (base: string, format: string) =>
    docker("inspect", "--format", format, named(base));
  const all = async (bases: readonly string[], act: (base: string) => Promise<unknown>) => {
    for (const base of bases) await act(base);
  };

  /** Returns `apply` and `undo` for a combination of the faults that drills inject. */
  const by = (...all: readonly FaultPlanner[]) => {
    const undos: string[] = [];
    const script = (text: string) => run("sh", ["-euc", text]);
    return {
      apply: async () => {
        const context = await contextIn(lab());
        for (const breaks of all) {
          const { apply, undo } = await faultScriptsOf(context, { breaks });
          undos.push(undo);
          await script(apply);
        }
      },
      undo: async () => {
        for (const undo of undos.splice(0)) await script(undo);
      },
    };
  };
  /** Returns `apply` and `undo` that connect the given containers to a second network. */
  const alsoOn = (...bases: readonly string[]) => ({
    apply: async () => {
      await docker("network", "create", named("scratch"));
      await all(bases, (base) => docker("network", "connect", named("scratch"), named(base)));
    },
    undo: async () => {
      await all(bases, (base) => docker("network", "disconnect", named("scratch"), named(base)));
      await docker("network", "rm", named("scratch"));
    },
  });
  /**
   * Returns `apply` and `undo` that move containers from their lab's network to a scratch network.
   * Each container is restarted after the move, so that its interface gets the original name back.
   */
  const moved = (...pairs: readonly (readonly [network: string, base: string])[]) => {
    const move = async (base: string, from: string, to: string) => {
      await docker("network", "disconnect", named(from), named(base));
      await docker("network", "connect", named(to), named(base));
      await docker("restart", named(base));
    };
    return {
      apply: async () => {
        await docker("network", "create", named("scratch"));
        for (const [network, base] of pairs) await move(base, network, "scratch");
      },
      undo: async () => {
        for (const [network, base] of pairs) await move(base, "scratch", network);
        await docker("network", "rm", named("scratch"));
      },
    };
  };
  /**
   * Returns `apply` and `undo` that remove the DNS alias by which other containers on the network
   * resolve a container.
   */
  const nameless = (network: string, base: string) => {
    const again = (alias: string[]) => async () => {
      const address = await inspect(
        base,
        "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}",
      );
      await docker("network", "disconnect", named(network), named(base));
      await docker("network", "connect", "--ip", address, ...alias, named(network), named(base));
      await docker("restart", named(base));
    };
    return { apply: again([]), undo: again(["--alias", base]) };
  };
  /**
   * Returns `apply` and `undo` that replace a lab's container with a hand-started container of the
   * same name. `undo` lets Pulumi recreate the original container.
   */
  const instead = (
    base: string,
    options: () => readonly string[],
    command: readonly string[] = [],
  ) => ({
    apply: async () => {
      const image = await inspect(base, "{{.Image}}");
      await docker("rm", "--force", named(base));
      await docker("run", "--detach", "--name", named(base), ...options(), image, ...command);
    },
    undo: async () => {
      await docker("rm", "--force", named(base));
      await lab().stack.up({ refresh: true });
    },
  });

  const endDown = by(ownInterfaceDown("test2"));
  const REACH = ["4.3-ping", "4.3-nat"];
  return [
    {
      what: "the loopback of a namespace and of a container is set down",
      ...by(loopbackDown("test1"), loopbackDown("test10")),
      causes: { test1: "interface-down test1", "3.2": "interface-down test1" },
      fails: ["3.2-loopback-1", "7.1-loopback"],
    },
    {
      what: "the loopback of the other namespace has a second address",
      apply: () => ip("-n", named("test2"), "address", "add", "127.0.0.9/8", "dev", "lo"),
      undo: () => ip("-n", named("test2"), "address", "del", "127.0.0.9/8", "dev", "lo"),
      causes: { "3.2-loopback-2": "address-extra test2 127.0.0.9/8" },
      fails: ["3.2-loopback-2"],
    },
    {
      what: "an end of the veth pair is set down, and the host has interfaces of these names",
      apply: async () => {
        await ip("link", "add", "veth-test1", "type", "veth", "peer", "name", "veth-test2");
        await endDown.apply();
      },
      undo: async () => {
        await ip("link", "delete", "veth-test1");
        await endDown.undo();
      },
      causes: {
        "3.3-end-1": "interface-down veth-test1 veth-test2",
        "3.4-moved-1": "interface-extra veth-test1",
        "test1 test2": "interface-down veth-test2",
      },
      fails: ["3.3-end-1", "3.3-end-2", "3.4-moved-1", "3.4-moved-2", "3.5-ping-1", "3.5-ping-2"],
    },
    {
      what: "the outside host is stopped",
      apply: () => docker("stop", named("outside")),
      undo: () => docker("start", named("outside")),
      causes: { "2.2-reach": "container-stopped outside" },
      fails: [
        "2.2-reach",
        "2.2-service",
        "2.2-no-service",
        ...["test5", "peer5"].flatMap((base) => REACH.map((id) => `${id}-${base}`)),
      ],
    },
    {
      what: "a process listens on the closed port of the outside host",
      apply: () => docker("exec", "--detach", named("outside"), ...OUTSIDE, "listen.sh", "8081"),
      undo: () => docker("restart", named("outside")),
      causes: { "2.2-no-service": "port-listener socat 8081" },
      fails: ["2.2-no-service"],
    },
    {
      what: "packets to the outside keep their private source address",
      ...by(
        insertedFirewallRule(
          "test5",
          (test5) => `nat POSTROUTING -s ${addressOf(test5)} -p tcp -j RETURN`,
        ),
      ),
      causes: { "4.3-nat-test5": "firewall-rule POSTROUTING RETURN" },
      fails: ["4.3-nat-test5"],
    },
    {
      what: "one bridge lets the other's containers in",
      ...by(
        insertedFirewallRule(
          "bridge-net",
          ({ subnet }) => `filter DOCKER-USER -p icmp -m conntrack --ctorigdst ${subnet} -j ACCEPT`,
        ),
      ),
      causes: {
        "4.2-apart": "firewall-rule DOCKER-USER --ctorigdst",
        "test5 peer5": "firewall-rule DOCKER-USER --ctorigdst",
      },
      fails: ["4.2-apart"],
    },
    {
      what: "containers have an additional interface",
      ...by(...["test5", "test6", "peer5", "peer6"].map(extraInterface)),
      causes: { "3.1-interfaces-test5": "interface-extra test5 eth9" },
      fails: ["test5", "test6", "peer5", "peer6"].map((base) => `3.1-interfaces-${base}`),
    },
    {
      what: "containers of the default bridge are on a second network, which has a name server",
      ...alsoOn("test5", "test6"),
      causes: { "4.2-no-name": "container-network test5 scratch" },
      fails: [
        "4.2-no-name",
        ...["test5", "test6"].flatMap((base) => [`3.1-interfaces-${base}`, `4.1-attached-${base}`]),
      ],
    },
    {
      what: "containers of the user-defined bridge are on a second network",
      ...alsoOn("peer5", "peer6"),
      causes: { "4.1-attached-peer5": "container-network peer5 scratch bridge-net" },
      fails: ["peer5", "peer6"].flatMap((base) => [
        `3.1-interfaces-${base}`,
        `4.1-attached-${base}`,
      ]),
    },
    {
      what: "veth ends of containers are removed from docker0",
      ...by(...["test5", "test6", "test7"].map((base) => detachedFromBridge(base))),
      causes: { test5: "cable-unplugged test5", "test7 test8": "cable-unplugged test7" },
      fails: [
        "4.2-port-test5",
        "4.2-port-test6",
        "4.2-reach",
        "4.3-ping-test5",
        "4.3-nat-test5",
        "5.1-ping",
        "5.2-ping",
        "5.3-service",
      ],
    },
    {
      what: "veth ends of containers are removed from user-defined bridges",
      isInGate: true,
      ...by(
        ...["peer5", "peer6", "web-unpublished", "redis"].map((base) => detachedFromBridge(base)),
      ),
      causes: { "8.4-counts": "cable-unplugged redis", "8.2": "cable-unplugged redis" },
      fails: [
        "4.2-port-peer5",
        "4.2-port-peer6",
        "4.2-peers",
        "4.3-ping-peer5",
        "4.3-nat-peer5",
        "6.1-ping",
        "6.1-http",
        "8.1-tcp",
        "8.2-greeting",
        "8.3-ping",
        "8.3-http",
        "8.4-counts",
      ],
    },
    {
      what: "containers resolve names that docker0 does not provide",
      ...by(nameAdded("test5", "test6"), nameAdded("test7", "test8")),
      causes: { test5: "hosts-file test5 test6" },
      fails: ["4.2-no-name", "5.2-no-name"],
    },
    {
      what: "a link is cut",
      ...by(nameRemoved("test8", "test7")),
      causes: { "5.1-name": "hosts-file test8 test7" },
      fails: ["5.1-name", "5.3-service"],
    },
    {
      what: "containers are moved from their network to another one",
      ...moved(["bridge-net", "peer6"], ["links-net", "peer7"]),
      causes: { "4.2-name": "container-network peer6 scratch bridge-net" },
      fails: [
        "4.1-attached-peer6",
        "4.2-port-peer6",
        "4.2-name",
        "4.2-peers",
        "5.1-network-name",
        "5.2-network-name",
        "5.3-network-service",
      ],
    },
    {
      what: "redis is on its network without its name",
      ...nameless("counter-net", "redis"),
      causes: { "8.3-dns": "container-name redis counter-net" },
      fails: ["8.2-greeting", "8.3-dns", "8.3-http", "8.4-counts"],
    },
    {
      what: "containers have the host's network namespace",
      apply: async () => {
        await instead("test5", () => ["--network", "host"]).apply();
        await instead("test6", () => ["--network", "host"]).apply();
        await instead("test10", () => ["--network", "host"]).apply();
      },
      undo: async () => {
        await docker("rm", "--force", named("test5"), named("test6"));
        await instead("test10", () => []).undo();
      },
      causes: { test5: "container-network test5 host", "7.1-stack": "container-foreign test10" },
      fails: [
        "1.1-bridge",
        "2.1-private-test5",
        "4.2-reach",
        "4.2-apart",
        ...["test5", "test6"].flatMap((base) => [`3.1-stack-${base}`, `3.1-interfaces-${base}`]),
        ...["test5", "test6"].flatMap((base) => [`4.1-attached-${base}`, `4.2-port-${base}`]),
        "1.1-none",
        "7.1-attached",
        "7.1-interfaces",
        "7.1-stack",
        "7.1-silence",
      ],
    },
    {
      what: "a container has a public address",
      apply: async () => {
        await docker("network", "create", "--subnet", "203.0.113.0/24", named("public"));
        await instead("peer5", () => [
          "--network",
          named("public"),
          "--network-alias",
          "peer5",
        ]).apply();
      },
      undo: async () => {
        await instead("peer5", () => []).undo();
        await docker("network", "rm", named("public"));
      },
      causes: { "2.1-private-peer5": "container-network peer5 public bridge-net" },
      fails: ["2.1-private-peer5", "4.1-attached-peer5", "4.2-port-peer5", "4.2-name", "4.2-peers"],
    },
    {
      what: "containers that should be isolated, or the host's, are on a bridge and published",
      apply: async () => {
        await instead("test10", () => ["--publish", "127.0.0.1::80"]).apply();
        await instead("test11", () => ["--publish", "127.0.0.1::80"]).apply();
      },
      undo: async () => {
        await docker("rm", "--force", named("test10"));
        await instead("test11", () => []).undo();
      },
      causes: {
        "7.1-silence": "container-network test10 bridge none",
        "7.2-published": "port-extra test11 80/tcp",
      },
      fails: [
        "1.1-none",
        "7.1-attached",
        "7.1-interfaces",
        "7.1-silence",
        "7.1-unpublished",
        "1.1-host",
        "7.2-attached",
        "7.2-stack",
        "7.2-interfaces",
        "7.2-published",
        "7.2-socket",
      ],
    },
    {
      what: "a back end is published and a front end is not",
      apply: async () => {
        const network = (base: string, alias: string) => [
          "--network",
          named(base),
          "--network-alias",
          alias,
        ];
        await instead(
          "redis",
          () => ["--publish", "127.0.0.1::6379", ...network("counter-net", "redis")],
          ["redis-server", "--bind", "*", "--protected-mode", "no"],
        ).apply();
        await instead("web-unpublished", () => [
          "--publish",
          "127.0.0.1::80",
          ...network("ports-net", "x"),
        ]).apply();
        await instead("web", () => network("ports-net", "web")).apply();
        const options = () => ["--env", "REDIS_HOST=redis.", ...network("counter-net", "web")];
        await instead("flask-redis", options).apply();
      },
      undo: async () => {
        await docker(
          "rm",
          "--force",
          "--volumes",
          ...["redis", "web-unpublished", "web"].map(named),
        );
        await instead("flask-redis", () => []).undo();
      },
      causes: {
        "8.1-unpublished": "port-extra redis 6379/tcp",
        "6.2-http": "port-missing web 80/tcp",
        "8.3-env": "container-environment flask-redis REDIS_HOST=redis.",
      },
      fails: [
        "6.1-unpublished",
        "6.2-published",
        "6.2-http",
        "8.1-unpublished",
        "8.3-env",
        "8.4-published",
        "8.4-counts",
      ],
    },
  ];
}
