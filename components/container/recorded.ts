import type * as docker from "@pulumi/docker";
import type * as pulumi from "@pulumi/pulumi";
import { type Recorded as RecordedResource, recordedAs, recordedOfType } from "../lib/recorded.ts";

export const CONTAINER_TYPE = "docker:index/container:Container";

export type ContainerOutputs = pulumi.Unwrap<docker.ContainerArgs & Pick<docker.Container, "id" | "networkDatas">>;

/** A container as the state had it when this run began. */
export type Recorded = RecordedResource<ContainerOutputs> & { readonly id: string };

export const recordedContainers = async (): Promise<readonly Recorded[]> =>
  (await recordedOfType<ContainerOutputs>(CONTAINER_TYPE)).filter(hasId);

/** The container of a component, by the name of the resource. */
export async function recordedContainer(name: string, component: pulumi.Resource): Promise<Recorded | undefined> {
  const found = await recordedAs<ContainerOutputs>(CONTAINER_TYPE, name, component);
  return found && hasId(found) ? found : undefined;
}

const hasId = (each: RecordedResource<ContainerOutputs>): each is Recorded => Boolean(each.id);
