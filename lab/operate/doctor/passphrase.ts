import { createDecipheriv, pbkdf2 } from "node:crypto";
import { promisify } from "node:util";
import { type Finding, problem } from "../../../components/internal/index.ts";
import { readUserFile } from "../../../stacks/settings/userFile.ts";
import { PASSPHRASE } from "../../../toolchain/environment.ts";

// These parameters must match how Pulumi derives a key from a passphrase (PBKDF2) and encrypts with
// the key (AES-GCM). See sdk/go/common/resource/config/crypt.go in Pulumi's source.
const ROUNDS = 1_000_000;
const KEY_BYTES = 32;
const TAG_BYTES = 16;

/**
 * True if the passphrase decrypts a stack's `encryptionsalt`. That value has the format
 * `v1:SALT:v1:NONCE:CIPHERTEXT`, and the right passphrase decrypts the ciphertext to `pulumi`.
 * Returns undefined if the value has another format.
 */
export async function passphraseMatchesSalt(
  passphrase: string,
  encryptionSalt: string,
): Promise<boolean | undefined> {
  const [version, salt, inner, nonce, text] = encryptionSalt.split(":");
  if (version !== "v1" || inner !== "v1" || !salt || !nonce || !text) return undefined;
  const decode = (base64: string) => Buffer.from(base64, "base64");
  const key = await promisify(pbkdf2)(passphrase, decode(salt), ROUNDS, KEY_BYTES, "sha256");
  const sealed = decode(text);
  const decipher = createDecipheriv("aes-256-gcm", key, decode(nonce));
  decipher.setAuthTag(sealed.subarray(-TAG_BYTES));
  try {
    const plaintext = Buffer.concat([
      decipher.update(sealed.subarray(0, -TAG_BYTES)),
      decipher.final(),
    ]);
    return plaintext.toString() === "pulumi";
  } catch {
    return false;
  }
}

/**
 * Reports a problem if the environment variables give a passphrase that does not match the stack's
 * encryption salt. If the stack does not exist yet, `file` names the settings file that the salt
 * was read from.
 */
export async function judgePassphrase(
  salt: string,
  env: NodeJS.ProcessEnv,
  file?: string,
): Promise<Finding[]> {
  const { PULUMI_CONFIG_PASSPHRASE: given, PULUMI_CONFIG_PASSPHRASE_FILE: source } = env;
  const passphrase = given ?? (source ? contentOf(source) : undefined);
  if (passphrase === undefined || (await passphraseMatchesSalt(passphrase, salt)) !== false)
    return [];
  const from = given === undefined ? `in ${source}` : "in PULUMI_CONFIG_PASSPHRASE";
  const what = `the passphrase ${from} is not the one that ${file ?? "the stack"} was made with`;
  const fixes = ["set PULUMI_CONFIG_PASSPHRASE to the original passphrase"];
  // dockernet's commands point PULUMI_CONFIG_PASSPHRASE_FILE at the checkout's passphrase file by
  // default. If the wrong passphrase came from that file, do not advise unsetting the variable,
  // which would change nothing.
  const usesCheckoutPassphrase = source === PASSPHRASE && given === undefined;
  if (!usesCheckoutPassphrase) fixes.push("unset the variable to use this checkout's passphrase");
  if (file)
    fixes.push(`delete the line encryptionsalt from ${file} and set its secrets, if any, again`);
  const why = "Pulumi cannot read the stack's secrets without the original passphrase";
  return [problem("passphrase", what, { why, fix: fixes.join("; or ") })];
}

function contentOf(file: string): string | undefined {
  try {
    return readUserFile(file).toString().trim();
  } catch {
    return undefined;
  }
}
