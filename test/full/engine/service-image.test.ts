import assert from "node:assert/strict";
import { chmodSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Container } from "../../../components/container/Container.ts";
import { ServiceImage } from "../../../components/image/ServiceImage.ts";
import type { BuiltImage } from "../../../components/image/service/builtImage.ts";
import { run } from "../../../components/internal/util/run.ts";
import { debianImage } from "../../../stacks/environment/images.ts";
import { runOrUndefined } from "../../../toolchain/run.ts";
import { imagesFrom } from "../../support/images/origin.ts";
import { inlineStack } from "../../support/stacks/inlineStack.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import type { TestStack } from "../../support/stacks/stack.ts";
import { scratchFolder, uniqueName } from "../../support/workshop.ts";

describe("a ServiceImage that is built from a user's Dockerfile", function () {
  this.timeout(180_000);
  const name = uniqueName("test");
  const context = scratchFolder();
  let stack: TestStack;

  before(async () => {
    mkdirSync(join(context, "docker"));
    const recipe = [
      `FROM ${debianImage(imagesFrom())} AS dev`,
      "ARG GREETING",
      "ENV GREETING=$GREETING",
      "COPY . /app",
      "FROM dev",
      "ENV GREETING=production",
    ];
    const files = {
      "docker/app.Dockerfile": recipe.join("\n"),
      ".dockerignore": "*.log\n",
      tool: "",
      "a.log": "",
    };
    for (const [file, text] of Object.entries(files)) writeFileSync(join(context, file), text);
    stack = await inlineStack("image", name, scratchFolder());
  });
  after(async () => {
    await stack.destroy();
    await runOrUndefined("sh", [
      "-c",
      'docker image rm $(docker image ls --format "$0:{{.Tag}}" "$0")',
      name,
    ]);
  });

  const building = (more: Partial<BuiltImage>) => async () => {
    const source = { repository: name, context, dockerfile: "docker/app.Dockerfile", ...more };
    const image = new ServiceImage("app", { source }).imageId;
    new Container("it", {
      containerName: name,
      image,
      network: "none",
      command: ["sleep", "1000"],
      stayUpSec: 0,
    });
  };
  const inside = (script: string) => run("docker", ["exec", name, "sh", "-c", script]);

  it("builds the last stage by default, or the given target with the given build arguments", async () => {
    const cases = [
      [{}, "production"],
      [{ target: "dev", buildArgs: { GREETING: "hello" } }, "hello"],
      [{ target: "dev", buildArgs: { GREETING: "good day" } }, "good day"],
    ] as const;
    for (const [more, greeting] of cases) {
      await stack.up({ program: building(more) });
      assert.equal(await inside('echo "$GREETING"'), greeting);
    }
  });

  const program = building({ target: "dev", buildArgs: { GREETING: "good day" } });

  it("previews no changes when a file listed in .dockerignore changes, with or without a refresh", async () => {
    writeFileSync(join(context, "a.log"), "more");
    for (const refresh of [false, true]) await unchanged({ stack }, { program, refresh });
    assert.equal(await inside("ls /app | xargs"), "docker tool");
  });

  it("is rebuilt when a file in the build context becomes executable", async () => {
    chmodSync(join(context, "tool"), 0o755);
    await stack.up({ program });
    assert.equal(await inside("stat -c %a /app/tool"), "755");
  });
});
