/** The facts that decide whether a version is ready for release, apart from the test results. */
export interface ReleaseFacts {
  readonly version: string;
  /** The uncommitted changes, as printed by `git status --porcelain`. */
  readonly changes: string;
  /** The git tags that point at the current commit. */
  readonly tags: readonly string[];
  /** The text of CHANGELOG.md. */
  readonly changelog: string;
}

/** Returns the steps that remain before a version can be published; an empty list means ready. */
export function remainingReleaseSteps({
  version,
  changes,
  tags,
  changelog,
}: ReleaseFacts): string[] {
  const changed = changes.split("\n").filter((line) => line !== "").length;
  const steps: string[] = [];
  if (changed > 0) steps.push(`commit or discard ${changed} changed files`);
  if (!changelog.includes(`\n## [${version}]`)) {
    steps.push(`add a section [${version}] to CHANGELOG.md`);
  }
  if (!tags.includes(`v${version}`)) steps.push(`tag the commit: git tag v${version}`);
  return steps;
}
