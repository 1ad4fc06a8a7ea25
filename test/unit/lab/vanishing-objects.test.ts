import assert from "node:assert/strict";
import { localHostSession } from "../../../lab/hosts/sessions.ts";
import { swarmNodes, swarmTasks } from "../../../lab/hosts/swarm.ts";
import { removeLeftovers } from "../../../lab/operate/orphans/remove.ts";
import type { Leftover } from "../../../lab/operate/orphans/survey.ts";
import { type EngineObjects, removalSteps } from "../../../lab/recovery/engines.ts";
import { DUPLICATE_LABEL, freeNameForDuplicate } from "../../../lab/verify/checks/duplicates.ts";
import { fakeProgramsOnPath } from "../fakes.ts";

const NO_LEADER = "Error response from daemon: The swarm does not have a leader";

describe("an object that goes after the lab command has listed it", () => {
  const { program } = fakeProgramsOnPath();
  /** `answers` are branches of `case "$*"`. Any other command fails with `error`. */
  const docker = (error: string, answers = "") =>
    program("docker", `case "$*" in ${answers} *) echo '${error}' >&2; exit 1 ;; esac`);

  it("is left out of a swarm's nodes", async () => {
    const node = JSON.stringify({
      ID: "kept",
      Spec: { Role: "manager", Availability: "active" },
      Description: { Hostname: "h1" },
      Status: { State: "ready" },
    });
    const answers = (error: string) => `"node ls"*) echo gone; echo kept ;;
      "node inspect"*) echo '[${node}]'; echo '${error}' >&2; exit 1 ;;`;
    docker("", answers("Error response from daemon: node gone not found"));
    const nodes = await swarmNodes(localHostSession());
    assert.deepEqual(
      nodes.map(({ id }) => id),
      ["kept"],
    );
    docker("", answers(NO_LEADER));
    await assert.rejects(swarmNodes(localHostSession()));
  });

  it("is a missing service when its tasks are listed", async () => {
    const answers = `"service inspect"*) echo '[{"Spec":{"Mode":{}}}]' ;;`;
    docker("no such service: web", answers);
    assert.equal(await swarmTasks(localHostSession(), "web"), undefined);
    docker(NO_LEADER, answers);
    await assert.rejects(swarmTasks(localHostSession(), "web"));
  });

  it("counts as removed in a recovery", async () => {
    const objects = {
      containers: [{ Id: "gone", Name: "/web", State: { Status: "running" } }],
      networks: [{ Id: "gone", Name: "front" }],
    } as unknown as EngineObjects;
    const [container, network] = removalSteps({ name: "h1", run: localHostSession().run }, objects);
    assert.ok(container?.repair && network?.repair);
    for (const answers of ["", "stop*) ;;"]) {
      docker("No such container: gone", answers);
      await container.repair();
    }
    docker("network gone not found");
    await network.repair();
    docker(NO_LEADER);
    await assert.rejects(container.repair());
    await assert.rejects(network.repair());
  });

  it("has the outcome gone in a sweep, and failed after any other error", async () => {
    for (const kind of ["container", "network", "volume"]) {
      const leftover = { kind, id: "gone", on: localHostSession() } as Leftover;
      const outcomeAfter = async (error: string) => {
        docker(error);
        return (await removeLeftovers([leftover]))[0]?.outcome;
      };
      assert.equal(await outcomeAfter(`Error: No such ${kind}: gone`), "gone");
      assert.equal(await outcomeAfter(NO_LEADER), "failed");
    }
  });

  it("no longer holds the name of a check's duplicate", async () => {
    const listed = new Map([["web", { id: "gone", labels: { [DUPLICATE_LABEL]: "" } }]]);
    const session = { ...localHostSession(), containers: async () => listed as never };
    docker("No such container: gone");
    await freeNameForDuplicate(session, "h1", "web");
    docker(NO_LEADER);
    await assert.rejects(freeNameForDuplicate(session, "h1", "web"));
  });
});
