import { statSync } from "node:fs";
import { quoteIfNeeded } from "../../components/internal/index.ts";
import { readUserFile } from "./userFile.ts";

/**
 * Returns the reason why ssh cannot use a key file without prompting, and a fix. Returns undefined
 * if the key file is usable.
 */
export function keyFileProblem(
  path: string,
): { readonly what: string; readonly fix: string } | undefined {
  const chooseAnotherKey = "set keyFile to a private key";
  let key: string;
  try {
    key = readUserFile(path).toString();
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return { what: code === "ENOENT" ? `${path} does not exist` : message, fix: chooseAnotherKey };
  }
  if (isPublicKey(key))
    return {
      what: `${path} is a public key`,
      fix: `use the private key, usually ${path.replace(/\.pub$/, "")}`,
    };
  if (hasPassphrase(key)) {
    const fix =
      `load the key into an ssh agent (ssh-add ${quoteIfNeeded(path)}) and leave keyFile out, ` +
      "or use a key without a passphrase";
    return { what: `${path} is protected by a passphrase`, fix };
  }
  const { mode, uid } = statSync(path);
  // ssh ignores a private key that other users can access, and then reports only that the login
  // failed.
  if (uid === process.getuid?.() && (mode & 0o077) !== 0) {
    const what = `${path} is accessible to other users (mode ${(mode & 0o777).toString(8).padStart(4, "0")})`;
    return { what, fix: `chmod 600 ${quoteIfNeeded(path)}` };
  }
  return undefined;
}

export const isPublicKey = (key: string): boolean =>
  /^(ssh-|ecdsa-|sk-|-----BEGIN PUBLIC KEY)/.test(key);

/**
 * True if a private key is protected by a passphrase. An unencrypted key in OpenSSH's format starts
 * with the cipher name `none` (see PROTOCOL.key); an encrypted PEM key has a header that says so.
 */
export function hasPassphrase(key: string): boolean {
  const body = /-----BEGIN OPENSSH PRIVATE KEY-----([^-]+)/.exec(key)?.[1];
  if (body === undefined) return /^Proc-Type: 4,ENCRYPTED|BEGIN ENCRYPTED PRIVATE KEY/m.test(key);
  return !Buffer.from(body, "base64")
    .toString("latin1")
    .startsWith("openssh-key-v1\0\0\0\0\x04none");
}
