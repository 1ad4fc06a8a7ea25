import { gzipSync } from "fflate";
import { PROBE_MARK } from "../../internal/state/scriptRun.ts";
import { cached } from "../../internal/util/objects.ts";

// Pulumi stores the text of each script twice, and writes the whole state at every step. So our own
// code travels compressed. The variables stay readable, in front of the code.

const packedTexts = new Map<string, string>();

/** Returns a script that unpacks `code` and runs it. The mark tells later runs of the verb `holds`. */
export const packed = (code: string): string =>
  cached(packedTexts, code, () =>
    [
      `# ${PROBE_MARK}`,
      `dockernet_code=$(printf '%s\\n' '${compressed(code)}' | base64 -d | gzip -d) || exit`,
      `eval "\${dockernet_code:?}"`,
      "",
    ].join("\n"),
  );

/** The bytes of Node's zlib differ between versions and processors, which would be a change. */
const compressed = (code: string): string =>
  Buffer.from(gzipSync(Buffer.from(code), { level: 9, mtime: 0 })).toString("base64");
