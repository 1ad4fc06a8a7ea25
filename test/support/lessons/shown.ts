import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import {
  defaultPort,
  defaultSubnet,
  type Identity,
  objectName,
} from "../../../components/internal/util/identity.ts";
import { quote } from "../../../components/internal/util/quote.ts";
import { rerunLesson } from "../../../docgen/lessons.ts";
import { withTerminal } from "../../../docgen/terminal.ts";
import { localHostSession } from "../../../lab/hosts/sessions.ts";
import { LAB_NAMES } from "../../../stacks/labs/index.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import type { Environment } from "../environment/environment.ts";
import { scratchFolder } from "../workshop.ts";
import type { LESSONS } from "./course.ts";
import { copyOfExamples, destroyExamples } from "./examples.ts";
import { watchHandMade } from "./handMade.ts";
import {
  difference,
  type LessonEnvironment,
  type LessonTranslation,
  prefixOf,
  translateCommand,
  translateOutput,
} from "./translate.ts";

/** The prefix of the docker0 addresses that the lesson pages show. */
const DOCKER0 = "172.17.0.";
/**
 * The address prefix of the nodes in the environment `practice`. Other environments derive the
 * prefix from the environment's name.
 */
const PRACTICE_LAN = "192.168.174.";

type Page = (typeof LESSONS)[number] | "README";

/** The environment name that each lesson uses, for the lessons that do not use `practice`. */
const STACKS: Partial<Record<Page, string>> = {
  namespaces: "basics",
  app: "mine",
  macvlan: "mine",
  quorum: "mine",
  swarm: "swarm",
};

/**
 * Runs each command of a lesson in the test environment, and asserts that the output matches the
 * lesson's page. `later` lists the objects that do not exist yet because the lesson creates them,
 * by name without the environment's prefix.
 */
export async function assertLessonOutput(
  lesson: Page,
  lab: Environment,
  later: readonly string[] = [],
): Promise<void> {
  const page = readFileSync(join(PROJECT, "docs/course", `${lesson}.md`), "utf8");
  const gateway = (await localHostSession().networks()).get("bridge")?.gateway;
  assert.ok(gateway, "docker0 has an address");
  const identity = { project: "dockernet", stack: lab.name };
  const journey: LessonTranslation = {
    from: placeOf({ project: "dockernet", stack: STACKS[lesson] ?? "practice" }),
    to: { ...placeOf(identity), docker0: gateway.replace(/\d+$/, "") },
  };
  const present = (await lab.objects()).map((name) => name.slice(objectName(identity, "").length));
  const bases = [...present, ...later];
  const copy = copyOfExamples();
  const examples = `-C ${quote(copy)}`;
  // Redirect the lesson's .dockernet/ping.* files to a temporary folder, so that the test does not
  // overwrite a learner's files in the checkout.
  const saved = join(scratchFolder(), "ping.");
  const translated = (line: string) =>
    translateCommand(line, journey, bases)
      .replace("-C examples", examples)
      .replaceAll(".dockernet/ping.", quote(saved));
  const removeHandMade = await watchHandMade();
  const now = await withTerminal(lab.stack.workspace.envVars, (terminal) =>
    rerunLesson(page, async (code) =>
      translateOutput(await terminal(code.replace(/.+/g, translated)), journey),
    ),
  ).catch(async (error: Error) => {
    // The lesson failed before reaching its own cleanup commands, so clean up here.
    const removals = await Promise.allSettled([removeHandMade(), destroyExamples(copy, lab.env)]);
    throw Object.assign(error, {
      cause: removals.find((each) => each.status === "rejected")?.reason,
    });
  });
  const found = difference(page, now);
  if (found !== undefined)
    assert.fail(`npm run transcripts -- docs/course/${lesson}.md updates the page:\n${found}`);
}

const placeOf = (identity: Identity): LessonEnvironment => ({
  identity,
  published:
    identity.stack === "practice"
      ? [80, 5000]
      : [defaultPort(identity, 0), defaultPort(identity, 1)],
  docker0: DOCKER0,
  lan:
    identity.stack === "practice"
      ? PRACTICE_LAN
      : prefixOf(defaultSubnet(identity, LAB_NAMES.indexOf("overlay"))),
});
