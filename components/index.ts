// The public API of the npm package (docs/internals/design.md). Everything else in this folder is
// internal.

import { watchDeletions } from "./host/data/deletions.ts";
import { isStartedByCli } from "./internal/pulumi/sdk.ts";

export {
  type ComposeContainer,
  type ComposeExpectation,
  ComposeProject,
  type ComposeProjectArgs,
} from "./compose/ComposeProject.ts";
export type { ComposeHostPaths } from "./compose/plan/types.ts";
export type { ComposeSource } from "./compose/read/readProject.ts";
export type {
  ContainerFile,
  Device,
  Healthcheck,
  Limits,
  Logging,
  Mount,
  NetworkPlace,
  SecretFile,
  Ulimit,
} from "./container/args/parts.ts";
export { Container, type ContainerArgs, type Publish } from "./container/Container.ts";
export { HitCounter, type HitCounterArgs } from "./container/HitCounter.ts";
export { LinkedContainer, type LinkedContainerArgs } from "./container/LinkedContainer.ts";
export type { EtcdClient } from "./etcd/args/clients.ts";
export type { EtcdArchive, EtcdPackage } from "./etcd/args/settings.ts";
export {
  type EtcdClientCredentials,
  EtcdCluster,
  type EtcdClusterArgs,
  type EtcdClusterMember,
  type EtcdOfHostsArgs,
} from "./etcd/EtcdCluster.ts";
export type { EtcdMemberPlace, EtcdSettings } from "./etcd/EtcdMember.ts";
export { DockerEngine, type DockerEngineArgs } from "./host/DockerEngine.ts";
export type { DockerArchive } from "./host/docker/source.ts";
export {
  type Host,
  HostScript,
  type HostScriptArgs,
  type JumpHost,
  type PinnedConnection,
  type SshHost,
} from "./host/HostScript.ts";
export { RemoteEngine, type RemoteEngineArgs } from "./host/RemoteEngine.ts";
export { SshKey, type SshKeyArgs } from "./host/SshKey.ts";
export { ImageCopy, type ImageCopyArgs } from "./image/ImageCopy.ts";
export { type PackagedImage, packagedImage } from "./image/packagedImage.ts";
export { type RegistryImage, ServiceImage, type ServiceImageArgs } from "./image/ServiceImage.ts";
export type { BuiltImage } from "./image/service/builtImage.ts";
export type { Checksums } from "./internal/util/archives.ts";
export { BridgeNetwork, type BridgeNetworkArgs } from "./network/BridgeNetwork.ts";
export { MacvlanNetwork, type MacvlanNetworkArgs } from "./network/MacvlanNetwork.ts";
export {
  NetworkNamespace,
  type NetworkNamespaceArgs,
} from "./network/NetworkNamespace.ts";
export { OutsideHost, type OutsideHostArgs } from "./network/OutsideHost.ts";
export { type VethEnd, VethPair, type VethPairArgs } from "./network/VethPair.ts";
export {
  ClusterStoreEngine,
  type ClusterStoreEngineArgs,
} from "./overlay/ClusterStoreEngine.ts";
export { EndpointRelease, type EndpointReleaseArgs } from "./overlay/EndpointRelease.ts";
export {
  type OverlayEngine,
  OverlayNetwork,
  type OverlayNetworkArgs,
} from "./overlay/OverlayNetwork.ts";
export { PracticeNode, type PracticeNodeArgs } from "./practice/PracticeNode.ts";
export { Reachability, type ReachabilityArgs } from "./reachability/Reachability.ts";
export type { SwarmPlace } from "./swarm/cluster/settings.ts";
export {
  SwarmCluster,
  type SwarmClusterArgs,
  type SwarmNode,
  type SwarmOfHostsArgs,
} from "./swarm/SwarmCluster.ts";
export {
  type NetworkOfClusterArgs,
  SwarmNetwork,
  type SwarmNetworkArgs,
  type SwarmNetworkUser,
} from "./swarm/SwarmNetwork.ts";
export {
  type ServiceFile,
  type ServiceOfClusterArgs,
  SwarmService,
  type SwarmServiceArgs,
} from "./swarm/SwarmService.ts";
export type { ServicePolicy, ServicePort } from "./swarm/service/args.ts";
export type { ServiceFilePlace } from "./swarm/service/files.ts";

// The ledger must see the resources that come before the first component too.
if (isStartedByCli()) watchDeletions();
