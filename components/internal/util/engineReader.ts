import { hostAddress } from "./cidr.ts";
import { forTerminal } from "./controlCharacters.ts";
import { GWBRIDGE } from "./dockerNames.ts";
import {
  type InspectedContainer,
  type InspectedNetwork,
  type SwarmMembership,
  withoutEmptyHealth,
} from "./inspected.ts";
import { inspectObjects, type ObjectKind } from "./inspectObjects.ts";

/** The questions to a Docker engine that both a Pulumi program and the `lab` command ask. */
export abstract class EngineReader {
  /** The address at which this machine logs in to the engine's host, if over SSH. */
  abstract readonly sshAddress: string | undefined;

  /** Runs a command where the docker command reaches the engine. Throws if the command fails. */
  protected abstract read(words: readonly string[]): Promise<string>;

  /** Inspects a container by its name or full id. Returns undefined if there is no such container. */
  abstract inspect(container: string): Promise<InspectedContainer | undefined>;

  /** Inspects the named networks, and leaves out a network that does not exist. */
  inspectNetworks(names: readonly string[]): Promise<readonly InspectedNetwork[]> {
    return this.existing("network", names);
  }

  /**
   * Returns the host's IPv4 addresses on the named networks. For an overlay network, the result is
   * the host's address on docker_gwbridge, the bridge for outbound traffic.
   */
  async bridgeGateways(names: readonly string[]): Promise<string[]> {
    const networks = await this.inspectNetworks(names);
    const leadsOutside = networks.some(({ Driver, Internal }) => Driver === "overlay" && !Internal);
    const outward = leadsOutside ? await this.inspectNetworks([GWBRIDGE]) : [];
    return [...networks, ...outward]
      .filter(({ Driver }) => Driver === "bridge")
      .flatMap(({ IPAM }) => IPAM.Config ?? [])
      .filter(({ Subnet }) => !Subnet.includes(":"))
      .map(({ Subnet, Gateway }) => Gateway ?? hostAddress(Subnet, 1));
  }

  async swarm(): Promise<SwarmMembership> {
    const info: { Swarm?: SwarmMembership; ServerErrors?: string[] } = JSON.parse(
      await this.read(["docker", "info", "--format", "{{json .}}"]),
    );
    // `docker info` may exit with code 0 although the engine has not answered.
    if (!info.Swarm?.LocalNodeState)
      throw new Error(forTerminal(info.ServerErrors?.[0] ?? "no answer"));
    return info.Swarm;
  }

  protected async existingContainers(names: readonly string[]): Promise<InspectedContainer[]> {
    const found = await this.existing<InspectedContainer>("container", names);
    return found.map(withoutEmptyHealth);
  }

  protected async existing<T>(kind: ObjectKind, names: readonly string[]): Promise<readonly T[]> {
    return JSON.parse(await inspectObjects((command) => this.read(command), kind, names));
  }
}
