import assert from "node:assert/strict";
import { eventually } from "../assertions.ts";
import { etcdctl } from "../hosts/freshPair.ts";
import type { Release } from "../images/hosts.ts";
import { offerIn } from "../stacks/losses.ts";
import { vmProjectOfSuite } from "../vms/project.ts";
import { assertSameData } from "./sameData.ts";

export const UP = "pulumi up --yes --skip-preview";
export const PREVIEW = "pulumi preview --expect-no-changes";

export const unitOf = (vm: string) => `dockernet-etcd-${vm}`;
export const folderOf = (vm: string) => `/var/lib/${unitOf(vm)}`;

export const curl = (vm: string, path: string, words = "") =>
  `cd /etc/${unitOf(vm)}/now; curl --silent --fail --cacert ca.pem --cert cert.pem --key key.pem ${words} 'https://127.0.0.1:2379${path}'`;

/** Provides an etcd cluster in a user's program, deployed for the duration of the calling suite. */
export function etcdOnVms(vms: readonly string[], etcdOn: Release) {
  const project = vmProjectOfSuite(vms, { isPrepared: true, etcdOn });
  before(() => project().runs(UP));

  const on = (vm: string, script: string) => project().on(vm, script);
  const ask = (vm: string, words: string) => on(vm, etcdctl(vm, words));
  const awaitQuorum = (vm: string) => eventually(() => ask(vm, "get any"), 60_000, 300);
  /** Returns a key's value in the v3 API and in the v2 API. */
  const read = async (vm: string, key: string) => [
    await ask(vm, `get --print-value-only ${key}`),
    JSON.parse(await on(vm, `${curl(vm, `/v2/keys/${key}`)} || echo {}`)).node?.value ?? "",
  ];
  const assertHealthy = async () => {
    await assertSameData(vms, on);
    await project().isUnchanged();
  };
  return {
    project,
    on,
    ask,
    read,
    awaitQuorum,
    assertHealthy,
    /** Writes a key with the v3 API, and then with the v2 API. */
    async write(vm: string, key: string, value: string) {
      await ask(vm, `put ${key} ${value}`);
      await on(vm, curl(vm, `/v2/keys/${key}`, `--request PUT --data value=${value}`));
    },
    async assertEverywhere(key: string, value: string) {
      for (const vm of vms) assert.deepEqual(await read(vm, key), [value, value], vm);
    },
    /** Stops a member, runs a script in the member's folder, and starts the member again. */
    whileStopped: (vm: string, script: string) =>
      on(
        vm,
        `systemctl stop ${unitOf(vm)}; cd ${folderOf(vm)}; ${script}
        chown -R --reference=. .; systemctl start --no-block ${unitOf(vm)}`,
      ),
    async leader() {
      for (const vm of vms) {
        const [{ Status }] = JSON.parse(await ask(vm, "endpoint status --write-out json"));
        if (Status.leader === Status.header.member_id) return vm;
      }
      return assert.fail("no leader");
    },
    starts: () =>
      Promise.all(vms.map((vm) => on(vm, `systemctl show --property InvocationID ${unitOf(vm)}`))),
    copiesOn: async (vm: string) =>
      (await on(vm, `find ${folderOf(vm)}/ -maxdepth 1 -name 'data.before-*'`))
        .split("\n")
        .filter(Boolean),
    /** Makes a choice that a refusal offers, and returns the output of the update. */
    async choose(refusal: string, vm: string) {
      assert.ok(refusal.includes(`continueFrom: "${vm}"`), refusal);
      project().edit({ continueFrom: vm });
      const printed = await project().runs(UP);
      project().edit({ continueFrom: undefined });
      await project().runs(UP);
      await assertHealthy();
      return printed;
    },
    /** Takes the cluster out of the program, and accepts the loss of the keys. */
    async remove() {
      project().edit({ members: [] });
      const refusal = await project().refusal(UP);
      const offer = offerIn(refusal) ?? assert.fail(refusal);
      await project().runs(`pulumi config set --plaintext dockernet:discardData ${offer}; ${UP}`);
    },
    /** Sets the flag that a refusal suggests. */
    followFlag(refusal: string, flag: string) {
      const [, value = ""] =
        new RegExp(`"${flag}": "(\\d+)"`).exec(refusal) ?? assert.fail(refusal);
      project().edit({ flags: { [flag]: value } });
    },
    /** Runs the `recover` that a refusal suggests. */
    recover: (refusal: string) =>
      project().runs(
        `${/npx dockernet recover --stack \w+/.exec(refusal)?.[0] ?? assert.fail(refusal)} --yes`,
      ),
    /** Runs the command that a refusal suggests for root on a host. */
    follow(refusal: string, before = "") {
      const [, vm = "", command = ""] =
        /As root on the host of (\w+): (.*)/.exec(refusal) ?? assert.fail(refusal);
      return on(vm, `${before}\n${command}`);
    },
  };
}

/**
 * Returns a script that forces a new cluster by hand, in the folder of a stopped member. The
 * temporary etcd has no peer port that the other members know.
 */
export const FORCE_BY_HAND = `etcd --data-dir data --force-new-cluster --listen-peer-urls http://127.0.0.1:12380 \\
    --listen-client-urls http://127.0.0.1:12379 --advertise-client-urls http://127.0.0.1:12379 >/dev/null 2>&1 &
  timeout 30 sh -c 'until etcdctl --endpoints 127.0.0.1:12379 get any; do sleep 0.3; done'
  kill $!; wait`;
