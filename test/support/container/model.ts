import assert from "node:assert/strict";
import { local } from "@pulumi/command";
import fc from "fast-check";
import type { ContainerArgs } from "../../../components/container/Container.ts";
import { CONTAINER_TYPE } from "../../../components/container/declare/context.ts";
import { IMAGES, makeRig, type Program, type Rig } from "./rig.ts";
import { addOptionsToType, retained } from "./steps.ts";
import { SHARED, VALUES } from "./values.ts";

// A model-based test of `Container`. The test generates random user actions on a Pulumi program
// with one container, runs the actions on a real engine, and checks four things after each action:
// - The container's data still exists.
// - The engine has performed only the operations that the preview listed.
// - The container is still running, unless the preview listed a step that may stop the container.
// - A completed update leaves the same container as a deployment from scratch.

const WAYS = [
  "up",
  "up",
  "up",
  "failed start",
  "Ctrl-C",
  "refresh",
  "refresh with the program",
  "stop",
  "disconnect",
  "target it",
  "target other",
  "protect",
  "rename",
  "retain",
  "exclude",
  "continue on error",
] as const;

const STEP = fc.record({
  way: fc.constantFrom(...WAYS),
  removes: fc.boolean(),
  argument: fc.nat(),
  value: fc.nat(),
  /** For the action "Ctrl-C": how many Pulumi steps finish before the update is interrupted. */
  after: fc.integer({ min: 1, max: 3 }),
  /**
   * True if the simulated user makes a mistake: renames the container's resource without an alias
   * at first, or excludes the container from an update but not the container's helper resources.
   */
  isCareless: fc.boolean(),
});
type Step = typeof STEP extends fc.Arbitrary<infer Drawn> ? Drawn : never;
type Settings = Partial<ContainerArgs> & { readonly internal?: boolean };

function edited(settings: Settings, { removes, argument, value }: Step): Settings {
  const present = Object.keys(settings);
  if (removes && present.length > 3) {
    return Object.fromEntries(
      Object.entries(settings).filter((_, index) => index !== argument % present.length),
    );
  }
  const choices = Object.entries(VALUES);
  const [key = "", values = []] = choices[argument % choices.length] ?? [];
  const next: Settings = { ...settings, [key]: values[value % values.length] };
  return next.readOnly && (next.secrets || next.files) ? settings : next;
}

/** Matches the Pulumi steps that may stop or start the test's container, which is named `it`. */
const OWN_STEP = / it(-restart|-reconnect)?$/;

/** Pairs each Docker event with the Pulumi steps that are allowed to cause the event. */
const CAUSES: readonly (readonly [event: RegExp, step: RegExp])[] = [
  [/^container (create|destroy)$/, /^(create|replace) it$/],
  [/^container update$/, /^update it$/],
  [/^(container (start|kill|stop|restart)|network (dis)?connect)$/, OWN_STEP],
  [/^network (create|destroy)$/, /^(create|replace) net$/],
];

export async function assertOnlyPreviewedChanges(
  rig: Rig,
  steps: readonly string[],
  work: () => Promise<unknown>,
  isComplete = true,
): Promise<void> {
  const now = () => (Date.now() / 1000).toFixed(3);
  const running = () =>
    rig.docker("ps", "--quiet", "--filter", `name=^${rig.name}$`, "--filter", "status=running");
  const runningBefore = await running();
  const since = now();
  await work();
  if (!steps.some((step) => OWN_STEP.test(step)))
    assert.equal(await running(), runningBefore, `the preview has: ${steps}`);
  // Other tests may use the same engine, so read only the events of this rig's objects.
  const format = `{{if eq (index .Actor.Attributes "name") "${rig.name}"}}{{.Type}} {{.Action}}{{end}}`;
  const events = await rig.docker("events", "--since", since, "--until", now(), "--format", format);
  if (steps.includes("replace it") && isComplete) assert.match(events, /container create/);
  for (const event of events.split("\n")) {
    const cause = CAUSES.find(([pattern]) => pattern.test(event))?.[1];
    assert.ok(
      !cause || steps.some((step) => cause.test(step)),
      `${event}, but the preview has: ${steps}`,
    );
  }
}

/**
 * Returns the container's configuration without ids and names, so that two containers can be
 * compared. StopTimeout is ignored, because a changed stop timeout reaches the engine only when the
 * container is recreated.
 */
async function shapeOf({ inspect, name }: Rig): Promise<unknown> {
  const id = await inspect("{{.Id}}");
  const printed = (await inspect("{{json .}}"))
    .replace(/(?<!:)[0-9a-f]{64}/g, "ID")
    .replaceAll(id.slice(0, 12), "ID")
    .replaceAll(name, "NAME");
  const { Config, HostConfig, State, NetworkSettings, Mounts } = JSON.parse(printed);
  const aliases = Object.keys(NetworkSettings.Networks).map((each) => [
    each,
    NetworkSettings.Networks[each].Aliases?.sort(),
  ]);
  // Ignore /more: a volume that a previous image declared stays mounted after the image changes.
  const paths = Mounts.map(({ Destination }: { Destination: string }) => Destination).filter(
    (path: string) => path !== "/more",
  );
  return {
    ...Config,
    ...HostConfig,
    StopTimeout: null,
    Mounts: paths.sort(),
    aliases: Object.fromEntries(aliases),
    status: State.Status,
  };
}

/** Performs one random user action, and returns true if the action ended with a complete update. */
async function take(
  rig: Rig,
  { way, after, isCareless }: Step,
  before: Program,
  program: Program,
): Promise<boolean> {
  const up = async (
    each: Program,
    options = {},
    work: () => Promise<unknown> = () => rig.up(each, options),
  ) =>
    assertOnlyPreviewedChanges(
      rig,
      (await rig.preview(each, options)).steps,
      work,
      way !== "Ctrl-C",
    );
  switch (way) {
    case "failed start": {
      const broken: Program = {
        ...program,
        args: { ...program.args, entrypoint: ["false"], restart: "no", healthcheck: "false" },
      };
      await up(broken, {}, () => assert.rejects(rig.up(broken), /code 1/));
      return false;
    }
    case "Ctrl-C":
      await up(program, {}, () => rig.interrupt(program, after));
      return false;
    case "refresh":
    case "refresh with the program":
      await assertOnlyPreviewedChanges(rig, [], () =>
        rig.refresh(way === "refresh" ? undefined : program),
      );
      return false;
    case "target other":
      await assertOnlyPreviewedChanges(rig, [], () => rig.up(program, { target: ["**::other"] }));
      return false;
    case "target it":
      await up(before);
      // This update targets fewer resources than the manual advises, because Pulumi refuses a
      // targeted update that leaves out a resource that must be deleted.
      await up({ ...program, network: before.network }, { target: ["**::it", "**::it-image"] });
      return false;
    case "protect":
      await up({ ...before, opts: { protect: true } });
      await rig.untouched(() =>
        rig
          .up({ ...program, opts: { protect: true } })
          .catch(({ message }) => assert.match(message, /protect/)),
      );
      await up(before);
      break;
    case "rename": {
      await up(before);
      const renamed = { ...before, resource: "renamed" };
      if (isCareless)
        await assertOnlyPreviewedChanges(rig, [], () => assert.rejects(rig.up(renamed), /aliases/));
      await assertOnlyPreviewedChanges(rig, [], () =>
        rig.up({ ...renamed, opts: { aliases: [{ name: "it" }] } }),
      );
      await up({ ...program, opts: { aliases: [{ name: "renamed" }] } });
      break;
    }
    case "retain": {
      await up({ ...before, opts: { transforms: [retained] } });
      await assertOnlyPreviewedChanges(rig, [], () =>
        rig.up({ network: before.network, instead: () => undefined }),
      );
      const imported = addOptionsToType(CONTAINER_TYPE, { import: await rig.inspect("{{.Id}}") });
      await assertOnlyPreviewedChanges(rig, [], () =>
        rig.up({ ...before, opts: { transformations: [imported] } }),
      );
      await up(before);
      break;
    }
    case "exclude": {
      await up(before);
      const exclude = isCareless ? ["**/container:Container::it"] : ["**::it", "**::it-*"];
      await assertOnlyPreviewedChanges(rig, [], () =>
        rig.up({ ...program, network: before.network }, { exclude }),
      );
      return false;
    }
    case "continue on error": {
      await up(before);
      const dependency = () => new local.Command("failing", { create: "echo no luck >&2; false" });
      const failing = { ...program, network: before.network, dependency };
      await assertOnlyPreviewedChanges(rig, [], () =>
        assert.rejects(rig.up(failing, { continueOnError: true }), /no luck/),
      );
      return false;
    }
    case "stop":
    case "disconnect":
      await up(before);
      await rig.docker(
        ...(way === "stop" ? ["stop"] : ["network", "disconnect", rig.name]),
        rig.name,
      );
      await rig.refresh();
      break;
  }
  await up(program);
  return true;
}

export function describeModel(seeds: readonly number[], length: number): void {
  describe("a container under a random sequence of user actions", function () {
    this.timeout(90_000 * length);
    let rig: Rig;
    let reference: Rig;
    beforeEach(async () => {
      rig = await makeRig("local");
      reference = await makeRig("local");
      for (const name of [reference.name, SHARED])
        await reference.docker("network", "create", name);
    });
    afterEach(async () => {
      await rig.remove();
      await reference.remove();
      await reference.docker("network", "rm", reference.name, SHARED);
      await reference.docker("volume", "rm", "--force", SHARED);
    });

    for (const seed of seeds) {
      it(`keeps its data and changes only as previewed, for ${length} actions from seed ${seed}`, async () => {
        const programOf = ({ internal, ...args }: Settings): Program => ({
          args,
          network: { internal },
        });
        let settings: Settings = {};
        await rig.begin(programOf(settings));
        const volume = await rig.inspect("{{range .Mounts}}{{.Name}}{{end}}");
        for (const [index, drawn] of fc
          .sample(STEP, { seed, numRuns: length, unbiased: true })
          .entries()) {
          const step = index === length - 1 ? { ...drawn, way: "up" as const } : drawn;
          const before = programOf(settings);
          settings = edited(settings, step);
          const program = programOf(settings);
          console.log(`      ${index + 1}. ${step.way}: ${JSON.stringify(settings)}`);
          if (await take(rig, step, before, program)) {
            await rig.hasData();
            await rig.unchanged(program);
            await reference.up({ args: { ...program.args, network: reference.name } });
            assert.deepEqual(await shapeOf(rig), await shapeOf(reference));
            assert.equal(
              await rig.docker("network", "inspect", "--format", "{{.Internal}}", rig.name),
              `${settings.internal ?? false}`,
            );
            await reference.stack.destroy();
          } else {
            const reader = [
              "run",
              "--rm",
              "--network",
              "none",
              "--volume",
              `${volume}:/data`,
              IMAGES[0],
            ];
            assert.equal(await rig.docker(...reader, "cat", "/data/file"), rig.name);
          }
        }
      });
    }
  });
}
