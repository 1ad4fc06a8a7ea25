import assert from "node:assert/strict";
import { Test } from "mocha";
import { eventually } from "../assertions.ts";
import { makeVmProject, type VmProject } from "../vms/project.ts";
import { interruptAt, scriptsEnded, stepsOfUpdate, WAYS, type Way } from "./interrupt.ts";
import type { Story } from "./stories.ts";
import { keepWriting } from "./writers.ts";

const UP = "pulumi up --yes --skip-preview";
const RECOVER = "npx dockernet recover --yes";
const CHOICES = ["kept", "taken back"] as const;

export interface Case {
  readonly step: string;
  readonly way: Way;
  readonly choice: (typeof CHOICES)[number];
}

const titleOf = ({ step, way, choice }: Case): string => `${step}: ${way}, ${choice}`;

/** Each step meets both ways and both choices. Their pairing changes from step to step. */
export const casesOf = (steps: readonly string[]): Case[] =>
  steps.flatMap((step, index) =>
    WAYS.map((way, wayIndex) => ({ step, way, choice: CHOICES[(index + wayIndex) % 2] ?? "kept" })),
  );

/**
 * Declares a suite that interrupts each step of a story. The cases are known only once the story
 * has run, so the variable CASE selects them instead of `--grep`. `part` of `parts` takes a share.
 */
export function sweep(story: Story, part = 1, parts = 1): void {
  describe(`interrupted: ${story.title}`, function () {
    this.timeout(900_000);
    const stage = stageOf(story);
    after(stage.remove);
    it("runs to its end without an interruption", async () => {
      const steps = await stage.learn();
      const share = steps.filter((_, index) => index % parts === part - 1);
      assert.notDeepEqual(share, []);
      const isSelected = (each: Case) => new RegExp(process.env.CASE ?? "").test(titleOf(each));
      const cases = casesOf(steps).filter((each) => share.includes(each.step) && isSelected(each));
      describeCases(this, cases, stage.play);
    });
  });
}

/** Mocha reads the tests of a suite when the suite begins, and its nested suites afterwards. */
function describeCases(
  parent: Mocha.Suite,
  cases: readonly Case[],
  play: (each: Case) => Promise<void>,
): void {
  const suite = (parent.constructor as typeof Mocha.Suite).create(parent, "at");
  suite.file = parent.file;
  for (const each of cases) suite.addTest(new Test(titleOf(each), () => play(each)));
}

/** Provides the hosts of a story. After a failed case, the next case gets new hosts. */
export function stageOf(story: Story) {
  let current: VmProject | undefined;
  const expected = new Map<Case["choice"], unknown>();
  const remove = async (): Promise<void> => {
    await current?.remove();
    current = undefined;
  };
  const deployed = async (): Promise<VmProject> => {
    if (current) return current;
    current = await makeVmProject(story.vms, { isPrepared: true });
    story.begin(current);
    await current.runs(UP);
    return current;
  };
  const hostsOf = (project: VmProject) =>
    Promise.all(story.vms.map(async (vm) => `${vm}\n${await project.on(vm, story.lookAt(vm))}`));
  const beginAgain = async (project: VmProject, takeBack: () => void): Promise<void> => {
    if (story.repeats) return;
    takeBack();
    await project.runs(UP);
  };

  const playOn = async (project: VmProject, { step, way, choice }: Case): Promise<void> => {
    await story.tidy?.(project);
    const store = story.store(project);
    const writer = keepWriting(store);
    const takeBack = story.edit(project);
    try {
      await interruptAt(project, step, way);
      const hasServed = await store.write("at-interruption").then(
        () => true,
        () => false,
      );
      await scriptsEnded(project);
      const mustServe = hasServed && step !== story.stopsStore;
      if (mustServe) await eventually(() => store.write("afterwards"), 30_000, 500);

      if (choice === "taken back") takeBack();
      console.log(`      needed: ${(await finish(project)).join("; ")}`);
      // A worker drops an unused overlay a moment after the last container.
      const isAsDeclared = async () =>
        assert.deepEqual(await hostsOf(project), expected.get(choice));
      await eventually(isAsDeclared, 15_000, 1000);
      if (choice === "kept" || !story.createsStore) await writer.assertNoneLost();
    } finally {
      await writer.stop();
    }
    await project.isUnchanged();
    if (project.hasPendingOperations()) await project.runs(RECOVER);
    if (choice === "kept") await beginAgain(project, takeBack);
  };

  return {
    remove,
    deployed,
    /** Runs the story, notes how the hosts look before and after, and returns the story's steps. */
    async learn(): Promise<string[]> {
      const project = await deployed();
      expected.set("taken back", await hostsOf(project));
      const takeBack = story.edit(project);
      const steps = await stepsOfUpdate(project);
      console.log(`      steps: ${steps.join(", ")}`);
      expected.set("kept", await hostsOf(project));
      await beginAgain(project, takeBack);
      return steps;
    },
    async play(each: Case): Promise<void> {
      await playOn(await deployed(), each).catch(async (error) => {
        console.log(`      failed: ${error.stack}`);
        await remove();
        throw error;
      });
    },
  };
}

/** Does what a user does after an interruption, and returns the commands that were needed. */
async function finish(project: VmProject): Promise<string[]> {
  const needed: string[] = [];
  if (project.isLocked()) {
    await project.runs(RECOVER);
    needed.push("recover");
  }
  const { code, printed } = await project.tries(UP);
  if (code === 0) return [...needed, "up"];

  const [fix = assert.fail(`up has failed without a fix:\n${printed}`)] =
    /(npx dockernet recover|pulumi (up|config set)) --stack .*|pulumi up --refresh/.exec(printed) ??
    [];
  await project.runs(fix.startsWith("pulumi config") ? fix : `${fix} --yes`);
  if (fix.startsWith("pulumi up")) return [...needed, `the printed fix (${fix})`];
  await project.runs(UP);
  return [...needed, `the printed fix (${fix})`, "up"];
}
