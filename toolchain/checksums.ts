import { createHash } from "node:crypto";
import { createReadStream } from "node:fs";

/**
 * A list does not name its algorithm, so the number of digits decides. The docker provider's has
 * SHA-1.
 */
const ALGORITHMS: Readonly<Record<number, string>> = { 40: "sha1", 64: "sha256", 128: "sha512" };

export interface Checksum {
  readonly algorithm: string;
  readonly digest: string;
}

/** The checksum of a file in a list as shasum(1) prints it; undefined if the list has none. */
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
