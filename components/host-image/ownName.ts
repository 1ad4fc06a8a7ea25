import { ownIdentity } from "../lib/pulumi/ownLabels.ts";
import { digest } from "../lib/util/digest.ts";

/**
 * A name of an image that only this stack uses; its tag stands for `content`. Its registry is
 * `localhost`, because a swarm's nodes try to pull every name before they use their own image, and
 * anybody can register a name on Docker Hub.
 */
export function ownName(repository: string, content: unknown): string {
  const identity = ownIdentity();
  const words = `${identity.project} ${identity.stack}`.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  return `localhost/${[...words, digest(identity)].join("-")}/${repository}:${digest(content)}`;
}
