/** SHA-256 of an archive for each architecture. */
export interface Checksums {
  /** For x86-64, in hexadecimal digits. */
  readonly amd64?: string;
  /** For 64-bit ARM, in hexadecimal digits. */
  readonly arm64?: string;
}

/** An archive of a program, with its defaults filled in. */
export interface Archive {
  /** The program, for messages. */
  readonly program: string;
  readonly version: string;
  readonly url: string;
  readonly sha256: Checksums;
}

/**
 * An error message if an archive's checksums or URL are missing or invalid; undefined otherwise.
 */
export function archiveProblem({ program, url, sha256 }: Archive): string | undefined {
  const sums = Object.entries(sha256);
  const bad = sums.find(([, sum]) => !/^[0-9a-f]{64}$/.test(sum ?? ""));
  if (bad)
    return `expected a SHA-256 of 64 hexadecimal digits for ${bad[0]}, got ${JSON.stringify(bad[1])}`;
  if (sums.length === 0)
    return `expected the SHA-256 of the ${program} archive for amd64, arm64 or both, got none`;
  return urlProblem(program, url);
}

/** Whether a URL may have a password or a token: before its host, or in its query. */
export const mayHaveLogin = (url: string): boolean => /[@?]/.test(url);

/** An error message if the URL of an archive is invalid; undefined otherwise. */
export function urlProblem(program: string, url: string, mayBeSecret = false): string | undefined {
  if (/^(https?|file):\/\/[^\s'"]+$/.test(url)) return undefined;
  const got = mayBeSecret || mayHaveLogin(url) ? "[secret]" : JSON.stringify(url);
  return `expected the URL of the ${program} archive, https, http or file, without spaces or quotes, got ${got}`;
}

/** The variables of archives.sh. */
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
