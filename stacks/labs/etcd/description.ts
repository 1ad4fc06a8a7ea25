import * as z from "zod";
import { checksums, text } from "../../settings/fields.ts";
import { expected } from "../../settings/words.ts";
import { describeLab } from "../describe.ts";

/** An etcd release archive, as an alternative to the distribution's package. */
const archive = z.strictObject({
  version: text("a version").describe(
    "etcd version to install from an archive, instead of Debian's package",
  ),
  url: text("a URL")
    .optional()
    .describe("URL of the archive, which may be a secret; by default etcd's releases on GitHub"),
  sha256: checksums.optional().describe("Its checksums, `amd64` and `arm64`; built in for 3.5.21"),
});

/** The certificates of the etcd cluster, with TLS. */
const certificates = z.strictObject({
  rotation: text("a word").default("").describe("Any word; change it to renew the certificates"),
  days: z
    .int(expected("a whole number"))
    .min(1, expected("1 to 3650 days"))
    .max(3650, expected("1 to 3650 days"))
    .default(365)
    .describe("Validity of the certificates, in days"),
});

/** The settings of an etcd cluster, in this lab and in `overlay`. */
export const CLUSTER_SETTINGS = {
  supervisor: z
    .enum(["systemd", "nohup"], expected("systemd or nohup"))
    .default("systemd")
    .describe("Process supervisor for etcd"),
  archive: archive.optional(),
  tls: z
    .boolean(expected("true or false"))
    .optional()
    .describe("Whether etcd uses TLS; enabled by default on your own hosts"),
  certificates: certificates.prefault({}),
};

/**
 * Just the etcd cluster of the lab `overlay`. Uses the practice nodes of `swarm` if that lab is
 * built, else those of `overlay`.
 */
export const etcd = describeLab({
  row: 9,
  settings: z.strictObject(CLUSTER_SETTINGS),
  resolve: (own) => own,
  hosts: () => "all",
  needs: { modules: [], images: [], engine: false },
  presets: {},
});
