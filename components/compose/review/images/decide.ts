import type { PullAction } from "../../../image/service/pull.ts";
import type { RegistryAnswer } from "../../../image/service/registry.ts";
import type { ImageIdentity } from "../../../internal/util/inspected.ts";
import type { PullPolicy } from "./sources.ts";

/** What is known about an image that may be pulled. Each function takes a round trip. */
export interface ImageFacts {
  readonly reference: string;
  readonly policy: PullPolicy;
  /** True if the workstation may have a login for the image's registry. */
  readonly hasLogin: boolean;
  /** The id of the image that an earlier update has pulled. */
  readonly pulledId: string | undefined;
  /** Set if the service has the key `build` too. `done` if an earlier update has built the image. */
  readonly build: "possible" | "done" | undefined;
  inspect(image: string): Promise<ImageIdentity | undefined>;
  askRegistry(): Promise<RegistryAnswer>;
}

export interface ImageDecision {
  readonly action: PullAction | "build";
  readonly note?: string;
  readonly warning?: string;
  /** Stops the update before any change. */
  readonly problem?: string;
}

/** Decides how an update gets an image, with as few round trips as the policy allows. */
export async function decideImage(facts: ImageFacts): Promise<ImageDecision> {
  const { reference, policy, hasLogin, pulledId, build, inspect } = facts;
  if (policy === "never") return useEngineImage(facts);
  const seeksUpdate = policy === "always" && !reference.includes("@");
  if (build === "done" && !seeksUpdate) return { action: "build" };
  const mayBuild = build !== undefined && pulledId === undefined;
  if (!seeksUpdate && pulledId !== undefined && !hasLogin) return { action: "keep" };

  const tagged = await inspect(reference);
  if (mayBuild && (!tagged || build === "done")) {
    const answer = await facts.askRegistry();
    if (answer.kind !== "found")
      return {
        action: "build",
        warning: `${reference} is built, because it cannot be pulled: ${answer.reason}`,
      };
  }
  if (seeksUpdate && (tagged || pulledId)) {
    const current = pulledId && pulledId !== tagged?.Id ? await inspect(pulledId) : tagged;
    return updateIfNewer(facts, current);
  }
  return { action: tagged ? "keep" : "pull" };
}

/** Decides for an engine that cannot be asked: in a preview before its host exists, or in mocks. */
export function presumeImage({
  policy,
  pulledId,
  build,
}: Omit<ImageFacts, "inspect" | "askRegistry">): ImageDecision {
  if (build === "done") return { action: "build" };
  return { action: !pulledId && policy !== "never" ? "pull" : "keep" };
}

async function useEngineImage({
  reference,
  pulledId,
  inspect,
}: ImageFacts): Promise<ImageDecision> {
  const tagged = await inspect(reference);
  if (!tagged) {
    const problem =
      `the engine does not have ${reference}, and pull_policy forbids a pull. ` +
      "Load or build the image on that engine, or remove pull_policy";
    return { action: "keep", problem };
  }
  if (pulledId === undefined || pulledId === tagged.Id) return { action: "keep" };
  return { action: "follow tag", note: `the engine has a new image for ${reference}` };
}

async function updateIfNewer(
  { reference, askRegistry }: ImageFacts,
  current: ImageIdentity | undefined,
): Promise<ImageDecision> {
  const answer = await askRegistry();
  if (answer.kind === "found") {
    const isCurrent = current?.RepoDigests?.some((each) => each.endsWith(`@${answer.digest}`));
    if (isCurrent) return { action: "keep" };
    return { action: "update", note: `the registry has a new image for ${reference}` };
  }
  if (answer.kind === "silent")
    return {
      action: "keep",
      warning: `keeping ${reference}, because its registry does not answer: ${answer.reason}`,
    };
  const problem = `the registry refuses ${reference}: ${answer.reason}. ${adviceOn(answer.reason)}`;
  return { action: "keep", problem };
}

function adviceOn(refusal: string): string {
  const wayOut = "To use the image that the engine has, set pull_policy: never";
  if (/too ?many ?requests/i.test(refusal))
    return `Try again later, or run docker login on this workstation. ${wayOut}`;
  const isAboutLogin = /unauthorized|authenticat|basic auth|denied|forbidden/i.test(refusal);
  return isAboutLogin ? `Run docker login on this workstation. ${wayOut}` : wayOut;
}
