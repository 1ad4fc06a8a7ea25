import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { possibleUrns } from "../../internal/pulumi/sdk.ts";
import { type RecordedOutputs, recordedChild } from "../../internal/state/fromSdk.ts";

/** Looks up the image of a `ServiceImage` in the Pulumi state. */
export const recordedImageOf = async (
  component: pulumi.Resource,
): Promise<RecordedOutputs<pulumi.Unwrap<docker.RemoteImageArgs>> | undefined> =>
  recordedChild(await possibleUrns(component), "docker:index/remoteImage:RemoteImage");
