import { gzipSync } from "fflate";

// Pulumi stores the text of each script twice, and writes the whole state at every step. So our own
// code travels compressed. What later runs read stays in plain text, in front of the code.

/** A workstation has Node.js, and may lack GNU's programs. */
const UNPACKERS = {
  host: "base64 -d | gzip -d",
  workstation: `node -p 'String(zlib.gunzipSync(Buffer.from(fs.readFileSync(0, "utf8"), "base64")))'`,
};

/** Returns a script that unpacks `code` and runs it. */
export const packed = (code: string, machine: keyof typeof UNPACKERS): string =>
  [
    `dockernet_code=$(printf '%s\\n' '${compressed(code)}' | ${UNPACKERS[machine]}) || exit`,
    `eval "\${dockernet_code:?}"`,
    "",
  ].join("\n");

/** The bytes of Node's zlib differ between versions and processors, which would be a change. */
const compressed = (code: string): string =>
  Buffer.from(gzipSync(Buffer.from(code), { mtime: 0 })).toString("base64");
