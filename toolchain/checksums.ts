import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";

/**
 * Maps the length of a hex digest to the hash algorithm, because a checksum file does not name its
 * algorithm. SHA-1 is included because the Pulumi docker provider publishes SHA-1 checksums.
 */
const ALGORITHMS: Readonly<Record<number, string>> = { 40: "sha1", 64: "sha256", 128: "sha512" };

export interface Checksum {
  readonly algorithm: string;
  readonly digest: string;
}

/**
 * Returns the checksum of the file `name` from a list in the format of shasum(1), or undefined if
 * the file is not listed.
 */
export function listedChecksum(list: string, name: string): Checksum | undefined {
  for (const [, digest = "", listed] of list.matchAll(/^([\da-f]+) [ *](?:\.\/)?(.+)$/gim)) {
    const algorithm = ALGORITHMS[digest.length];
    if (listed === name && algorithm) return { algorithm, digest: digest.toLowerCase() };
  }
  return undefined;
}

export async function digestOf(file: string, algorithm: string): Promise<string> {
  const hash = createHash(algorithm);
  for await (const chunk of createReadStream(file)) hash.update(chunk);
  return hash.digest("hex");
}
