import assert from "node:assert/strict";
import { createServer, type Server } from "node:net";
import { refused } from "../../support/badSettings.ts";
import {
  type Environment,
  failures,
  makeEnvironment,
} from "../../support/environment/environment.ts";
import { type OccupiedPort, occupyPort } from "../../support/environment/occupyPort.ts";
import { linesOf, plainPulumi } from "../../support/environment/plainPulumi.ts";
import { unchanged } from "../../support/stacks/previews.ts";

describe("an environment whose port is taken", function () {
  this.timeout(180_000);
  let lab: Environment;
  let holder: Server;
  let occupied: OccupiedPort;

  before(async () => {
    holder = createServer().listen(0, "127.0.0.1");
    await new Promise((resolve) => holder.once("listening", resolve));
    const { port } = holder.address() as { port: number };
    occupied = await occupyPort();
    lab = await makeEnvironment({ labs: ["ports"], ports: { port } });
  });
  after(async () => {
    holder.close();
    occupied.release();
    await lab.remove();
  });

  it("fails the update with the name of the process that holds the port, and creates nothing", async () => {
    const taken = new RegExp(
      `environment dockernet/${lab.name}: port 127.0.0.1:\\d+ is taken by the process node \\(${process.pid}\\); choose`,
    );
    await assert.rejects(lab.stack.up(), taken);
    assert.deepEqual(await lab.objects(), []);
  });

  it("prints the error near the end and no URL if the last container cannot bind its port, and fails lab verify", async () => {
    lab.settle({ labs: ["ports"], ports: { port: occupied.port } });
    await assert.rejects(plainPulumi(lab, ["up", "--yes"]), ({ stdout }: { stdout: string }) => {
      assert.ok(linesOf(stdout).slice(-24).join("\n").includes(`:${occupied.port}`), stdout);
      assert.ok(!stdout.includes("http://"), stdout);
      return true;
    });
    assert.ok(failures(await lab.verify()).includes("6.2-http"));
  });

  it("passes its checks and exports its URLs once the port is free", async () => {
    occupied.release();
    await lab.stack.up();
    assert.deepEqual(failures(await lab.verify()), []);
    const { urls } = await lab.outputs();
    assert.deepEqual(JSON.parse(await plainPulumi(lab, ["stack", "output", "--json"])), { urls });
    await unchanged(lab);
  });
});

describe("an environment with invalid settings", function () {
  this.timeout(60_000);

  it("reports each invalid setting without a stack trace, and creates nothing", async () => {
    const lab = await makeEnvironment({ prots: { port: 80 }, ports: { port: "http" } });
    try {
      await assert.rejects(lab.stack.up(), ({ message }: Error) => {
        for (const setting of ["prots", "ports.port"]) assert.match(message, refused(setting));
        assert.doesNotMatch(message, / at .*\.ts:\d+/);
        return true;
      });
      assert.deepEqual(await lab.objects(), []);
    } finally {
      await lab.remove();
    }
  });
});
