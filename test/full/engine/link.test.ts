import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { run } from "../../../components/internal/util/run.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../../support/environment/environment.ts";
import { unchanged } from "../../support/stacks/previews.ts";
import { scratchFolder } from "../../support/workshop.ts";

describe("a container with a legacy Docker link (--link)", function () {
  this.timeout(180_000);
  const shim = scratchFolder();
  let lab: Environment;
  before(async () => {
    lab = await makeEnvironment({ labs: ["links"] });
  });
  after(() => lab.remove());
  const name = (base: string) => `dockernet-${lab.name}-${base}`;
  const id = (base: string) => run("docker", ["inspect", "--format", "{{.Id}}", name(base)]);

  /**
   * Runs `pulumi up` with a docker wrapper that first runs `script`. Returns the error message, or
   * "" if the update succeeds.
   */
  const refusal = async (script: string): Promise<string> => {
    const path = process.env.PATH;
    writeFileSync(join(shim, "docker"), `#!/bin/sh\n${script}\nexec /usr/bin/docker "$@"\n`, {
      mode: 0o755,
    });
    process.env.PATH = [shim, path].join(delimiter);
    try {
      return await lab.stack.up().then(
        () => "",
        (error: Error) => error.message,
      );
    } finally {
      process.env.PATH = path;
    }
  };

  it("is refused, with the reason, when the engine's version no longer supports links", async () => {
    const said = await refusal('[ "$1" = version ] && echo 30.0.1 && exit');
    assert.match(said, new RegExp(`container ${name("test8")}: .* 30.0.1 .*no links`));
    await assert.rejects(id("test8"));
  });

  it("is refused when an unrelated container has its name, and leaves that container unchanged", async () => {
    const image = await run("docker", ["inspect", "--format", "{{.Image}}", name("test7")]);
    await run("docker", ["create", "--name", name("test8"), image]);
    const foreign = await id("test8");
    await assert.rejects(lab.stack.up(), /exists already .*unchanged/);
    assert.equal(await id("test8"), foreign);
    await run("docker", ["rm", name("test8")]);
  });

  it("is refused if an engine with an unparsable version drops the link, and is created if the engine keeps the link", async () => {
    const version = '[ "$1" = version ] && echo library-import && exit';
    const without =
      'if [ "$1" = run ]; then shift 8; exec /usr/bin/docker run --detach --name "$NAME" "$@"; fi';
    const said = await refusal(`${version}\n${without.replace("$NAME", name("test8"))}`);
    assert.match(said, new RegExp(`container ${name("test8")}: .* library-import .*without`));
    await assert.rejects(id("test8"));
    assert.equal(await refusal(version), "");
    await id("test8");
  });

  it("survives later updates and a rerun of its script, and is recreated when the link's target is recreated", async () => {
    await lab.stack.up();
    const first = await id("test8");
    for (const options of [{}, { refresh: true }]) await unchanged(lab, options);
    await lab.stack.up();
    assert.equal(await id("test8"), first);
    // Simulate a new release: a change in the script's text makes Pulumi run the script again.
    const state = await lab.stack.exportStack();
    for (const { urn, inputs, outputs } of state.deployment.resources) {
      if (urn.endsWith(":Command::test8")) for (const each of [inputs, outputs]) each.stdin += "\n";
    }
    await lab.stack.importStack(state);
    assert.match((await lab.stack.up()).stdout, /1 updated/);
    assert.equal(await id("test8"), first);
    await run("docker", ["rm", "--force", name("test7")]);
    await lab.stack.up({ refresh: true });
    assert.notEqual(await id("test8"), first);
    assert.deepEqual(failures(await lab.verify()), []);
  });
});
