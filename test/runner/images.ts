import { bringImagesForRun } from "../support/images/bring.ts";
import { buildTestImage } from "../support/images/build.ts";
import { preparedImage, RELEASES, stockedImage } from "../support/images/hosts.ts";

/** The tests' own images, each with a pattern for the test files that need the image. */
const IMAGES: readonly (readonly [RegExp, () => Promise<unknown>])[] = [
  ...RELEASES.map(
    (release) => [/\/(bare-hosts|cloud-vms|own-project)\//, () => stockedImage(release)] as const,
  ),
  [/\/cloud-vms\//, () => preparedImage("bookworm", "etcd")],
  [/\/cloud-vms\//, () => preparedImage("trixie", "etcd")],
  [/\/cloud-vms\//, () => preparedImage("trixie", "docker")],
  [/\/own-project\//, () => buildTestImage("python")],
  [/\/own-project\/|\/compose-host\./, () => buildTestImage("postgres")],
  [/\/explain-package\./, () => buildTestImage("firewalls")],
  [/\/full\/(engine|own-hosts)\//, () => buildTestImage("sshd")],
];

/**
 * Builds the images of the test files on this machine's engine. Each world starts with these
 * layers, and would otherwise install the same packages again in every run.
 */
export async function buildImagesOf(files: readonly string[]): Promise<void> {
  await bringImagesForRun(["node13", "node", "box", "tiny", "web", "nginx", "redis"]);
  for (const [pattern, build] of IMAGES) {
    if (files.some((file) => pattern.test(file))) await build();
  }
}
