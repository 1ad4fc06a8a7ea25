import * as pulumi from "@pulumi/pulumi";

/** Prints the URLs when an update has nothing left to do, for a CLI that shows no outputs. */
export function showUrls(urls: Readonly<Record<string, string>>): void {
  const lines = Object.entries(urls).map(([name, url]) => `${name}: ${url}`);
  if (lines.length === 0 || pulumi.runtime.isDryRun()) return;
  process.once("beforeExit", (code) => {
    if (code === 0) void pulumi.log.info(lines.join("\n"));
  });
}
