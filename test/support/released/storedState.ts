import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import { PROJECT } from "../../../toolchain/environment.ts";
import { writeProject } from "../compose/projects.ts";
import { scratchFolder } from "../workshop.ts";
import { RELEASES, type Release } from "./releases.ts";
import { isForNewImage } from "./replacement.ts";
import { readStored, STORED_COMPOSE_FILE } from "./stored.ts";

/**
 * For each kind of resource that holds data: a pattern for its URN, and how many such resources
 * each stored environment has.
 */
const HOLDERS = {
  volumes: [/\$docker:index\/volume:Volume::/, 3],
  nodes: [/:PracticeNode\$docker:index\/container:Container::/, 2],
  members: [/:EtcdMember\$command:remote:Command::etcd-(docker-node\d)@\1$/, 2],
  images: [/:ImageCopy\$.*command:remote:Command::(?!app-)/, 2],
} as const;

interface Step {
  readonly op: string;
  readonly urn: string;
  readonly replaceReasons?: readonly string[];
  readonly oldState?: { readonly inputs?: { readonly name?: string } };
}

/** To stay short, the gate has the first state, the first with a Compose project, and the newest. */
export const isInGate = ({ commit }: Release): boolean =>
  ["81c5658", "dbe16987", RELEASES.at(-1)?.commit].includes(commit);

export function describeStoredState({ commit, keeps }: Release): void {
  describe(`a preview of the current code against the state from release ${commit}`, function () {
    this.timeout(180_000);
    const { environment, passphrase, settings, state, application } = readStored(commit);
    let steps: readonly Step[];
    let diagnostics: readonly { readonly message: string }[];

    before(async () => {
      const backend = scratchFolder();
      const env = { PULUMI_BACKEND_URL: `file://${backend}`, PULUMI_CONFIG_PASSPHRASE: passphrase };
      const pulumi = (args: string[], input = "") =>
        run("pulumi", [...args, "--stack", environment, "--non-interactive"], {
          cwd: PROJECT,
          env,
          input,
        });
      // Create the stack in a scratch folder, because `stack init` would write a settings file into
      // the checkout.
      writeFileSync(join(backend, "Pulumi.yaml"), "name: dockernet\nruntime: nodejs\n");
      await pulumi(["stack", "init", "--cwd", backend]);
      await pulumi(["stack", "import", "--cwd", backend], state);
      const file = join(backend, "settings.yaml");
      writeFileSync(file, settings.replace(STORED_COMPOSE_FILE, writeProject({}, application)));
      ({ steps, diagnostics = [] } = JSON.parse(
        await pulumi(["preview", "--json", "--show-sames", "--config-file", file]),
      ));
    });

    it("does not ask the user to recreate a container with --replace", () => {
      assert.deepEqual(
        diagnostics.filter(({ message }) => message.includes("--replace")),
        [],
      );
    });

    it(`replaces the containers that match ${keeps} only if their image changed`, () => {
      const containers = steps.filter(({ urn }) =>
        urn.includes("docker:index/container:Container::"),
      );
      const kept = containers.filter(({ oldState }) =>
        new RegExp(keeps).test(oldState?.inputs?.name ?? ""),
      );
      assert.ok(kept.length >= 2);
      const removed = kept.filter(({ op }) => op === "replace" || op === "delete");
      const unexplained = removed.filter(({ replaceReasons }) => !isForNewImage(replaceReasons));
      assert.deepEqual(
        unexplained.map(({ op, urn, replaceReasons }) => `${op} ${urn} ${replaceReasons}`),
        [],
      );
    });

    if (application) {
      it("replaces and deletes nothing of the Compose project, from a clone in another folder", () => {
        const own = steps.filter(({ urn }) => urn.includes(":ComposeProject$"));
        const containers = own.filter(({ urn }) => urn.includes("container:Container::"));
        assert.deepEqual(
          containers.map(({ op }) => op),
          ["same", "same", "same", "same"],
        );
        assert.deepEqual(
          own.filter(({ op }) => /replace|delete/.test(op)).map(({ urn }) => urn),
          [],
        );
      });
    }

    for (const [what, [pattern, count]] of Object.entries(HOLDERS)) {
      it(`neither replaces nor deletes the ${what}`, () => {
        const own = steps.filter(({ urn }) => pattern.test(urn));
        const harmful = own.filter(({ op }) => op !== "same" && op !== "update");
        assert.deepEqual(
          harmful.map(({ op, urn, replaceReasons = [] }) => `${op} ${urn} ${replaceReasons}`),
          [],
        );
        assert.equal(own.length, count);
      });
    }
  });
}
