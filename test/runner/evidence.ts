import { spawnSync } from "node:child_process";
import { closeSync, mkdirSync, mkdtempSync, openSync } from "node:fs";
import { join } from "node:path";
import { CHECKOUT_DATA_FOLDER } from "../../toolchain/environment.ts";

/**
 * Matches the random hex suffix that marks a container's name as created by a test (see
 * workshop.ts).
 */
const OF_TESTS = /-[0-9a-f]{6,8}(-|$)/;
/** Matches the name of a practice node or a bare host, whose services log to a journal. */
const OF_HOSTS = /(node|-h|-)\d$/;
const LINES = "2000";
const TIMEOUT_MS = 10_000;

/**
 * A script that prints the end of the Docker engine's log. For a lane's private engine, world.sh
 * sets ENGINE_LOG to the log file.
 */
const ENGINE_LOG = `if [ -z "\${ENGINE_LOG:-}" ] && [ -d /run/systemd/system ]; then journalctl --no-pager -n ${LINES} -u docker
  else tail -n ${LINES} "\${ENGINE_LOG:-/var/log/dockerd.log}"; fi`;

/**
 * Saves the logs of the Docker engine, the tests' containers and the practice nodes' services, and
 * returns the folder. This is synchronous, so that it finishes before mocha's hooks remove the
 * failed test's environment.
 */
export function saveFailureLogs(): string {
  mkdirSync(join(CHECKOUT_DATA_FOLDER, "failures"), { recursive: true });
  const folder = mkdtempSync(
    join(
      CHECKOUT_DATA_FOLDER,
      "failures",
      `${new Date().toISOString().replace(/[-:]|\..*/g, "")}-`,
    ),
  );
  const keep = (name: string, command: string, ...args: string[]) => {
    const file = openSync(join(folder, name), "w");
    spawnSync(command, args, { stdio: ["ignore", file, file], timeout: TIMEOUT_MS });
    closeSync(file);
  };
  keep("engine.log", "sh", "-c", ENGINE_LOG);
  keep("containers.txt", "docker", "ps", "--all");
  const listed = spawnSync("docker", ["ps", "--all", "--format", "{{.Names}}"], {
    encoding: "utf8",
    timeout: TIMEOUT_MS,
  });
  for (const name of (listed.stdout ?? "").split("\n").filter((each) => OF_TESTS.test(each))) {
    keep(`${name}.log`, "docker", "logs", "--timestamps", "--tail", LINES, name);
    if (OF_HOSTS.test(name))
      keep(`${name}.journal`, "docker", "exec", name, "journalctl", "--no-pager", "-n", LINES);
  }
  return folder;
}
