/** The SHA-256 checksum of an archive for each CPU architecture. */
export interface Checksums {
  /** The checksum of the archive for x86-64, in hexadecimal digits. */
  readonly amd64?: string;
  /** The checksum of the archive for 64-bit ARM, in hexadecimal digits. */
  readonly arm64?: string;
}

/** A program's downloadable archive, with the default settings filled in. */
export interface Archive {
  /** The name of the program in the archive, for use in messages. */
  readonly program: string;
  readonly version: string;
  readonly url: string;
  readonly sha256: Checksums;
}

export function archiveProblem({ program, url, sha256 }: Archive): string | undefined {
  const sums = Object.entries(sha256);
  const bad = sums.find(([, sum]) => !/^[0-9a-f]{64}$/.test(sum ?? ""));
  if (bad) {
    const [architecture, sum] = bad;
    const got = JSON.stringify(sum);
    return `expected a SHA-256 of 64 hexadecimal digits for ${architecture}, got ${got}`;
  }
  if (sums.length === 0)
    return `expected the SHA-256 of the ${program} archive for amd64, arm64 or both, got none`;
  return urlProblem(program, url);
}

/** Returns true if a URL may contain a password or a token, before the host or in the query. */
export const mayHaveLogin = (url: string): boolean => /[@?]/.test(url);

export function urlProblem(program: string, url: string, mayBeSecret = false): string | undefined {
  if (/^(https?|file):\/\/[^\s'"]+$/.test(url)) return undefined;
  const got = mayBeSecret || mayHaveLogin(url) ? "[secret]" : JSON.stringify(url);
  return `expected the URL of the ${program} archive, https, http or file, without spaces or quotes, got ${got}`;
}

export const archiveVariables = ({
  version,
  url,
  sha256: { amd64 = "", arm64 = "" },
}: Archive) => ({
  URL: url,
  VERSION: version,
  SHA256_AMD64: amd64,
  SHA256_ARM64: arm64,
});
