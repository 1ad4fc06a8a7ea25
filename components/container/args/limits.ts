import { existsSync, statSync } from "node:fs";

/** The Docker provider's time for a preview grows with the square of a container's ports. */
const MAX_PORTS = 1024;
/** Each variable is a separate Pulumi output, and costs kilobytes of memory in every preview. */
const MAX_VARIABLES = 5000;
const MAX_ENVIRONMENT_BYTES = 2 ** 20;
/** Linux starts no program that has a longer `NAME=VALUE` (MAX_ARG_STRLEN in execve(2)). */
const MAX_VARIABLE_BYTES = 128 * 1024 - 1;

export function portCountProblem(count: number, limit = MAX_PORTS): string | undefined {
  if (count <= limit) return undefined;
  return (
    `expected at most ${limit} published ports, got ${count}. ` +
    "Publish a smaller range, or use the network mode host"
  );
}

const ADVICE = "Give the container large data as a file";

export function envFileSizeProblem(file: string): string | undefined {
  const size = existsSync(file) ? statSync(file).size : 0;
  if (size <= MAX_ENVIRONMENT_BYTES) return undefined;
  return `expected at most 1 MiB, but ${file} has ${size} bytes. ${ADVICE}`;
}

export function environmentSizeProblem(
  environment: Readonly<Record<string, string | null>>,
): string | undefined {
  const variables = Object.entries(environment);
  if (variables.length > MAX_VARIABLES)
    return `expected at most ${MAX_VARIABLES} variables, got ${variables.length}. ${ADVICE}`;
  let totalBytes = 0;
  for (const [name, value] of variables) {
    const bytes = Buffer.byteLength(`${name}=${value}`);
    if (bytes > MAX_VARIABLE_BYTES)
      return `expected less than 128 KiB in ${name.slice(0, 100)}, got ${bytes} bytes. ${ADVICE}`;
    totalBytes += bytes;
  }
  if (totalBytes <= MAX_ENVIRONMENT_BYTES) return undefined;
  return `expected at most 1 MiB of variables, got ${totalBytes} bytes. ${ADVICE}`;
}
