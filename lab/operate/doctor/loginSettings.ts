import type { Finding } from "../../../components/internal/index.ts";
import { hostLoginAdvice, jumpLoginAdvice } from "../../../stacks/settings/loginAdvice.ts";
import type { HostSettings } from "../../../stacks/values/fields.ts";
import type { LoginFailure, SshRefusal } from "./access.ts";

/** Returns the finding for a failed SSH login, with advice on the settings that the host lacks. */
export function explainRefusal(
  { refused, failure }: SshRefusal,
  settings: HostSettings | undefined,
): Finding {
  if (!failure || !settings) return refused;
  const advice = (failure.isJump ? jumpLoginAdvice : hostLoginAdvice)(settings, failure.step);
  if (!advice) return withDefaultUser(refused, failure, settings);
  // If the SSH server rejected all keys, the user name is probably wrong, so drop the general
  // advice to copy a key to that account. Any other login failure may have a second cause, so show
  // the general advice after the advice on the settings.
  const fix = failure.rejectsAllKeys ? advice.fix : `${advice.fix}; otherwise: ${refused.fix}`;
  return { ...refused, why: advice.cause, fix };
}

/**
 * Adds advice to set `user` if authentication failed and the settings name no user, so that the
 * login used the default user.
 */
function withDefaultUser(
  refused: Finding,
  failure: LoginFailure,
  { name, user, jump }: HostSettings,
): Finding {
  const givenUser = failure.isJump ? jump?.user : user;
  if (failure.step !== "authentication" || givenUser !== undefined) return refused;
  const missing = failure.isJump ? "jump.user" : "user, and sudo: true,";
  const advice = `if you do not log in as ${failure.user}, set ${missing} for ${name} in dockernet:hosts`;
  return { ...refused, fix: `${advice}; otherwise: ${refused.fix}` };
}
