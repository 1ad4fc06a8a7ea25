import type { HostSettings } from "../../../stacks/settings/fields.ts";
import { hostLoginAdvice, jumpLoginAdvice } from "../../../stacks/settings/loginAdvice.ts";
import type { Finding } from "../../hosts/finding.ts";
import type { LoginFailure, SshRefusal } from "./access.ts";

/** The finding of a failed login, with the settings that are missing for the host. */
export function explainRefusal(
  { refused, failure }: SshRefusal,
  settings: HostSettings | undefined,
): Finding {
  if (!failure || !settings) return refused;
  const advice = (failure.isJump ? jumpLoginAdvice : hostLoginAdvice)(settings, failure.step);
  if (!advice) return withDefaultUser(refused, failure, settings);
  // Copying a key to an account that the user does not log in to would be wrong. Other failures may
  // have a second cause.
  const fix = failure.rejectsAllKeys ? advice.fix : `${advice.fix}; otherwise: ${refused.fix}`;
  return { ...refused, why: advice.cause, fix };
}

/** Names the setting `user` if the user who was refused is only a default. */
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
