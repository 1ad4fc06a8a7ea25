import * as z from "zod";
import { checksums, text } from "../../settings/fields.ts";
import { expected } from "../../settings/words.ts";
import { describeLab } from "../describe.ts";

/** Where the program etcd comes from, beside the distribution's packages. */
const archive = z.strictObject({
  version: text("a version").describe("Version of etcd, from an archive in place of Debian's package"),
  url: text("a URL").optional().describe("URL of the archive; by default etcd's releases on GitHub"),
  sha256: checksums.optional().describe("Its checksums, `amd64` and `arm64`; known for 3.5.21"),
});

/** The certificates of the etcd cluster, with TLS. */
const certificates = z.strictObject({
  rotation: text("a word").default("").describe("A word. Another one renews the certificates"),
  days: z
    .int(expected("a whole number"))
    .min(1, expected("1 to 3650 days"))
    .max(3650, expected("1 to 3650 days"))
    .default(365)
    .describe("Days for which they are valid"),
});

/** The settings of an etcd cluster, in this lab and in `overlay`. */
export const CLUSTER_SETTINGS = {
  supervisor: z.enum(["systemd", "nohup"], expected("systemd or nohup")).default("systemd").describe("What runs etcd"),
  archive: archive.optional(),
  tls: z.boolean(expected("true or false")).optional().describe("TLS for etcd; by default on hosts of your own"),
  certificates: certificates.prefault({}),
};

/** The cluster of the lab `overlay` alone. Its practice nodes are those of `swarm` if that is built, and else those of `overlay`. */
export const etcd = describeLab({
  row: 9,
  settings: z.strictObject(CLUSTER_SETTINGS),
  resolve: (own) => own,
  hosts: () => "all",
  needs: { modules: [], images: [], engine: false },
  presets: {},
});
