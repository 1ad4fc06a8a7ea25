import * as z from "zod";
import { expected } from "../../components/internal/index.ts";

const AN_IMAGE = expected("an image such as registry.example/redis:7");
const reference = z
  .string(AN_IMAGE)
  .regex(
    /^([a-z0-9][a-z0-9.-]*(:\d+)?\/)?[a-z0-9][a-z0-9._/-]*(:\w[\w.-]*)?(@sha256:[0-9a-f]{64})?$/,
    AN_IMAGE,
  )
  .optional();

/** The schema of the setting `hostImages`, which chooses how the user's hosts get their images. */
export const hostImages = z
  .strictObject({
    copy: z
      .boolean(expected("true or false"))
      .optional()
      .describe(
        "Whether images are copied to your hosts from the local engine; " +
          "by default only if the previous update copied them",
      ),
    debian: reference.describe("Debian 12 image that your hosts build on; by default Docker Hub's"),
    nginx: reference.describe("nginx image that your hosts pull; by default Docker Hub's"),
    redis: reference.describe("redis image that your hosts pull; by default Docker Hub's"),
    tiny: reference.describe("Image that your hosts pull instead of building `images/tiny`"),
    box: reference.describe("Image that your hosts pull instead of building `images/box`"),
    web: reference.describe("Image that your hosts pull instead of building `images/web`"),
  })
  .refine(({ copy, ...references }) => !copy || Object.keys(references).length === 0, {
    error: "expected copy: true or images to pull, got both",
  });

export type HostImageSettings = z.output<typeof hostImages>;
