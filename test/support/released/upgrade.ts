import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { defaultPort, defaultSubnet } from "../../../components/internal/util/identity.ts";
import { run } from "../../../components/internal/util/run.ts";
import { nameIn } from "../../../components/internal/util/urn.ts";
import { assertSameData } from "../etcd/sameData.ts";
import { PROCESS_IDS } from "../hosts/processes.ts";
import { conclusivePreview } from "../stacks/previews.ts";
import { type Checkout, checkOut } from "./checkout.ts";
import { jsonKeys, withoutRemovedKeys } from "./jsonKeys.ts";
import { upgradeProgram, writeProgram } from "./program.ts";
import { LABS, NEWEST, type Release } from "./releases.ts";
import { isForNewImage } from "./replacement.ts";

interface Step {
  readonly op: string;
  readonly urn: string;
  readonly replaceReasons?: readonly string[];
}

/** The fields of `docker inspect` that show whether a container was replaced. */
interface KeptContainer {
  readonly Name: string;
  readonly Id: string;
  readonly Image: string;
}

const SETTINGS = { labs: LABS };
/**
 * A number that no lab has. The user's program takes this number's port and subnet of the
 * environment, because a port derived from another name can collide with a port of the environment.
 */
const UNUSED_LAB = 15;

/**
 * Defines the tests of a live upgrade. The tests deploy environments and a user's program with a
 * release, and then continue to manage both with this checkout.
 */
export function describeUpgrade({
  commit,
  keeps,
  backs,
  swarms,
  hasEtcdOnVolume,
  builds,
}: Release): void {
  describe(`an environment that was deployed at ${commit} and is upgraded to this checkout`, function () {
    this.timeout(20 * 60_000);
    const name = `old-${randomBytes(3).toString("hex")}`;
    const isNewest = commit === NEWEST.commit;
    const node = (number: number) => `dockernet-${name}-docker-node${number}`;
    const labelled = (kind: string) =>
      `docker ${kind} --quiet --filter label=dockernet.stack=${name}`;
    const keptContainers = async (): Promise<KeptContainer[]> =>
      JSON.parse(await clone.shell(`docker inspect $(${labelled("ps")} --filter 'name=${keeps}')`));
    const hits = `curl -fsS "$(npx pulumi stack output urls --json -s ${name} | sed -n 's/.*"counter": "\\(.*\\)".*/\\1/p')" |
      sed -n 's/.* seen \\([0-9]*\\) times.*/\\1/p'`;
    const etcdctl = `docker exec ${node(2)} env ETCDCTL_API=2 etcdctl`;
    const volume = (command: string) =>
      `docker exec ${node(1)} sh -euc 'cd "$(docker volume inspect --format "{{.Mountpoint}}" kept)"; ${command}'`;
    const identity = { project: "dockernet", stack: name };
    const port = defaultPort(identity, UNUSED_LAB);
    const program = (command: string) =>
      `npx pulumi ${command} -C ../program -s ${name} --non-interactive`;
    const welcome = `curl -fsS http://127.0.0.1:${port}/`;
    const swarm = `${name}-swarm`;
    const onManager = (script: string) =>
      `docker exec dockernet-${swarm}-docker-node1 sh -euc '${script}'`;
    /**
     * A command that prints the ids that an upgrade must not change: the ids of the swarm, the
     * nodes, the overlay network and a secret that the user created.
     */
    const held =
      onManager(`docker info --format {{.Swarm.Cluster.ID}}; docker node ls --quiet | sort
      docker network inspect --format {{.Id}} demo; docker secret ls --quiet --filter name=mine`);
    const visit = onManager("curl -fsS http://127.0.0.1:5000/");
    /** Returns the ids of an environment's containers and processes, also inside its nodes. */
    const processIds = (environment: string) =>
      clone.shell(`docker ps --quiet --filter label=dockernet.stack=${environment} |
          xargs docker inspect --format '{{.Name}} {{.Id}} {{.State.Pid}}' | sort
        for number in 1 2; do
          docker exec dockernet-${environment}-docker-node$number sh -euc '${PROCESS_IDS}'
        done`);
    let clone: Checkout;
    let swarmHeld: string;
    let keys: readonly string[];
    let earlier: { readonly hits: number; readonly containers: readonly KeptContainer[] };

    before(async () => {
      clone = await checkOut(commit);
      clone.settle(name, SETTINGS);
      await clone.shell(`npm start -- ${name}`);
      await clone.shell(`${etcdctl} set /kept 1
        docker exec ${node(1)} docker volume create kept
        ${volume("echo 2 >file")}`);
      if (backs) await clone.shell(`npx lab backup ${name} old.tar`);
      await clone.shell(
        `docker tag "$(docker inspect --format '{{.Image}}' dockernet-${name}-web)" ${name}:1; ${builds}`,
      );
      const block = defaultSubnet(identity, UNUSED_LAB).replace(/\.0\/24$/, "");
      writeProgram(clone, { name, block, port, image: `${name}:1` });
      await clone.shell(
        `${program("stack init")}; ${program("up --yes --skip-preview")}; ${welcome}`,
      );
      if (isNewest) keys = withoutRemovedKeys(await jsonKeys(clone, name));
      earlier = { hits: Number(await clone.shell(hits)), containers: await keptContainers() };
      if (swarms) {
        clone.settle(swarm, { labs: ["swarm"] });
        await clone.shell(
          `npm start -- ${swarm}; ${onManager("echo 3 | docker secret create mine -")}`,
        );
        await clone.shell(
          onManager("docker exec $(docker ps --quiet --filter name=redis) redis-cli set hits 7000"),
        );
        swarmHeld = await clone.shell(held);
      }
      await clone.pull();
    });
    after(async () => {
      await clone?.shell(`${program("destroy --yes --skip-preview")}`).catch(() => undefined);
      for (const each of swarms ? [name, swarm] : [name]) {
        await clone?.shell(`npx pulumi destroy --yes --refresh -s ${each}`).catch(() => undefined);
      }
      await clone?.shell(`docker image rm ${name}:1`).catch(() => undefined);
      clone?.remove();
    });

    const keepsAll = async () => {
      assert.ok(Number(await clone.shell(hits)) > earlier.hits);
      assert.equal(await clone.shell(`${etcdctl} get /kept`), "1");
      assert.equal(await clone.shell(volume("cat file")), "2");
    };

    it("passes lab verify before its first update, or lab verify tells the user to run npm start", async () => {
      // An old release lacks npm packages that `lab` needs now, so follow the advice to add them.
      await clone.shell(
        `if npx lab verify ${name} 2>&1 | grep 'npm run setup'; then npm run setup; fi`,
      );
      const verify = clone.shell(`npx lab verify ${name}`);
      if (backs) assert.match(await verify, /^[1-9]\d* passed, 0 failed$/m);
      else await assert.rejects(verify, new RegExp(`error: .* npm start -- ${name} `));
    });

    /**
     * Runs a preview and then `npm start`, and asserts that the update replaces exactly the
     * resources that the preview announced. From the newest release, no process may restart.
     */
    const startsAsPreviewed = async (environment: string) => {
      await clone.shell("npm run setup");
      const { steps }: { steps: Step[] } = JSON.parse(
        await clone.shell(`npx pulumi preview --refresh --json -s ${environment}`),
      );
      const announced = steps.filter(({ op }) => op === "replace");
      // Only older releases have images that an upgrade replaces.
      const processes = isNewest && (await processIds(environment));
      // An older release's steps may be replaced, which npm start takes for a loss of data.
      const printed = await clone.shell(`npm start -- ${environment} ${isNewest ? "" : "--yes"}`);
      if (isNewest) assert.equal(await processIds(environment), processes);
      assert.match(printed, /^[1-9]\d* passed, 0 failed$/m);
      const made = [...printed.matchAll(/^ \+- \S+:(\w+ \S+) replaced/gm)].map(([, each]) => each);
      const label = ({ urn }: Step) => `${/(\w+)::[^:]+$/.exec(urn)?.[1]} ${nameIn(urn)}`;
      // A preview cannot know whether rebuilding an image changes the image's id, so a replacement
      // for a new image may not happen. The same holds for the container's `-ready` resource, which
      // is replaced together with the container.
      const forNewImage = announced.filter(({ replaceReasons }) => isForNewImage(replaceReasons));
      const uncertain = forNewImage.flatMap((step) => [
        label(step),
        `Command ${nameIn(step.urn)}-ready`,
      ]);
      const certain = announced.filter((step) => !uncertain.includes(label(step)));
      assert.deepEqual(
        {
          unannounced: made.filter((each) => !announced.some((step) => label(step) === each)),
          unmade: certain.map(label).filter((each) => !made.includes(each)),
        },
        { unannounced: [], unmade: [] },
      );
      const rebuilt = announced.some(({ urn }) => urn.includes("RemoteImage::"));
      assert.ok(rebuilt || certain.length === announced.length, announced.map(label).join());
    };

    if (swarms) {
      it("keeps the swarm's nodes, network, secret and hit count, and then previews no change", async () => {
        await startsAsPreviewed(swarm);
        assert.equal(await clone.shell(held), swarmHeld);
        assert.match(await clone.shell(visit), /seen 7001 times/);
        await conclusivePreview(() =>
          clone.shell(`npx pulumi preview --expect-no-changes -s ${swarm}`),
        );
        await clone.shell(`npx pulumi destroy --yes -s ${swarm}`);
        assert.equal(await clone.shell(`docker volume ls --quiet --filter name=${swarm}`), "");
      });
    }

    it("passes all checks, and keeps its data, its practice nodes and the containers whose image is unchanged", async () => {
      await startsAsPreviewed(name);
      const containers = await keptContainers();
      assert.equal(containers.length, earlier.containers.length);
      for (const old of earlier.containers) {
        const now =
          containers.find(({ Name }) => Name === old.Name) ??
          assert.fail(`${old.Name} does not run`);
        const mustStay = old.Name.includes("docker-node") || now.Image === old.Image;
        if (mustStay) assert.equal(now.Id, old.Id, old.Name);
      }
      await keepsAll();
    });

    if (isNewest) {
      it("still has every key that the release printed in the JSON output of lab", async () => {
        const now = await jsonKeys(clone, name);
        assert.deepEqual(
          keys.filter((key) => !now.includes(key)),
          [],
        );
      });
    }

    if (!hasEtcdOnVolume) {
      it("keeps its data when the practice nodes are stopped or removed, and npm start runs again", async () => {
        for (const verb of ["stop", "rm --force"]) {
          await clone.shell(
            `${etcdctl} set /later '${verb}'; docker ${verb} ${node(1)} ${node(2)}; npm start -- ${name}`,
          );
          assert.equal(await clone.shell(`${etcdctl} get /later`), verb);
          await keepsAll();
        }
      });
    }

    it("previews no change after the upgrade, and lab recover replaces no container", async () => {
      const now = await clone.shell(`${labelled("ps")} | sort`);
      await conclusivePreview(async () => {
        const printed = await clone.shell(`npx pulumi preview --refresh --json -s ${name}`);
        assert.deepEqual(Object.keys(JSON.parse(printed).changeSummary), ["same"]);
        return printed;
      });
      await clone.shell(`npx lab recover ${name} --yes`);
      assert.equal(await clone.shell(`${labelled("ps")} | sort`), now);
      await keepsAll();
    });

    it("takes a new backup, and restores the release's backup if the release could write one", async () => {
      await clone.shell(`npx lab backup ${name} new.tar; ${etcdctl} rm /kept`);
      await clone.shell(`npx lab restore ${name} ${backs ? "old" : "new"}.tar --yes --overwrite`);
      await keepsAll();
    });

    it("updates and destroys the stack of the example program from the release's README", async () => {
      // Only the newest release's program must run unchanged.
      if (!isNewest) upgradeProgram(clone);
      await clone.shell(builds);
      await clone.shell(program("up --yes --skip-preview"));
      assert.match(await clone.shell(welcome), /Welcome to nginx!/);
      await conclusivePreview(() => clone.shell(program("preview --expect-no-changes")));
      await clone.shell(program("destroy --yes --skip-preview"));
    });

    // The test above restores every release's backup. Restoring into a larger etcd cluster does not
    // depend on which release wrote the backup, so test only the newest release.
    if (isNewest) {
      it("restores the release's backup into a new environment with more etcd members", async () => {
        await clone.shell(`npx pulumi destroy --yes -s ${name}`);
        clone.settle(name, { ...SETTINGS, overlay: { nodes: 3 } });
        await clone.shell(`npm start -- ${name}; npx lab restore ${name} old.tar --yes`);
        assert.equal(await clone.shell(`${etcdctl} get /kept`), "1");
        await assertSameData([1, 2, 3], (number, script) =>
          run("docker", ["exec", node(number), "sh", "-euc", script]),
        );
      });
    }

    it("leaves no container, network or volume behind when it is destroyed", async () => {
      await clone.shell(`npx pulumi destroy --yes -s ${name}`);
      const left = ["ps --all", "network ls", "volume ls"].map(labelled).join("; ");
      assert.equal(await clone.shell(left), "");
    });
  });
}
