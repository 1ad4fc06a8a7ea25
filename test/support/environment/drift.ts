import assert from "node:assert/strict";
import type { EngineEvent, PreviewOptions } from "@pulumi/pulumi/automation/index.js";
import { run } from "../../../components/internal/util/run.ts";
import { nameIn } from "../../../components/internal/util/urn.ts";
import { eventually, messageOf } from "../assertions.ts";
import { conclusivePreview, unchanged } from "../stacks/previews.ts";
import type { TestStack } from "../stacks/stack.ts";

/**
 * Runs a preview, and returns which resources are updated, removed, reported as drifted, or left
 * unchecked. The resource names have no `@HOST` suffix.
 */
export async function previewChanges(stack: TestStack, options: PreviewOptions = {}) {
  const events: EngineEvent[] = [];
  const { stdout, changeSummary } = await stack.preview({
    ...options,
    onEvent: (event) => events.push(event),
  });
  const short = (urn = "") => nameIn(urn).replace(/@.*/, "");
  const steps = events.flatMap(({ resourcePreEvent }) => resourcePreEvent?.metadata ?? []);
  const warned = (beginning: RegExp) =>
    events.flatMap(({ diagnosticEvent: each }) =>
      each && beginning.test(each.message) ? [short(each.urn)] : [],
    );
  // Recreating or starting a container also replaces the container's `-ready` resource. Do not count
  // that replacement as a removal.
  const renewedWaits = steps
    .filter(({ op, urn }) => op === "create" || (op === "update" && urn.endsWith("-restart")))
    .map(({ urn }) => `${short(urn).replace(/-restart$/, "")}-ready`);
  return {
    stdout,
    operations: Object.keys(changeSummary),
    // The first repair of a container creates the container's `-reconnect` resource instead of
    // updating it, so count that creation as an update of the container.
    updated: steps
      .filter(({ op, urn }) => op === "update" || (op === "create" && urn.endsWith("-reconnect")))
      .map(({ urn }) => short(urn).replace(/-reconnect$/, "")),
    removed: steps
      .filter(({ op }) => /delete|replace/.test(op))
      .map(({ urn }) => short(urn))
      .filter((name) => !renewedWaits.includes(name)),
    drifted: warned(/drift: \S/),
    unknown: warned(/left unchanged: \S/),
  };
}

/**
 * Asserts that a preview shows an update and a drift warning for each named resource and removes
 * nothing, and that a single `pulumi up` repairs all the drift.
 */
export async function repairedByUp(
  { stack }: { readonly stack: TestStack },
  names: readonly string[],
  options: Pick<PreviewOptions, "refresh"> = {},
): Promise<void> {
  const last = await conclusivePreview(async () => {
    const { stdout, removed, updated, drifted } = await previewChanges(stack, options);
    assert.deepEqual(removed, [], stdout);
    const unnamed = names.filter((name) => !updated.includes(name) || !drifted.includes(name));
    // A drift probe often gets no response if its resource depends on a drifted object. Pass the
    // preview's warnings on to `conclusivePreview` only if an expected resource was not reported.
    return { unnamed, stdout: unnamed.length > 0 ? stdout : "" };
  });
  assert.deepEqual(last.unnamed, [], last.stdout);
  await stack.up(options);
  await unchanged({ stack });
}

/** A stack with the resources and objects of the labs `namespaces`, `links` and `overlay`. */
export interface Fixture {
  readonly stack: TestStack;
  /** The prefix of the names of the stack's containers, networks and namespaces on this machine. */
  readonly prefix: string;
  readonly keyFile: string;
}

/**
 * Runs a shell script on this machine. In the script, `$P` is the fixture's name prefix,
 * `$KEY_FILE` is the SSH key file, and `on N SCRIPT` runs SCRIPT on practice node N.
 */
const shell = ({ prefix, keyFile }: Fixture, script: string): Promise<string> =>
  run("sh", ["-euc", `on() { docker exec "$P"docker-node"$1" sh -euc "$2"; }\n${script}`], {
    env: { P: prefix, KEY_FILE: keyFile },
  });

interface Drift {
  readonly what: string;
  readonly cause: string;
  /** The resources that the preview must report as drifted. */
  readonly names: readonly string[];
  /** True if the drift removes objects that the Docker provider notices only in a refresh. */
  readonly refresh?: boolean;
}

export const DRIFTS: readonly Drift[] = [
  {
    what: "a namespace is deleted, a linked container is stopped, containers are disconnected and both etcd members are stopped",
    cause: `ip netns delete "$P"test1; docker stop "$P"test8; docker network disconnect "$P"links-net "$P"peer8
      on 2 'docker network disconnect demo test13'
      for node in 1 2; do on $node "systemctl stop dockernet-etcd-docker-node$node"; done`,
    names: [
      "test1",
      "veth-test",
      "test8",
      "peer8",
      "test13",
      "etcd-docker-node1",
      "etcd-docker-node2",
    ],
  },
  {
    what: "an address, a loopback interface, a linked container's network, the SSH key file and an etcd member's unit are lost",
    cause: `ip -n "$P"test2 address flush dev veth-test2; ip -n "$P"test1 link set lo down
      docker network disconnect bridge "$P"test8; rm "$KEY_FILE"
      on 1 'rm /etc/systemd/system/dockernet-etcd-docker-node1.service'`,
    names: ["veth-test", "test1", "test8", "user-key-file", "etcd-docker-node1"],
  },
  {
    what: "a bridge network, the overlay network, an image and an engine's cluster store setting are removed",
    cause: `docker stop "$P"peer7; docker network disconnect "$P"links-net "$P"peer8; docker network rm "$P"links-net
      on 1 'docker network disconnect demo test12'
      on 2 'docker rm --force test13; docker image prune --all --force; docker network rm demo
        rm /etc/systemd/system/docker.service.d/zz-*; systemctl daemon-reload; systemctl restart docker'`,
    names: ["peer7", "peer8", "test12", "demo", "tiny-docker-node2-sent", "docker-node2"],
    refresh: true,
  },
  {
    what: "both practice nodes are stopped",
    cause: `docker stop "$P"docker-node1 "$P"docker-node2`,
    names: ["docker-node1", "docker-node2"],
  },
  {
    what: "one practice node is stopped, and so is the etcd member that the other node's engine waits for",
    cause: `on 2 'systemctl stop dockernet-etcd-docker-node2'; docker stop "$P"docker-node1`,
    names: ["docker-node1", "etcd-docker-node2"],
  },
];

const FILL = `on 1 'ETCDCTL_API=3 etcdctl put kept yes; docker exec test12 touch /kept'
  for each in test8 peer7 peer8; do docker exec "$P$each" touch /kept; done`;

/**
 * A script that fails unless all test data still exists and every network path that a drift can
 * break works.
 */
const WHOLE = `on 2 '[ "$(ETCDCTL_API=3 etcdctl get --print-value-only kept)" = yes ]'
  for each in test8 peer7 peer8; do docker exec "$P$each" test -e /kept; done
  on 1 'docker exec test12 sh -ec "test -e /kept; ping -c 1 -W 2 test13"'
  far=$(ip -n "$P"test2 -o -4 address show dev veth-test2 | awk '{ sub("/.*", "", $4); print $4 }')
  for address in "$far" 127.0.0.1; do ip netns exec "$P"test1 ping -c 1 -W 2 "$address"; done
  docker exec "$P"test8 grep test7 /etc/hosts
  ping -c 1 -W 2 "$(docker inspect --format '{{.NetworkSettings.Networks.bridge.IPAddress}}' "$P"test8)"
  nsenter --net --target "$(docker inspect --format '{{.State.Pid}}' "$P"peer8)" \\
    ping -c 1 -W 2 "$(docker inspect --format '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$P"peer7)"
  test -s "$KEY_FILE"`;

/**
 * Waits until the fixture's data and network paths are intact. Waiting is necessary because, after
 * an etcd outage, an engine learns the names of other hosts' containers only at the engine's next
 * heartbeat, which takes up to 20 s.
 */
const becomesWhole = (fixture: Fixture, withinMs: number): Promise<void> =>
  eventually(() => shell(fixture, WHOLE), withinMs, 1000);

/** Defines one test per drift. Each test causes and repairs the drift `times` times. */
export function itRepairs(fixture: () => Fixture, drifts: readonly Drift[], times = 1): void {
  for (const { what, cause, names, refresh } of drifts) {
    it(`reports the drift in a preview and repairs it with one up when ${what}`, async () => {
      await shell(fixture(), FILL);
      for (let time = 0; time < times; time += 1) {
        await shell(fixture(), cause);
        await repairedByUp(fixture(), names, { refresh });
        await becomesWhole(fixture(), 60_000);
      }
    });
  }
}

export function itLeavesSilentHost(fixture: () => Fixture): void {
  it("reports the lost quorum while a host does not respond, and plans no change on that host", async () => {
    const { stack } = fixture();
    await shell(
      fixture(),
      `${FILL}; on 2 'iptables --insert INPUT ! --in-interface lo --jump DROP'`,
    );
    try {
      const { stdout, updated, removed, unknown } = await previewChanges(stack);
      assert.deepEqual([updated, removed], [["etcd-docker-node1", "etcd-quorum"], []], stdout);
      assert.ok(unknown.includes("tiny-docker-node2-sent"), stdout);
      await assert.rejects(
        conclusivePreview(async () => stdout, 1),
        /docker-node2/,
      );
      await stack.setConfig("dockernet:probes", { value: "strict" });
      const refusal = await messageOf(stack.preview());
      assert.match(refusal, /error: .*docker-node2/);
      assert.doesNotMatch(refusal, /serializing/);
    } finally {
      await shell(fixture(), "on 2 'iptables --delete INPUT ! --in-interface lo --jump DROP'");
      await stack.removeConfig("dockernet:probes");
    }
    await becomesWhole(fixture(), 120_000);
  });
}
