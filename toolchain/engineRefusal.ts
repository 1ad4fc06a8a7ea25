/** The reason why a running Docker engine rejects the docker command, and the fix. */
export interface EngineRefusal {
  readonly what: string;
  readonly fix: string;
}

/**
 * Recognizes an API version mismatch in the docker command's error output. Returns undefined for
 * any other error, such as an engine that is not running. `apiVersion` is the value of
 * DOCKER_API_VERSION that the command ran with.
 */
export function engineRefusal(
  stderr: string,
  apiVersion: string | undefined,
): EngineRefusal | undefined {
  const [line] = stderr
    .split("\n")
    .flatMap((each) => /client version .*|page not found/i.exec(each)?.[0] ?? []);
  if (apiVersion && line) {
    return {
      what: `the engine refuses DOCKER_API_VERSION=${apiVersion}: ${line}`,
      fix:
        "unset DOCKER_API_VERSION so that the docker " +
        "command negotiates the version with the engine",
    };
  }
  if (line && /too old/.test(line)) {
    return {
      what: `the engine refuses the docker command of this machine: ${line}`,
      fix: "install a newer docker command (package docker-ce-cli, or docker-cli)",
    };
  }
  if (line && /too new/.test(line)) {
    return {
      what: `the engine refuses the docker command of this machine: ${line}`,
      fix: "install a docker command of the engine's version, or a newer engine",
    };
  }
  return undefined;
}
