import { existsSync, statSync } from "node:fs";

/** The Docker provider's time for a preview grows with the square of a container's ports. */
const MAX_PORTS = 1024;
/** Each variable is a separate Pulumi output, and costs kilobytes of memory in every preview. */
const MAX_VARIABLES = 5000;
const MAX_TOTAL_BYTES = 2 ** 20;
/** Linux starts no program with a longer word or `NAME=VALUE` (MAX_ARG_STRLEN in execve(2)). */
const MAX_TEXT_BYTES = 128 * 1024 - 1;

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
  if (size <= MAX_TOTAL_BYTES) return undefined;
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
    if (bytes > MAX_TEXT_BYTES)
      return `expected less than 128 KiB in ${name.slice(0, 100)}, got ${bytes} bytes. ${ADVICE}`;
    totalBytes += bytes;
  }
  if (totalBytes <= MAX_TOTAL_BYTES) return undefined;
  return `expected at most 1 MiB of variables, got ${totalBytes} bytes. ${ADVICE}`;
}

/** The texts that Linux passes to a container's programs, by the names that errors have for them. */
export interface ProcessTexts {
  readonly environment?: Readonly<Record<string, string | null>> | undefined;
  readonly entrypoint?: readonly string[] | null | undefined;
  readonly command?: readonly string[] | null | undefined;
  readonly healthcheck?: readonly string[] | null | undefined;
}

/**
 * Returns an error message if the texts are too large to start a program with. The engine would
 * report that only after the old container is gone. The message shows no value, which may be secret.
 */
export function processSizeProblem({ environment, ...lines }: ProcessTexts): string | undefined {
  const problem = environmentSizeProblem(environment ?? {});
  if (problem !== undefined) return `environment: ${problem}`;
  for (const [key, words] of Object.entries(lines)) {
    const sizes = (words ?? []).map((word) => Buffer.byteLength(word));
    const index = sizes.findIndex((bytes) => bytes > MAX_TEXT_BYTES);
    if (index >= 0)
      return `${key}: expected less than 128 KiB in word ${index + 1}, got ${sizes[index]} bytes. ${ADVICE}`;
    const totalBytes = sizes.reduce((sum, bytes) => sum + bytes, 0);
    if (totalBytes > MAX_TOTAL_BYTES)
      return `${key}: expected at most 1 MiB, got ${totalBytes} bytes. ${ADVICE}`;
  }
  return undefined;
}
