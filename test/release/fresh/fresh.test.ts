import assert from "node:assert/strict";
import { type FreshMachine, freshMachine, ORIGIN } from "./machine.ts";
import { quickStartScript } from "./quickStart.ts";

const MINUTE = 60_000;
const USER = "learner";

/**
 * Runs the README's commands on a newly installed machine: first as root, who may install packages,
 * then as an ordinary user.
 */
describe("a fresh machine", function () {
  this.timeout(60 * MINUTE);
  let host: FreshMachine;

  before(async () => {
    host = await freshMachine();
  });
  after(() => host?.remove());

  const inClone = (user: string, commands: string) =>
    host.shell(user, `cd dockernet && ${commands}`, 25 * MINUTE);

  const assertStarted = (printed: string) => {
    assert.match(printed, /^91 passed, 0 failed$/m);
    assert.match(printed, /^ {4}\+ \d+ created$/m);
  };
  const assertCheckoutUnchanged = async (user: string) =>
    assert.equal(await inClone(user, "git status --porcelain"), "");
  const assertEngineEmpty = async () =>
    assert.equal(await host.shell("root", "docker ps --all --quiet; docker volume ls --quiet"), "");

  it("starts without Node.js, Docker or Pulumi installed", async () => {
    await assert.rejects(
      host.shell(
        "root",
        "command -v node || command -v docker || command -v dockerd || command -v pulumi",
      ),
    );
  });

  it("runs the README's quick start as root, from git clone to destroy, and leaves nothing behind", async () => {
    await host.giveToolchain("root");
    const printed = await host.shell("root", quickStartScript(), 50 * MINUTE);
    assertStarted(printed);
    assert.match(printed, /^\d{4,} passed, 0 failed$/m, "the summary of npm test");
    await assertCheckoutUnchanged("root");
    await assertEngineEmpty();
  });

  it("passes the docker0 lesson on an engine that has never been restarted", async () => {
    const printed = await inClone(
      "root",
      "npm test -- --serial test/full/single-host/lessons.test.ts --grep bridge.md",
    );
    assert.match(printed, /^[1-9]\d* passed, 0 failed$/m);
    await assertCheckoutUnchanged("root");
  });

  it("passes all checks of npm start as a non-root user in the docker group, cloned with umask 077", async () => {
    await host.shell("root", `useradd --create-home --shell /bin/bash --groups docker ${USER}`);
    await host.giveToolchain(USER);
    await host.shell(USER, `umask 077 && git clone --quiet ${ORIGIN} dockernet`);
    assertStarted(await inClone(USER, "npm start"));
    await assertCheckoutUnchanged(USER);
    await inClone(USER, "npx pulumi destroy --yes --stack practice");
    await assertEngineEmpty();
  });
});
