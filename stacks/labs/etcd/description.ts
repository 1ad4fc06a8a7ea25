import * as z from "zod";
import { compactionProblem } from "../../../components/etcd/index.ts";
import { expected, PORTS, text } from "../../../components/internal/index.ts";
import { checksums, port } from "../../values/fields.ts";
import { describeLab } from "../describe.ts";

/** Settings for installing etcd from a release archive instead of the distribution's package. */
const archive = z.strictObject({
  version: text("a version").describe(
    "etcd version to install from an archive, instead of Debian's package",
  ),
  url: text("a URL")
    .optional()
    .describe("URL of the archive, which may be a secret; by default etcd's releases on GitHub"),
  sha256: checksums
    .optional()
    .describe("Checksums of the archive for `amd64` and `arm64`; built in for 3.5.21 and 3.5.37"),
});

/** Settings for the etcd cluster's certificates. They apply only if TLS is enabled. */
const certificates = z.strictObject({
  rotation: text("a word")
    .default("")
    .describe("Any word; change it to replace the CA and the certificates"),
  days: z
    .int(expected("a whole number"))
    .min(1, expected("1 to 3650 days"))
    .max(3650, expected("1 to 3650 days"))
    .optional()
    .describe("Validity of the certificates, in days; without it, new certificates last ten years"),
});

const limitedClient = z.strictObject({
  name: text("a name"),
  prefixes: z.record(z.string(), z.enum(["read", "readwrite"])),
});

const A_COMPACTION = expected("a time such as 90s, 30m or 72h, or off");

/** The etcd cluster settings that the labs `etcd` and `overlay` have in common. */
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
  compaction: z
    .string(A_COMPACTION)
    .refine((given) => !compactionProblem(given), A_COMPACTION)
    .optional()
    .describe(
      "How long etcd keeps old revisions, such as `30m` or `72h`, or `off`; a new cluster keeps `1h`",
    ),
  clientPort: port
    .unwrap()
    .default(PORTS.etcdClient)
    .describe("Port at which each member listens for clients"),
  peerPort: port
    .unwrap()
    .default(PORTS.etcdPeer)
    .describe("Port at which each member listens for the other members"),
  metricsPort: port.describe(
    "Port at which each member serves `/metrics` and `/health`, without TLS",
  ),
  clients: z
    .array(z.union([text("a name"), limitedClient], expected("a name, or a name with prefixes")))
    .default([])
    .describe(
      "The clients that get their own certificate, in the output `etcdClients`: each a name, or " +
        "`{name: shop, prefixes: {/shop/: readwrite, /config/: read}}`",
    ),
};

/**
 * The lab `etcd`, which builds only the etcd cluster of the lab `overlay`. The practice nodes take
 * their settings from the lab `swarm` if that lab is built, and otherwise from the lab `overlay`.
 */
export const etcd = describeLab({
  row: 9,
  settings: z.strictObject(CLUSTER_SETTINGS),
  resolve: (own) => own,
  hosts: () => "all",
  needs: { modules: [], images: [], engine: false },
  presets: {},
});
