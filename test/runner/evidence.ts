import { spawnSync } from "node:child_process";
import { closeSync, mkdirSync, mkdtempSync, openSync } from "node:fs";
import { join } from "node:path";
import { OWN } from "../../toolchain/environment.ts";

/** The random part that tests put into the names of their containers (workshop.ts). */
const OF_TESTS = /-[0-9a-f]{6,8}(-|$)/;
const LINES = "2000";
const TIMEOUT_MS = 10_000;

/** The log of this machine's engine, or of the lane's: world.sh names its file. */
const ENGINE_LOG = `if [ -z "\${ENGINE_LOG:-}" ] && [ -d /run/systemd/system ]; then journalctl --no-pager -n ${LINES} -u docker
  else tail -n ${LINES} "\${ENGINE_LOG:-/var/log/dockerd.log}"; fi`;

/**
 * Saves the logs of the engine, of the tests' containers, and of the engines and etcd members on
 * practice nodes. Returns the folder. It blocks, because the hooks that remove a failed test's
 * environment come next.
 */
export function keepLogs(): string {
  mkdirSync(join(OWN, "failures"), { recursive: true });
  const folder = mkdtempSync(
    join(OWN, "failures", `${new Date().toISOString().replace(/[-:]|\..*/g, "")}-`),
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
    if (/node\d+$/.test(name))
      keep(`${name}.journal`, "docker", "exec", name, "journalctl", "--no-pager", "-n", LINES);
  }
  return folder;
}
