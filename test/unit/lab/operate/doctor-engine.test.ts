import assert from "node:assert/strict";
import { readFacts } from "../../../../components/internal/shell/facts.ts";
import { judgeEngine } from "../../../../lab/operate/doctor/engine.ts";
import { judgeEngineAccess } from "../../../../lab/operate/doctor/engineAccess.ts";
import { lowerToWarnings } from "../../../../lab/operate/doctor/finding.ts";
import { judgeHost } from "../../../../lab/operate/doctor/host.ts";

const facts = (...lines: string[]) => readFacts(lines.join("\n"));

describe("lab doctor when the user is denied access to the Docker socket", () => {
  const denied = (...lines: string[]) =>
    judgeEngineAccess(
      facts("access.code 1", "access.said permission denied", "access.gid 1000", ...lines),
      "ann",
    );

  for (const [socket, commands] of [
    ["660 102 docker", "sudo usermod -aG docker ann"],
    ["660 103 dockerroot", "sudo usermod -aG dockerroot ann"],
    ["600 1000 ann", "sudo chmod g+rw /s"],
    [
      "660 0 root",
      "sudo groupadd --system docker && sudo chgrp docker /s && sudo usermod -aG docker ann",
    ],
  ]) {
    it(`suggests ${commands} if the socket's mode and group are ${socket}`, () => {
      const { id, level, fix } = denied(`access.socket ${socket} /s`);
      assert.deepEqual([id, level, fix], ["engine-access", "problem", commands]);
    });
  }

  it("does not suggest usermod if the socket's permissions are not the cause", () => {
    const { level, fix } = denied("access.socket 660 1000 ann /s");
    assert.deepEqual([level, fix?.includes("usermod")], ["problem", false]);
  });

  it("never lowers denied access to a warning, and reports a timeout as skipped", () => {
    assert.equal(lowerToWarnings([denied("access.socket 660 102 docker /s")])[0]?.level, "problem");
    assert.equal(judgeEngineAccess(facts("access.code 124"), "ann").level, "skipped");
  });
});

describe("lab doctor when the Docker CLI or daemon is missing or stopped", () => {
  const NO_COMMAND = "engine.missing docker";
  const NO_ANSWER =
    "engine.said Cannot connect to the Docker daemon at unix:///var/run/docker.sock.";
  const NO_DAEMON = "engine.daemonMissing yes";

  for (const [advised, ...lines] of [
    ["install docker-cli", NO_COMMAND, "engine.package docker.io installed"],
    ["install docker-ce-cli", NO_COMMAND, "engine.package docker-ce installed"],
    ["install --reinstall docker.io", NO_COMMAND, "engine.commandPackage docker.io"],
    ["install docker.io", NO_ANSWER, NO_DAEMON, "engine.package docker-ce not-installed"],
    ["install docker-ce", NO_ANSWER, NO_DAEMON, "engine.package docker-ce-cli installed"],
    ["systemctl start docker", NO_ANSWER],
    [
      "systemctl start docker",
      "engine.said Cannot connect to the Docker daemon at tcp://far:2376",
      NO_DAEMON,
    ],
  ] as const) {
    it(`suggests ${advised} for the facts ${lines.join(", ")}`, () => {
      const [found] = judgeEngine(facts(...lines), ["ports"], false);
      assert.deepEqual([found?.id, found?.level], ["engine", "problem"]);
      assert.ok(found?.fix?.includes(advised), found?.fix);
    });
  }

  it("reports a missing engine as a problem only if pulumi up will not install it", () => {
    const levels = ["new", "repair", "none"].map((installation) => {
      const found = judgeHost(
        facts(NO_COMMAND, "engine.absent yes", `installation ${installation}`),
        ["ports"],
      );
      return found.find(({ id }) => id === "engine")?.level;
    });
    assert.deepEqual(levels, ["ok", "warning", "problem"]);
  });
});
