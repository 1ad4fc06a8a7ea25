import { createDecipheriv, pbkdf2 } from "node:crypto";
import { promisify } from "node:util";
import { readUserFile } from "../../../stacks/settings/userFile.ts";
import { PASSPHRASE } from "../../../toolchain/environment.ts";
import { type Finding, problem } from "../../hosts/finding.ts";

/**
 * Rounds and sizes of the key that Pulumi derives from a passphrase
 * (sdk/go/common/resource/config/crypt.go).
 */
const [ROUNDS, KEY_BYTES, TAG_BYTES] = [1_000_000, 32, 16] as const;

/**
 * Whether a passphrase fits the `encryptionsalt` of a stack, `v1:SALT:v1:NONCE:CIPHERTEXT`, whose
 * plaintext is `pulumi`; undefined for a salt in another format.
 */
export async function fits(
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
    return (
      Buffer.concat([
        decipher.update(sealed.subarray(0, -TAG_BYTES)),
        decipher.final(),
      ]).toString() === "pulumi"
    );
  } catch {
    return false;
  }
}

/**
 * Whether the passphrase in this environment, if any, fits the salt of a stack. `file` is the
 * settings file that the salt is from, if no stack was made yet.
 */
export async function judgePassphrase(
  salt: string,
  env: NodeJS.ProcessEnv,
  file?: string,
): Promise<Finding[]> {
  const { PULUMI_CONFIG_PASSPHRASE: given, PULUMI_CONFIG_PASSPHRASE_FILE: source } = env;
  const passphrase = given ?? (source ? contentOf(source) : undefined);
  if (passphrase === undefined || (await fits(passphrase, salt)) !== false) return [];
  const from = given === undefined ? `in ${source}` : "in PULUMI_CONFIG_PASSPHRASE";
  const what = `the passphrase ${from} is not the one that ${file ?? "the stack"} was made with`;
  const ways = [
    "set PULUMI_CONFIG_PASSPHRASE to that one",
    // The project's commands set the variable themselves.
    ...(source === PASSPHRASE && given === undefined
      ? []
      : ["unset the variable to use this checkout's passphrase"]),
    ...(file
      ? [`delete the line encryptionsalt from ${file} and set its secrets, if any, again`]
      : []),
  ];
  const why = "Pulumi cannot read the stack's secrets without it";
  return [problem("passphrase", what, { why, fix: ways.join("; or ") })];
}

function contentOf(file: string): string | undefined {
  try {
    return readUserFile(file).toString().trim();
  } catch {
    return undefined;
  }
}
