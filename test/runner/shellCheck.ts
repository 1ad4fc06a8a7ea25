import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { dirname, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import pMap from "p-map";
import { INCLUDE, readScriptWithoutComments } from "../../components/internal/shell/scriptText.ts";
import { quote } from "../../components/internal/util/quote.ts";
import { CHECKOUT_DATA_FOLDER, PROJECT } from "../../toolchain/environment.ts";
import { stream } from "../../toolchain/run.ts";

/** Prints ShellCheck's findings in the project's `scripts`, and returns the highest exit code. */
export async function runShellCheck(scripts: readonly string[]): Promise<number> {
  mkdirSync(CHECKOUT_DATA_FOLDER, { recursive: true });
  // Inside the checkout, ShellCheck finds .shellcheckrc.
  const copies = mkdtempSync(join(CHECKOUT_DATA_FOLDER, "shellcheck-"));
  const check = (script: string) => stream("shellcheck", ["-x", withOneInclude(script, copies)]);
  try {
    // ShellCheck uses one core.
    const codes = await pMap(scripts, check, { concurrency: availableParallelism() });
    return Math.max(...codes);
  } finally {
    rmSync(copies, { recursive: true });
  }
}

/**
 * ShellCheck reads a file again for each line that includes the file, which makes etcd's member.sh
 * six times as long as on a host. So this returns the path of a copy of `script`, with the same
 * line numbers, whose only include has each included file once.
 */
function withOneInclude(script: string, copies: string): string {
  const text = readFileSync(script, "utf8");
  const includes = text.match(INCLUDE);
  if (!includes) return script;
  const url = pathToFileURL(script);
  const included = readScriptWithoutComments(url, {
    read: (file) => (file.href === url.href ? includes.join("\n") : readFileSync(file, "utf8")),
    isInText: () => false,
  });
  const copy = join(copies, relative(PROJECT, script));
  const library = `${copy}.included`;
  const firstInclude = text.search(INCLUDE);
  mkdirSync(dirname(copy), { recursive: true });
  writeFileSync(library, included);
  writeFileSync(
    copy,
    text.replaceAll(INCLUDE, (_line, _path, at) =>
      at === firstInclude ? `. ${quote(library)}` : "",
    ),
  );
  return copy;
}
