import * as pulumi from "@pulumi/pulumi";

/** Whether a component's provider may use an engine that this host's docker command does not. */
export const isOnOtherEngine = (component: pulumi.Resource): boolean =>
  component.getProvider("docker:index/volume:Volume") !== undefined ||
  new pulumi.Config("docker").get("host") !== undefined;
