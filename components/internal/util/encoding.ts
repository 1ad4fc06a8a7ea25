import { isUtf8 } from "node:buffer";
import { readFileSync } from "node:fs";
import { getBOMEncoding } from "@exodus/bytes/encoding-lite.js";
import { quoteIfNeeded } from "./quote.ts";

/** Returns an error message if a file is not UTF-8. */
export function encodingProblem(path: string): string | undefined {
  const bytes = readFileSync(path);
  if (isUtf8(bytes)) return undefined;
  const encoding = getBOMEncoding(bytes)?.startsWith("utf-16") ? "UTF-16" : "Windows-1252";
  return (
    `${path} is not UTF-8, and looks like ${encoding}. Save the file as UTF-8. ` +
    `This command prints the converted text: iconv -f ${encoding} -t UTF-8 ${quoteIfNeeded(path)}`
  );
}
