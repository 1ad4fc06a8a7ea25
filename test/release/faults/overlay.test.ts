import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Environment } from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { assertSameEtcdData, on } from "../../support/environment/onNode.ts";
import { PUT_ENDPOINT_BACK, TAKE_ENDPOINT } from "../../support/environment/storedEndpoint.ts";
import { survives } from "../../support/environment/survives.ts";

const SMALL_DISK = readFileSync(
  new URL("../../support/hosts/small-disk.sh", import.meta.url),
  "utf8",
);
const SETTINGS = { labs: ["overlay"], overlay: { nodes: 3, slowness: 2 } };

const unit = (number: number) => `dockernet-etcd-docker-node${number}`;
const data = (number: number) => `/var/lib/private/${unit(number)}/data`;
const health = (number: number) => `9.3-health-docker-node${number}`;

/** Stops an etcd member, runs a script on its node, and starts the member again. */
const changed = (lab: Environment, number: number, script: string) =>
  on(
    lab,
    number,
    `systemctl stop ${unit(number)}; ${script}; systemctl start --no-block ${unit(number)}`,
  );

/**
 * Returns the systemd drop-in folder in which a test temporarily sets an etcd member's environment
 * variables.
 */
const DROP_IN = (number: number) => `/run/systemd/system/${unit(number)}.service.d`;

survives(
  "an environment with the overlay lab on three nodes",
  {
    settings: SETTINGS,
    fill: (lab) => on(lab, 1, "ETCDCTL_API=3 etcdctl put kept yes"),
    async kept(lab) {
      await assertSameEtcdData(lab, [1, 2, 3]);
      return on(lab, 1, "docker network inspect --format '{{.Id}}' demo; etcdctl get kept");
    },
  },
  [
    {
      title: "pulumi up repairs an etcd member that has lost its data",
      cause: (lab) => changed(lab, 2, `rm -r ${data(2)}/member`),
      finds: [health(2), "etcd-replace"],
      repair: "pulumi up",
    },
    {
      title: "lab recover repairs an etcd member whose write-ahead log is corrupt",
      cause: (lab) =>
        changed(
          lab,
          2,
          `for log in ${data(2)}/member/wal/*.wal; do printf X | dd of="$log" bs=1 seek=300 conv=notrunc; done`,
        ),
      finds: [health(2), "etcd-replace"],
      repair: "lab recover",
    },
    {
      title:
        "lab recover removes nothing while two members' data is missing, and recovers once the data is back",
      cause: async (lab) => {
        const containers = () => on(lab, 1, "docker ps --quiet");
        const moved = (from: string, to: string) =>
          Promise.all(
            [2, 3].map((each) =>
              on(lab, each, `systemctl stop ${unit(each)}; cd ${data(each)}; mv ${from} ${to}`),
            ),
          );
        const before = await containers();
        await moved("member", "away");
        assert.equal((await labCommand(lab, "recover", "--yes")).code, 1);
        assert.equal(await containers(), before);
        return () => moved("away", "member");
      },
      repair: "lab recover",
    },
    {
      title:
        "lab recover changes nothing after a snapshot was restored on one member, until --from chooses a side",
      cause: async (lab) => {
        await on(lab, 3, "etcdctl snapshot save /root/snapshot.db 2>&1");
        const restore = `etcdctl snapshot restore /root/snapshot.db --data-dir ${data(3)} 2>&1`;
        await changed(
          lab,
          3,
          `rm -r ${data(3)}; ${restore}; chown -R --reference=${data(3)}/.. ${data(3)}`,
        );
        return async () => {
          const refused = await labCommand(lab, "recover", "--yes");
          assert.equal(refused.code, 1);
          assert.match(refused.stdout + refused.stderr, /--from/);
          const chosen = await labCommand(lab, "recover", "--yes", "--from", "docker-node1");
          assert.equal(chosen.code, 0, chosen.stdout + chosen.stderr);
        };
      },
      finds: [health(1), "etcd-split"],
      repair: "pulumi up",
    },
    {
      title: "reports an etcd member's full disk, and recovers once space is free",
      cause: async (lab) => {
        await changed(lab, 2, `${SMALL_DISK}\nshrink ${data(2)} 16384; fill ${data(2)}`);
        return () => changed(lab, 2, `${SMALL_DISK}\nenlarge ${data(2)}`);
      },
      finds: [health(2), "etcd-free"],
    },
    {
      title: "lab recover repairs an etcd database that has reached its quota",
      cause: async (lab) => {
        const all = [1, 2, 3];
        const limit = (number: number) => `mkdir ${DROP_IN(number)}
          printf '[Service]\\nEnvironment=ETCD_QUOTA_BACKEND_BYTES=16777216\\n' >${DROP_IN(number)}/quota.conf; systemctl daemon-reload`;
        await Promise.all(all.map((number) => changed(lab, number, limit(number))));
        const write = `head -c 1000000 /dev/zero | tr '\\0' x >/tmp/value; export ETCDCTL_API=3
          timeout 120 sh -c 'until etcdctl endpoint health --cluster; do sleep 0.5; done' >/dev/null 2>&1
          for _ in $(seq 40); do etcdctl put fill </tmp/value >/dev/null 2>&1 || exit 0; done; exit 1`;
        await on(lab, 1, write);
        return () =>
          Promise.all(
            all.map((number) =>
              on(lab, number, `rm -r ${DROP_IN(number)}; systemctl daemon-reload`),
            ),
          );
      },
      finds: [health(1), "etcd-compact"],
      repair: "lab recover",
    },
    {
      title:
        "lab recover repairs a stopped container whose stale endpoint is still in the cluster store",
      cause: (lab) =>
        on(
          lab,
          2,
          `${TAKE_ENDPOINT}; docker stop --time 1 test13; ${PUT_ENDPOINT_BACK}; ! docker start test13`,
        ),
      repair: "lab recover",
    },
  ],
);
