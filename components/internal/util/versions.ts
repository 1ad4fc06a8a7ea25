/** Compares versions such as `20.10.24+dfsg1` and `25` by their numbers. */
export const isOlder = (version: string, other: string): boolean =>
  version.localeCompare(other, "en", { numeric: true }) < 0;
