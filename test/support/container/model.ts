import assert from "node:assert/strict";
import { local } from "@pulumi/command";
import fc from "fast-check";
import type { ContainerArgs } from "../../../components/Container.ts";
import { CONTAINER_TYPE } from "../../../components/container/context.ts";
import { IMAGES, makeRig, type Program, type Rig } from "./rig.ts";
import { adding, retained } from "./steps.ts";
import { SHARED, VALUES } from "./values.ts";

// Draws what users do to a program with one container, does it on a real engine, and checks four
// things after each step: the data is there, the engine has seen only what the preview listed, the
// container still runs unless its own step was listed, and a finished update leaves what a first
// update would.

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
  /** Number of steps before Ctrl-C. */
  after: fc.integer({ min: 1, max: 3 }),
  /**
   * True if the user forgets the alias at first, or excludes only the container and not its steps.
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

/** The steps that may stop or start the container. */
const OWN_STEP = / it(-restart|-reconnect)?$/;

/** For each event of the engine, the steps that may cause it. */
const CAUSES: readonly (readonly [event: RegExp, step: RegExp])[] = [
  [/^container (create|destroy)$/, /^(create|replace) it$/],
  [/^container update$/, /^update it$/],
  [/^(container (start|kill|stop|restart)|network (dis)?connect)$/, OWN_STEP],
  [/^network (create|destroy)$/, /^(create|replace) net$/],
];

export async function onlyAsListed(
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
  // The engine may have other users.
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
 * What does not depend on a container's identity. `docker stop` gets a new time limit only with a
 * new container.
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
  // A volume of an earlier image stays mounted.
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

/** Takes one step. Returns whether it has ended with a complete update. */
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
  ) => onlyAsListed(rig, (await rig.preview(each, options)).steps, work, way !== "Ctrl-C");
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
      await onlyAsListed(rig, [], () => rig.refresh(way === "refresh" ? undefined : program));
      return false;
    case "target other":
      await onlyAsListed(rig, [], () => rig.up(program, { target: ["**::other"] }));
      return false;
    case "target it":
      await up(before);
      // Fewer steps than the manual advises, but Pulumi refuses to leave out one that is deleted.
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
      if (isCareless) await onlyAsListed(rig, [], () => assert.rejects(rig.up(renamed), /aliases/));
      await onlyAsListed(rig, [], () =>
        rig.up({ ...renamed, opts: { aliases: [{ name: "it" }] } }),
      );
      await up({ ...program, opts: { aliases: [{ name: "renamed" }] } });
      break;
    }
    case "retain": {
      await up({ ...before, opts: { transforms: [retained] } });
      await onlyAsListed(rig, [], () =>
        rig.up({ network: before.network, instead: () => undefined }),
      );
      const imported = adding(CONTAINER_TYPE, { import: await rig.inspect("{{.Id}}") });
      await onlyAsListed(rig, [], () =>
        rig.up({ ...before, opts: { transformations: [imported] } }),
      );
      await up(before);
      break;
    }
    case "exclude": {
      await up(before);
      const exclude = isCareless ? ["**/container:Container::it"] : ["**::it", "**::it-*"];
      await onlyAsListed(rig, [], () =>
        rig.up({ ...program, network: before.network }, { exclude }),
      );
      return false;
    }
    case "continue on error": {
      await up(before);
      const dependency = () => new local.Command("failing", { create: "echo no luck >&2; false" });
      const failing = { ...program, network: before.network, dependency };
      await onlyAsListed(rig, [], () =>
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
  describe("a container under a drawn sequence of changes", function () {
    this.timeout(90_000 * length);
    let [rig, reference] = [] as unknown as [Rig, Rig];
    beforeEach(async () => {
      [rig, reference] = [await makeRig("local"), await makeRig("local")];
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
      it(`keeps its data, and does what the preview says, for ${length} steps of seed ${seed}`, async () => {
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
