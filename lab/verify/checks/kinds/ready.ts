import { hasCompleted, statusOf } from "../../../hosts/containers.ts";
import { ProbeError } from "../../../hosts/probeError.ts";
import { checkKind } from "../kind.ts";

export default checkKind("ready", {
  how:
    "the engine is asked whether the container runs and passes its health check, " +
    "or has completed its job",
  mayBe: "a service that has crashed or was stopped, or whose health check fails",
  async probe({ container: name, on, isOneOff }, sessions) {
    const container = (await sessions(on).containers()).get(name);
    if (!container) throw new ProbeError(`there is no container ${name}`);
    if (isOneOff && hasCompleted(container)) return { passed: true, actual: "completed" };
    const status = container.paused ? "paused" : statusOf(container);
    const actual = container.running
      ? status
      : `${status}, with exit code ${container.details.exitCode}`;
    return { passed: ["running", "healthy"].includes(status), actual };
  },
});
