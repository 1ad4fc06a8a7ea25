import assert from "node:assert/strict";
import type { SshHost } from "../../../components/host/HostScript.ts";
import { HostImage, type HostImageArgs } from "../../../components/image/HostImage.ts";
import { naming } from "../assertions.ts";
import type { HostRegistry } from "../online/hostRegistry.ts";
import { inlineStack } from "../stacks/inlineStack.ts";
import { unchanged } from "../stacks/previews.ts";
import type { TestStack } from "../stacks/stack.ts";
import { scratchFolder } from "../workshop.ts";

/** A command that lists every image of an engine, with all tags and digests. */
export const ALL_IMAGES =
  "docker images --all --digests --format '{{.Repository}} {{.Tag}} {{.Digest}} {{.ID}}' | sort";

interface Fixture {
  readonly host: SshHost;
  /** Runs a script on the test host, as root. */
  readonly on: (script: string) => Promise<string>;
  readonly registry: HostRegistry;
}

type Sources = Readonly<Record<string, Pick<HostImageArgs, "pulled" | "files">>>;

const TWO_STAGES = `ARG BASE
FROM $BASE AS first
COPY word /
RUN test -s /word
FROM $BASE
COPY --from=first /word /said
`;

/** Defines the tests of `HostImage`. The host's engine must have no images at the start. */
export function itSharesImages(fixture: () => Fixture): void {
  let stack: TestStack;
  let pulled: string;
  const on = (script: string) => fixture().on(script);
  const having = (sources: Sources) => ({
    program: async () => {
      const common = { host: fixture().host, advice: "the-advice" };
      const made = Object.entries(sources).map(([repository, source]) => {
        return [
          repository,
          new HostImage(repository, { ...common, repository, ...source }).imageId,
        ];
      });
      return Object.fromEntries(made);
    },
  });
  const saying = (word: string) => ({ pulled, files: { Dockerfile: TWO_STAGES, word } });
  const runIn = async (image: string, command: string) =>
    on(`docker run --rm --network none ${(await stack.outputs())[image]?.value} ${command}`);

  before(async () => {
    stack = await inlineStack("images", "One_.stack", scratchFolder());
    pulled = await fixture().registry.pinned("tiny");
  });

  it("builds images, rebuilds them after a change or a prune, and removes them in a destroy", async () => {
    await stack.up(having({ plain: { pulled }, built: saying("one"), sibling: saying("other") }));
    const word = "it's $two \\n ü";
    const changed = having({ plain: { pulled }, built: saying(word), sibling: saying("other") });
    const count = await on(`${ALL_IMAGES} | wc -l`);
    await stack.up(changed);
    assert.equal(await on(`${ALL_IMAGES} | wc -l`), count);

    await on("docker image prune --all --force");
    await stack.up(changed);
    assert.deepEqual(
      [await runIn("built", "cat /said"), await runIn("plain", "echo runs")],
      [word, "runs"],
    );
    await unchanged({ stack }, changed);
    await stack.destroy();
    assert.equal(await on(ALL_IMAGES), "");
  });

  it("reports why a pull or a build failed, and leaves no image behind", async () => {
    const absent = `${fixture().registry.hostImages.tiny}_absent`;
    await assert.rejects(
      stack.up(having({ plain: { pulled: absent } })),
      naming(absent, "the-advice"),
    );
    await assert.rejects(
      stack.up(having({ built: saying("") })),
      naming("test -s /word", "the-advice"),
    );
    assert.equal(await on(ALL_IMAGES), "");
  });

  it("keeps an image that the host's owner has pulled, by tag or by digest", async () => {
    const tagged = fixture().registry.hostImages.tiny ?? "";
    for (const [theirs, ours = ""] of [
      [tagged, pulled],
      [pulled, tagged],
    ]) {
      const id = await on(
        `docker pull --quiet ${theirs} >/dev/null; docker inspect --format {{.Id}} ${theirs}`,
      );
      await stack.up(
        having({ plain: { pulled: ours }, built: { ...saying("one"), pulled: ours } }),
      );
      await stack.destroy();
      assert.equal(await on(`docker inspect --format {{.Id}} ${theirs}`), id);
      assert.equal(await on("docker images --all --quiet --no-trunc | sort -u"), id);
      await on("docker image prune --all --force");
    }
  });

  it("keeps an image while another stack or a container uses it", async () => {
    const other = await inlineStack("images", "one-stack", scratchFolder());
    for (const each of [other, stack]) await each.up(having({ plain: { pulled } }));
    await other.destroy();
    const id = (await stack.outputs()).plain?.value;
    await on(`docker create --name theirs --network none ${id} true`);
    await stack.destroy();
    assert.equal(await on("docker images --quiet --no-trunc"), id);
    await on("docker rm theirs; docker image prune --all --force");
  });
}
