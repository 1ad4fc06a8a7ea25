import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";

/** A program whose containers are recorded as releases have done: without a trigger, a time to stop, or kept volumes. */
export const asReleased = (program: () => Promise<unknown>) => async () => {
  pulumi.runtime.registerStackTransformation(({ resource, props, opts }) =>
    docker.Container.isInstance(resource)
      ? {
          props: { ...props, destroyGraceSeconds: undefined, removeVolumes: undefined },
          opts: { ...opts, replacementTrigger: undefined },
        }
      : undefined,
  );
  await program();
};
