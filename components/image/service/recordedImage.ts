import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { type RecordedResource, recordedChild } from "../../internal/pulumi/recorded.ts";
import { possibleUrns } from "../../internal/pulumi/sdk.ts";

/** Looks up the image of a `ServiceImage` in the Pulumi state. */
export const recordedImageOf = async (
  component: pulumi.Resource,
): Promise<RecordedResource<pulumi.Unwrap<docker.RemoteImageArgs>> | undefined> =>
  recordedChild(await possibleUrns(component), "docker:index/remoteImage:RemoteImage");
