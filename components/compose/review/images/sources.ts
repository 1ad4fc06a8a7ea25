import type { BuiltImage } from "../../../image/service/builtImage.ts";
import { nonEmptyOrUndefined } from "../../../internal/util/lists.ts";
import { withoutUndefined } from "../../../internal/util/objects.ts";
import { extraHostsOf, runningServices } from "../../model/services.ts";
import type { Build, ComposeModel, Service } from "../../model/types.ts";

export type PullPolicy = "always" | "missing" | "never";

/**
 * Where a service's image may come from. `name` is the part of the image's Pulumi resource name
 * that is unique among the project's images.
 */
export interface ImageSources {
  readonly pulled?: {
    readonly name: string;
    readonly reference: string;
    readonly policy: PullPolicy;
  };
  readonly built?: { readonly name: string; readonly source: BuiltImage };
}

/**
 * Returns the sources of a service's image. A service may use an image that another service builds.
 * Services with the same `image` and `build` keys share one image.
 */
export function imageSourcesOf(model: ComposeModel, name: string, service: Service): ImageSources {
  const isBuilderOf = ({ image, build }: Service) =>
    build !== undefined &&
    image === service.image &&
    (!service.build || JSON.stringify(build) === JSON.stringify(service.build));
  const shared =
    service.image === undefined
      ? undefined
      : Object.entries(model.services).find(([, other]) => isBuilderOf(other));
  const [builder, { build, image, pull_policy = "build" }] = shared ?? [name, service];
  const pulled = image === undefined ? undefined : pulledImage(model, image);
  if (!build) return { pulled };
  const repository = image?.replace(/:[^:/]+$/, "") ?? `${model.name}-${builder}`.toLowerCase();
  const built = { name: `build-${builder}`, source: builtImage(model, repository, build) };
  return ["build", "never"].includes(pull_policy) ? { built } : { pulled, built };
}

/** An interval such as `daily` counts as `always`, because asking a registry downloads nothing. */
function policyOf({ pull_policy = "missing" }: Service): PullPolicy {
  if (["missing", "if_not_present"].includes(pull_policy)) return "missing";
  return ["never", "build"].includes(pull_policy) ? "never" : "always";
}

function pulledImage(model: ComposeModel, reference: string): ImageSources["pulled"] {
  const users = runningServices(model).filter(([, { image }]) => image === reference);
  const policies = users.map(([, service]) => policyOf(service));
  const policy =
    (["always", "missing"] as const).find((each) => policies.includes(each)) ?? "never";
  // In dockernet's Pulumi resource names, an @ introduces a host name.
  return { name: `image-${reference.replace("@", "-")}`, reference, policy };
}

function builtImage(model: ComposeModel, repository: string, build: Build): BuiltImage {
  const { context, dockerfile, dockerfile_inline: dockerfileText, target, args: buildArgs } = build;
  const secrets = build.secrets?.map(({ source, target: id = source }) => {
    const { file, environment } = model.secrets?.[source] ?? {};
    return withoutUndefined({ id, src: file, env: environment });
  });
  const providerInputs = withoutUndefined({
    cacheFroms: build.cache_from,
    extraHosts: nonEmptyOrUndefined(
      extraHostsOf(build)
        .map((entry) => entry.join(":"))
        .sort(),
    ),
    label: build.labels,
    networkMode: build.network,
    noCache: build.no_cache,
    pullParent: build.pull,
    secrets,
    shmSize: Number(build.shm_size) || undefined,
    tags: build.tags,
  });
  return { repository, context, dockerfile, dockerfileText, target, buildArgs, providerInputs };
}
