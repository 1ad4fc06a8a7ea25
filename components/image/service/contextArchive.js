import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { text } from "node:stream/consumers";
import { createGzip } from "node:zlib";

// The provider sends all files as root's, and the owner is part of the build cache's key.
const GNU_OPTIONS = ["--owner=0", "--group=0"];
/** Unlike GNU's tar, the bsdtar of macOS also archives extended attributes by default. */
const BSD_OPTIONS = ["--uid=0", "--gid=0", "--no-xattrs"];

/**
 * Writes a build context as a compressed archive. If tar fails, throws and leaves `destination`
 * open, so that the engine builds no part of a context.
 * @param {string} context
 * @param {import("node:stream").Writable} destination
 */
export async function sendContext(context, destination, env = process.env) {
  const isBsd = execFileSync("tar", ["--version"], { env }).includes("bsdtar");
  const options = [...(isBsd ? BSD_OPTIONS : GNU_OPTIONS), "--numeric-owner"];
  const tar = spawn("tar", ["-cf", "-", ...options, "."], {
    cwd: context,
    env: { ...env, COPYFILE_DISABLE: "1" },
    stdio: ["ignore", "pipe", "pipe"],
  });
  process.on("exit", () => tar.kill());
  // bsdtar pads its own compressed output with zeros, which the engine rejects.
  const gzip = createGzip();
  tar.stdout.pipe(gzip, { end: false }).pipe(destination);
  const [[code, signal], errors] = await Promise.all([once(tar, "close"), text(tar.stderr)]);
  if (code !== 0) throw new Error(`tar has failed (${code ?? signal}): ${errors.trim()}`);
  gzip.end();
}
