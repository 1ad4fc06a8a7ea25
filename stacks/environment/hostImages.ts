import * as pulumi from "@pulumi/pulumi";
import { HostImage } from "../../components/forLabs.ts";
import { ImageCopy } from "../../components/index.ts";
import { LAB_TYPE } from "../labs/index.ts";
import type { Config } from "../settings/resolved.ts";
import { type ServiceName, sourceOnHost } from "./images.ts";
import type { HostImages, LabDependencies, LabHost } from "./labDependencies.ts";

const ADVICE =
  "Hosts need a registry and Debian's package mirror. Name a registry of yours in dockernet:hostImages, " +
  "or copy the images from a local engine with dockernet:hostImages: {copy: true} (docs/guides/setup.md)";

export function hostImages(
  config: Config,
  { image, reservation }: Pick<LabDependencies, "image" | "reservation">,
): HostImages {
  // The resources that reserve subnets and host ports wait for Docker to be installed on the hosts,
  // so an image that depends on those resources also waits for Docker.
  const options = { dependsOn: reservation };

  const copy = (name: string, service: ServiceName, { ssh: host }: LabHost): ImageCopy => {
    // An image that is copied to a practice node needs no repository name, because its id is
    // enough: all practice nodes use the same type of image store, so an image has the same id on
    // every node.
    const repository = config.hosts.length > 0 ? `${service}-copy` : undefined;
    const inLab = pulumi.createUrn(name, `${LAB_TYPE}$dockernet:index:ImageCopy`);
    return new ImageCopy(
      name,
      { image: image(service), host, repository },
      { ...options, aliases: [inLab] },
    );
  };
  const pullOrBuild = (name: string, service: ServiceName, { ssh: host }: LabHost): HostImage => {
    const source = sourceOnHost(service, config.hostImages);
    return new HostImage(name, { host, repository: service, ...source, advice: ADVICE }, options);
  };

  const declared = new Map<string, ImageCopy | HostImage>();
  const imageResource = (service: ServiceName, host: LabHost): ImageCopy | HostImage => {
    const name = `${service}-${host.name}`;
    const declare = config.copiesImages ? copy : pullOrBuild;
    const resource = declared.get(name) ?? declare(name, service, host);
    declared.set(name, resource);
    return resource;
  };
  return {
    imageOn: (service, host) => imageResource(service, host).imageId,
    imageOnAll: (service, hosts) =>
      pulumi
        .all(hosts.map((host) => imageResource(service, host).reference))
        .apply(([first = ""]) => first),
  };
}
