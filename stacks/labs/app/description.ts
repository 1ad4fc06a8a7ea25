import * as z from "zod";
import { expectSetting } from "../../../components/compose/index.ts";
import { expected, text } from "../../../components/internal/index.ts";
import { LOCAL } from "../../values/fields.ts";
import { BRIDGE_LAB_NEEDS, describeSingleHostLab } from "../describe.ts";

/** A longer time limit is most likely in milliseconds, and would let a failed `up` wait for days. */
const DAY_SEC = 86_400;

const list = (what: string) => z.array(text(what), expected(`a list such as [${what}]`));

/** The lab `app`, which runs the user's application from a Compose file. */
export const app = describeSingleHostLab({
  row: 12,
  settings: z.strictObject({
    files: list("../shop/compose.yaml")
      .default([])
      .describe("Compose files, absolute or relative to this checkout"),
    projectName: text("a name such as shop")
      .optional()
      .describe(
        "Name of the Compose project, which is the prefix of its volume names; " +
          "by default the name that Compose would choose",
      ),
    profiles: list("debug").default([]).describe("Compose profiles to activate"),
    envFiles: list("../shop/prod.env")
      .default([])
      .describe(
        "Files that define variables for the Compose files; " +
          "by default `.env` next to the first Compose file",
      ),
    variables: z
      .record(
        z.string(),
        z
          .union([z.string(), z.int(), z.boolean()], expected("a string in quotes"))
          .transform(String),
        expected("a map such as {TAG: v2}"),
      )
      .default({})
      .describe("Variables for the Compose files, which override `envFiles`, and may be secrets"),
    allowUnsetVariables: z
      .boolean(expected("true or false"))
      .default(false)
      .describe(
        "True if a variable that is not set counts as empty and gets a warning, as in Compose",
      ),
    healthTimeoutSec: z
      .int(expected("whole seconds, such as 600"))
      .min(1, expected("1 or more"))
      .max(DAY_SEC, expected(`at most ${DAY_SEC} seconds, which is a day`))
      .optional()
      .describe(
        "Seconds that `up` waits for each service to become ready; " +
          "by default 60, plus the start period and the retries of the service's health check",
      ),
    hostFolder: text("an absolute path such as /srv/shop")
      .optional()
      .describe(
        "The project's folder on the hosts, in which mounts such as `./data` are; " +
          "by default a folder that dockernet manages",
      ),
    hostData: list("data")
      .default([])
      .describe(
        "Mounted paths in the project's folder that are the host's own, and are never copied",
      ),
    placement: z
      .record(z.string(), text("the name of a host"), expected("a map such as {db: node2}"))
      .default({})
      .describe("The host of each service that does not run on `host`"),
    expect: expectSetting,
  }),
  resolve: (own) => own,
  hosts: ({ host, placement }) =>
    host === LOCAL ? undefined : [...new Set([host, ...Object.values(placement)])],
  problems: ({ files }) =>
    files.length === 0 ? ["files: expected a Compose file, such as [../shop/compose.yaml]"] : [],
  needs: { ...BRIDGE_LAB_NEEDS, images: [], hasUserImages: true },
  presets: {},
});
