import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { backupsFolder } from "../../../lab/operate/repair/members.ts";
import { messageOf, naming } from "../../support/assertions.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { etcdctl, freshPair } from "../../support/hosts/freshPair.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { scratchFolder } from "../../support/workshop.ts";

const HOSTS = ["h1", "h2"];

/** Lists a container, and removes the container right away, as a cron job's `docker run --rm` does. */
const DOCKER_WITH_CRON_JOB = `#!/bin/sh
[ "$1" = ps ] || exec /usr/bin/docker "$@"
id=$(/usr/bin/docker create "$(/usr/bin/docker images --quiet | head -n 1)" true 2>/dev/null)
/usr/bin/docker "$@"
code=$?
/usr/bin/docker rm --volumes "$id" >/dev/null 2>&1
exit $code`;

describe("hosts that come back empty, with data of the labs etcd, swarm and app", function () {
  this.timeout(1_800_000);
  this.bail(true);
  const pair = freshPair("trixie");
  const { hosts, lab } = pair;
  const composeFile = join(scratchFolder(), "compose.yaml");

  const settle = (settings: readonly object[] = hosts().settings) =>
    lab().settle({
      labs: ["etcd", "swarm", "app"],
      hosts: settings,
      swarm: { services: true },
      app: { projectName: "shop", files: [composeFile], host: "h1", placement: { second: "h2" } },
    });
  const refusal = () => messageOf(lab().stack.preview());
  const volumesOn = (host: string) =>
    host === "h1" ? [lab().named("swarm-hits"), "shop_first"] : ["shop_second"];
  const noteOf = (host: string) => `/var/lib/docker/volumes/${volumesOn(host).at(-1)}/_data/note`;
  after(() => rmSync(backupsFolder(lab().name), { recursive: true, force: true }));

  it("comes up", async () => {
    const image = hosts().registry.hostImages.redis;
    const service = (volume: string) => ({ image, volumes: [`${volume}:/data`] });
    const services = { first: service("first"), second: service("second") };
    writeFileSync(composeFile, JSON.stringify({ services, volumes: { first: {}, second: {} } }));
    settle();
    await lab().stack.up();
    await hosts().on("h1", etcdctl("h1", "put kept yes"));
    assert.equal((await labCommand(lab(), "backup")).code, 0);
  });

  it("refuses a renamed host and swapped addresses in one message, and changes nothing", async () => {
    const [first, second] = hosts().settings;
    for (const settings of [
      [
        { ...first, name: "h1" },
        { ...second, name: "h3" },
      ],
      [
        { ...first, address: second?.address },
        { ...second, address: first?.address },
      ],
    ]) {
      lab().settle({ labs: ["etcd", "swarm"], hosts: settings });
      const message = await messageOf(lab().stack.up());
      naming("hosts", "h2")({ message });
      assert.equal(new Set(message.match(/^ {4}error:.*/gm)).size, 1, message);
    }
    settle();
    await unchanged(lab());
  });

  for (const emptied of [["h2"], ["h1"], HOSTS]) {
    it(`names the lost volumes of ${emptied.join(" and ")}, and the advice keeps all other data`, async () => {
      const kept = HOSTS.filter((host) => !emptied.includes(host));
      for (const host of kept) await hosts().on(host, `echo yes >${noteOf(host)}`);
      for (const host of emptied) await hosts().rebuild(host);
      settle();

      const message = await refusal();
      const lost = [...message.matchAll(/the volume ([\w-]+)/g)].map(([, name]) => name);
      assert.deepEqual(new Set(lost), new Set(emptied.flatMap(volumesOn)));
      const advice = new Set(message.match(/npx lab .*/g));
      assert.notEqual(advice.size, 0, message);
      for (const command of advice) {
        const [verb = "", , ...words] = command.split(" ").slice(2);
        const { code, stdout, stderr } = await labCommand(lab(), verb, ...words, "--yes");
        assert.equal(code, 0, stdout + stderr);
      }

      for (const host of kept) assert.equal(await hosts().on(host, `cat ${noteOf(host)}`), "yes");
      for (const host of HOSTS)
        assert.equal(await hosts().on(host, etcdctl(host, "get --print-value-only kept")), "yes");
      await unchanged(lab());
    });
  }

  it("is destroyed although a container vanishes after each listing", async () => {
    const wrapper = "/usr/local/bin/docker";
    for (const host of HOSTS)
      await hosts().on(
        host,
        `cat >${wrapper} <<'END'\n${DOCKER_WITH_CRON_JOB}\nEND\nchmod +x ${wrapper}`,
      );
    await lab().stack.destroy();
    for (const host of HOSTS) assert.equal(await hosts().on(host, "pidof etcd || :"), "");
  });
});
