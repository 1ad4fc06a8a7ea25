import { ownIdentity } from "../../internal/pulumi/ownLabels.ts";
import { digest } from "../../internal/util/digest.ts";

/**
 * Returns an image name that only this stack uses, with a hash of `content` as the tag. The name's
 * registry is `localhost` for safety: swarm nodes try to pull an image before they use their local
 * copy, and anybody could register the name on Docker Hub.
 */
export function stackImageName(repository: string, content: unknown): string {
  const identity = ownIdentity();
  const words = `${identity.project} ${identity.stack}`.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  return `localhost/${[...words, digest(identity)].join("-")}/${repository}:${digest(content)}`;
}
