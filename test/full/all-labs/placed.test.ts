import assert from "node:assert/strict";
import { objectName } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { findLeftovers } from "../../../lab/operate/orphans/survey.ts";
import { identityOf } from "../../../lab/verify/declared/ours.ts";
import { naming } from "../../support/assertions.ts";
import { reportedFaults } from "../../support/environment/accusations.ts";
import { SHARED_LABS, sharedEnvironment } from "../../support/environment/allLabs.ts";
import {
  type Environment,
  explains,
  failures,
  recovers,
} from "../../support/environment/environment.ts";
import { labCommand } from "../../support/environment/labCommand.ts";
import { on } from "../../support/environment/onNode.ts";
import { settingsOn, visit } from "../../support/hosts/application.ts";
import { unchanged } from "../../support/stacks/previews.ts";

const OTHERS = ["bridge", "links", "ports", "isolation", "macvlan", "namespaces"];
const PLACED = {
  ...settingsOn("docs/course/overlay.md"),
  ...Object.fromEntries(OTHERS.map((lab) => [lab, { host: "docker-node2" }])),
  labs: ["counter", ...OTHERS, "overlay"],
};

describe("single-host labs on practice nodes", function () {
  this.timeout(1_200_000);
  let lab: Environment;
  beforeEach(async () => {
    lab = await sharedEnvironment();
  });

  const named = (base: string) => objectName(identityOf(lab.name), base);
  const count = async () => visit((await lab.outputs()).urls.counter);
  /**
   * Applies the settings in two updates, and leaves the counter lab out of the first update.
   * docs/guides/own-hosts.md moves the counter in the same way.
   */
  async function moveTo(settings: { labs: readonly string[] }) {
    for (const labs of [settings.labs.filter((each) => each !== "counter"), settings.labs]) {
      lab.settle({ ...settings, labs });
      await lab.stack.up();
    }
    assert.deepEqual(failures(await lab.verify()), []);
  }

  it("move to the nodes and back (redis only in two updates), and work with verify, explain and capture on the nodes", async () => {
    const here = await lab.objects();
    const before = await count();
    lab.settle(PLACED);
    await assert.rejects(lab.stack.up(), naming("local", "docker-node2"));
    const hits = await run("docker", ["exec", named("redis"), "redis-cli", "get", "hits"]);

    await moveTo(PLACED);
    await on(lab, 2, `docker exec ${named("redis")} redis-cli set hits ${hits}`);
    assert.equal(await count(), before + 1);
    assert.deepEqual(
      (await lab.objects()).filter((name) => !/docker-node|overlay-lan/.test(name)),
      [],
    );
    await unchanged(lab);
    assert.deepEqual(await reportedFaults(lab.name, await lab.outputs()), []);
    assert.deepEqual(await findLeftovers(lab.name, lab.env), []);
    const { stdout } = await labCommand(lab, "capture", "flask-redis", "redis", "--ping");
    assert.match(stdout, /docker-node2 eth0 .* VXLAN/);

    await on(lab, 2, `docker stop ${named("web")}`);
    assert.deepEqual(failures(await lab.verify()), ["6.2-published", "6.2-http"]);
    const { port } = new URL((await lab.outputs()).urls.web ?? "");
    for (const object of ["6.2-http", port])
      await explains(lab, object, `container-stopped ${named("web")}`);
    await on(lab, 2, `docker start ${named("web")}`);
    await recovers(lab, 60_000);

    await moveTo({ labs: SHARED_LABS });
    assert.deepEqual(await lab.objects(), here);
    assert.equal(
      await on(lab, 2, "docker ps --all --format {{.Names}}; docker volume ls --quiet"),
      "test13",
    );
  });
});
