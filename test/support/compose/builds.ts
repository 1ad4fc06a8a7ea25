import assert from "node:assert/strict";
import { naming } from "../assertions.ts";
import type { Deployment } from "./deployment.ts";
import { writeFiles } from "./projects.ts";

/** Defines the tests of builds, which the provider runs differently on local and remote engines. */
export function itBuildsTheRightImages(current: () => Deployment, base: string): void {
  it("builds the named Dockerfile from the files that its ignore file lets through", async () => {
    const shop = current();
    const dockerfile = (word: string) => `FROM ${base}\nCOPY . /app\nRUN echo ${word} >/word\n`;
    writeFiles(shop.programFolder, { Dockerfile: dockerfile("wrong") });
    const services = {
      plain: { build: "plain", init: true },
      outside: { build: { context: "plain", dockerfile: "../outside" }, init: true },
      inline: {
        build: { context: "ignored", dockerfile_inline: dockerfile("inline") },
        init: true,
      },
      ignored: { build: "ignored", init: true },
      own: { build: "own", init: true },
    };
    shop.write(
      { services },
      {
        "plain/Dockerfile": dockerfile("plain"),
        "plain/kept": "",
        outside: dockerfile("outside"),
        "ignored/Dockerfile": dockerfile("ignored"),
        "ignored/.dockerignore": "*\n!kept\n",
        "ignored/.env": "",
        "ignored/kept": "",
        "own/Dockerfile": dockerfile("own"),
        "own/Dockerfile.dockerignore": ".env\n",
        "own/.dockerignore": "kept\n",
        "own/.env": "",
        "own/kept": "",
      },
    );
    await shop.preview();
    await shop.up();
    for (const service of Object.keys(services))
      assert.equal(
        await shop.exec(service, "test -e /app/kept; test ! -e /app/.env; cat /word"),
        service,
      );
    await shop.unchanged();
    assert.doesNotMatch((await shop.up()).message, /updated|replaced|created/);
  });

  it("shows the last lines of a failed build at every attempt, and keeps the old container", async () => {
    const shop = current();
    const building = (command: string) =>
      shop.write(
        { services: { api: { build: "api", init: true } } },
        { "api/Dockerfile": `FROM ${base}\nRUN ${command}\n` },
      );
    building("true");
    await shop.up();
    const before = await shop.runs();
    building("for n in $(seq 99); do echo line-$n; done; exit 7");
    for (const failure of [await shop.failure(), await shop.failure()]) {
      naming("line-98", "line-99")(failure);
      assert.doesNotMatch(failure.message, /line-50/);
    }
    assert.equal(await shop.runs(), before);
    building("true");
    await shop.unchanged();
  });
}
