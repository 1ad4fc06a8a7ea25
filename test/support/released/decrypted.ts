import { createDecipheriv, pbkdf2Sync } from "node:crypto";
import type { StoredResource } from "../../../components/internal/state/resource.ts";
import { readStored } from "./stored.ts";

const bytes = (text = "") => Buffer.from(text, "base64");

/** Returns the resources of a recording, as `pulumi stack export --show-secrets` prints them. */
export function decryptedResources(recording: string): StoredResource[] {
  const { state, passphrase } = readStored(recording);
  const [, salt] = JSON.parse(state).deployment.secrets_providers.state.salt.split(":");
  const key = pbkdf2Sync(passphrase, bytes(salt), 1_000_000, 32, "sha256");
  const decrypted = JSON.parse(state, (_, value) => {
    if (!value?.ciphertext) return value;
    const { ciphertext, ...signature } = value;
    const [, nonce, sealed] = ciphertext.split(":").map(bytes);
    const cipher = createDecipheriv("aes-256-gcm", key, nonce).setAuthTag(sealed.subarray(-16));
    const plaintext = Buffer.concat([cipher.update(sealed.subarray(0, -16)), cipher.final()]);
    return { ...signature, plaintext: String(plaintext) };
  });
  return decrypted.deployment.resources;
}
