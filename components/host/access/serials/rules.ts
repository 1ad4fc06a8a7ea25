import { createHash } from "node:crypto";
import type { Issue, LeftToken } from "../../../internal/state/records/vm.ts";

// Decides from Pulumi's steps and a machine's answer which machine is behind a cloud's id.

export interface Answer {
  /** Undefined if the state has no token for the VM, or if the token's folder is unreadable. */
  readonly hasToken: boolean | undefined;
  /** True if the machine has no container, no volume and no file of dockernet. */
  readonly isBlank: boolean;
  readonly canTakeToken: boolean;
}

export interface Evidence {
  /** The issue of the step `NAME-serial`, which Pulumi replaces along with the VM. */
  readonly issued: Issue;
  /** The token that the state records, which may be on a predecessor of the VM. */
  readonly left: LeftToken | undefined;
  /** True if the state records an etcd member, a swarm node or containers under `issued`. */
  readonly hadObjects: boolean;
  /** Undefined if the VM is silent, or was not asked. */
  readonly answer: Answer | undefined;
}

/**
 * Returns the issue for the machine after `former`. The result is derived, so that a preview, its
 * update, and the next update after a skipped step all agree on the new serial.
 */
export function successorOf(former: Issue, id: string, cause: "replaced" | "empty"): Issue {
  const hash = createHash("sha256").update(JSON.stringify([former.token, id, cause]));
  return issueOf(id, hash.digest("hex"));
}

/** `digits` are at least 48 random hexadecimal digits. */
export const issueOf = (id: string, digits: string): Issue => ({
  id,
  serial: digits.slice(0, 16),
  token: digits.slice(16, 48),
});

/** Returns the issue of the machine that is behind the VM's id now. */
export function presentIssue({ issued, left, hadObjects, answer }: Evidence): Issue {
  if (!left) {
    const hasLostObjects = hadObjects && answer?.isBlank && answer.canTakeToken;
    return hasLostObjects ? successorOf(issued, issued.id, "empty") : issued;
  }
  if (left.id !== issued.id) return issued;
  // Pulumi deletes the step `NAME-serial` before the VM, and the VM's deletion may then fail.
  if (answer?.hasToken) return left;
  const hasPulumiReplacedVm = left.issuedToken !== issued.token;
  if (hasPulumiReplacedVm) return issued;
  // After `refresh` or `--target`, only a missing token shows a new machine. Silence shows nothing.
  return answer?.hasToken === false ? successorOf(left, issued.id, "empty") : left;
}
