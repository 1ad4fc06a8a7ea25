import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { PROJECT } from "../../toolchain/environment.ts";

const RELATIVE_LINK = /\]\((?!\w+:)([^)#]*)(?:#([^)]+))?\)/g;

/** Returns the relative links of a Markdown page. All paths are relative to `root`. */
export const linksOf = (from: string, root = PROJECT) =>
  [...readFileSync(join(root, from), "utf8").matchAll(RELATIVE_LINK)].map(([, to, anchor]) => ({
    from,
    file: to ? join(dirname(from), to) : from,
    anchor,
  }));
