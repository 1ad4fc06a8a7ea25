import { type Finding, problem } from "../../../components/lib/util/finding.ts";
import { sh } from "../../../components/lib/util/shell.ts";
import type { Container } from "../../hosts/containers.ts";

export function stoppedFault({ name, details }: Container): Finding {
  if (details.isRestarting) {
    const what = `the container ${name} restarts in a loop: it ends with exit code ${details.exitCode}`;
    return problem("container-stopped", what, sh`docker logs --tail 20 ${name}`);
  }
  const why =
    details.error === ""
      ? `ended with exit code ${details.exitCode}`
      : `could not start: ${details.error}`;
  return problem(
    "container-stopped",
    `the container ${name} is not running: it ${why}`,
    sh`docker start ${name}`,
  );
}

export const pausedFaults = ({ name, paused }: Container): Finding[] =>
  paused
    ? [problem("container-paused", `the container ${name} is paused`, sh`docker unpause ${name}`)]
    : [];
