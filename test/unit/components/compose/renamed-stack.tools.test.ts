import assert from "node:assert/strict";
import { historyOf } from "../../../../components/compose/plan/history.ts";
import { recordOf } from "../../../../components/compose/plan/record.ts";
import { readProject } from "../../../../components/compose/read/readProject.ts";
import { renamedStackProblems } from "../../../../components/compose/review/renamedStack.ts";
import type { StoredResource } from "../../../../components/internal/state/resource.ts";
import { CREATOR_LABEL } from "../../../../components/internal/util/identity.ts";
import { typeIn } from "../../../../components/internal/util/urn.ts";
import { naming } from "../../../support/assertions.ts";
import { composeCommand, writeProject } from "../../../support/compose/projects.ts";
import { deployed, planOf } from "../../../support/compose/simulated.ts";

/** A project with one service, whose names a program computes from the name of the stack. */
type Program = (stack: string) => {
  readonly projectName?: string;
  readonly hostFolder?: string;
  readonly service?: object;
  readonly volume?: object;
};

/** What the state says about the owner of the last update. */
interface Evidence {
  readonly recorded?: string;
  readonly creator?: string;
}

function projectOf({ projectName, hostFolder, service, volume }: ReturnType<Program>) {
  const services = { db: { image: "a", ...service }, web: { image: "a" } };
  const file = writeProject({ name: "shop", services, volumes: { data: volume ?? null } });
  return {
    project: readProject({ files: [file], projectName }, composeCommand(), "/"),
    hostFolder,
  };
}

function stateOf(program: Program, { recorded, creator }: Evidence): StoredResource[] {
  const { project, hostFolder } = projectOf(program("production"));
  const RECORD = JSON.stringify({ ...recordOf(planOf(project, { hostFolder })), owner: recorded });
  const labels = creator ? [{ label: CREATOR_LABEL, value: creator }] : [];
  return deployed(project, { hostFolder }).state.map((each) => {
    if (each.urn.endsWith("-record")) return { ...each, outputs: { environment: { RECORD } } };
    const isContainer = typeIn(each.urn) === "docker:index/container:Container";
    return isContainer ? { ...each, outputs: { ...each.outputs, labels } } : each;
  });
}

/** Reviews the program of the stack `live` against a state with the names of `production`. */
function review(program: Program, evidence: Evidence, owner = "shop/live") {
  const state = stateOf(program, evidence);
  const { project, hostFolder } = projectOf(program("live"));
  const history = historyOf([state[0]?.urn ?? ""], state);
  const plan = planOf(project, { hostFolder, state });
  return { message: renamedStackProblems(plan, history, { owner, resource: "app" }).join("\n") };
}

const VOLUME = { volumes: ["data:/data"] };
const FOLDER = { volumes: ["./data:/data"] };
const RENAMED = { recorded: "shop/production" };
const namedAfterStack =
  (service: object): Program =>
  (stack) => ({ projectName: `shop-${stack}`, service });

describe("a Compose project in a renamed stack", function () {
  this.timeout(60_000);
  const REFUSED: Record<string, [Program, ...named: string[]]> = {
    "a volume of the project": [
      namedAfterStack(VOLUME),
      "shop-live_data",
      "shop-production_data",
      "appProjectName shop-production",
    ],
    "a volume of a service with scale: 0": [
      namedAfterStack({ ...VOLUME, scale: 0 }),
      "shop-live_data",
      "appProjectName shop-production",
    ],
    "a folder of the project": [namedAfterStack(FOLDER), "appProjectName shop-production"],
    "a volume's own name": [
      (stack) => ({ service: VOLUME, volume: { name: `db-${stack}` } }),
      "db-live",
      "db-production",
    ],
    hostFolder: [
      (stack) => ({ service: FOLDER, hostFolder: `/srv/${stack}` }),
      "/srv/live/data",
      "/srv/production/data",
    ],
    "an absolute path": [
      (stack) => ({ service: { volumes: [`/srv/${stack}:/data`] } }),
      "/srv/live",
      "/srv/production",
    ],
  };
  for (const [what, [program, ...named]] of Object.entries(REFUSED)) {
    it(`is refused if ${what} follows the stack's name`, () => {
      naming("shop/production", "shop/live", ...named)(review(program, RENAMED));
    });
  }

  it("is accepted if the state has the absolute path of a folder that stays", () => {
    const program: Program = (stack) => ({
      projectName: "shop",
      service: FOLDER,
      hostFolder: stack === "production" ? "/var/lib/dockernet/compose/shop/files" : undefined,
    });
    assert.equal(review(program, {}).message, "");
  });

  const ACCEPTED: Record<string, Program> = {
    "no data": namedAfterStack({}),
    "only a read-only folder": namedAfterStack({ volumes: ["./data:/data:ro"] }),
    "a fixed name": () => ({ projectName: "shop", service: VOLUME }),
    "a volume of a fixed name": (stack) => ({
      ...namedAfterStack(VOLUME)(stack),
      volume: { name: "db" },
    }),
    "a fixed hostFolder": (stack) => ({ ...namedAfterStack(FOLDER)(stack), hostFolder: "/srv/a" }),
  };
  for (const [what, program] of Object.entries(ACCEPTED))
    it(`is accepted with ${what}`, () => assert.equal(review(program, RENAMED).message, ""));

  it("is refused in a renamed Pulumi project, without a command that renames only the stack", () => {
    const { message } = review(namedAfterStack(VOLUME), { recorded: "store/live" });
    naming("store/live", "shop/live", "appProjectName shop-production")({ message });
    assert.doesNotMatch(message, /stack rename/);
  });

  it("goes by the containers' creator if the record has no owner", () => {
    const createdBy = (creator: string) => review(namedAfterStack(VOLUME), { creator });
    naming("shop/production", "appProjectName shop-production")(createdBy("shop/production"));
    assert.equal(createdBy("shop/live").message, "");
  });

  it("refuses only a name that contains the stack's if the state names no owner", () => {
    naming("appProjectName shop-production")(review(namedAfterStack(VOLUME), {}));
    assert.equal(review(namedAfterStack(VOLUME), {}, "site/dev").message, "");
  });

  it("accepts a new name once an update has run under the stack's new name", () => {
    const evidence = { recorded: "shop/live", creator: "shop/production" };
    assert.equal(review(namedAfterStack(VOLUME), evidence).message, "");
  });
});
