// The public API of the npm package (docs/internals/design.md). Everything else in this folder is
// internal.
export { BridgeNetwork, type BridgeNetworkArgs } from "./BridgeNetwork.ts";
export { Container, type ContainerArgs, type Publish } from "./Container.ts";
export {
  ClusterStoreEngine,
  type ClusterStoreEngineArgs,
} from "./cluster-store-engine/ClusterStoreEngine.ts";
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
} from "./container/parts.ts";
export { DockerEngine, type DockerEngineArgs } from "./docker-engine/DockerEngine.ts";
export type { DockerArchive } from "./docker-engine/source.ts";
export { EndpointRelease, type EndpointReleaseArgs } from "./endpoint-release/EndpointRelease.ts";
export {
  EtcdCluster,
  type EtcdClusterArgs,
  type EtcdClusterMember,
} from "./etcd-cluster/EtcdCluster.ts";
export type { EtcdMemberPlace, EtcdSettings } from "./etcd-cluster/EtcdMember.ts";
export type { EtcdArchive, EtcdPackage } from "./etcd-cluster/settings.ts";
export { HitCounter, type HitCounterArgs } from "./HitCounter.ts";
export {
  type Host,
  HostScript,
  type HostScriptArgs,
  type JumpHost,
  type PinnedConnection,
  type SshHost,
} from "./host-script/HostScript.ts";
export { ImageCopy, type ImageCopyArgs } from "./image-copy/ImageCopy.ts";
export type { Checksums } from "./lib/util/archives.ts";
export { LinkedContainer, type LinkedContainerArgs } from "./linked-container/LinkedContainer.ts";
export { MacvlanNetwork, type MacvlanNetworkArgs } from "./MacvlanNetwork.ts";
export {
  NetworkNamespace,
  type NetworkNamespaceArgs,
} from "./network-namespace/NetworkNamespace.ts";
export { OutsideHost, type OutsideHostArgs } from "./OutsideHost.ts";
export {
  type OverlayEngine,
  OverlayNetwork,
  type OverlayNetworkArgs,
} from "./overlay-network/OverlayNetwork.ts";
export { type PackagedImage, packagedImage } from "./packagedImage.ts";
export { PracticeNode, type PracticeNodeArgs } from "./practice-node/PracticeNode.ts";
export { RemoteEngine, type RemoteEngineArgs } from "./RemoteEngine.ts";
export { Reachability, type ReachabilityArgs } from "./reachability/Reachability.ts";
export { type RegistryImage, ServiceImage, type ServiceImageArgs } from "./ServiceImage.ts";
export type { BuiltImage } from "./service-image/builtImage.ts";
export { SshKey, type SshKeyArgs } from "./ssh-key/SshKey.ts";
export {
  SwarmCluster,
  type SwarmClusterArgs,
  type SwarmNode,
} from "./swarm-cluster/SwarmCluster.ts";
export type { SwarmPlace } from "./swarm-cluster/settings.ts";
export {
  SwarmNetwork,
  type SwarmNetworkArgs,
  type SwarmNetworkUser,
} from "./swarm-network/SwarmNetwork.ts";
export type { ServicePolicy, ServicePort } from "./swarm-service/args.ts";
export type { ServiceFilePlace } from "./swarm-service/files.ts";
export {
  type ServiceFile,
  SwarmService,
  type SwarmServiceArgs,
} from "./swarm-service/SwarmService.ts";
export { type VethEnd, VethPair, type VethPairArgs } from "./veth-pair/VethPair.ts";
