import * as pulumi from "@pulumi/pulumi";

/**
 * Returns true if a component's Docker provider may use a different engine than the docker command
 * on the workstation does.
 */
export const isOnOtherEngine = (component: pulumi.Resource): boolean =>
  component.getProvider("docker:index/volume:Volume") !== undefined ||
  new pulumi.Config("docker").get("host") !== undefined;
