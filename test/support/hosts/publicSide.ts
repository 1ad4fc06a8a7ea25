import { hostAddress } from "../../../components/internal/util/cidr.ts";
import { run } from "../../../components/internal/util/run.ts";

/**
 * How a cloud gives a VM its public address.
 * - two-interfaces: on an interface beside the private interface, as at Hetzner and DigitalOcean.
 * - nat: on no interface; the cloud translates the address to the private address, as at AWS and GCP.
 */
export type CloudShape = "two-interfaces" | "nat";

/** No real host has an address of this range (RFC 5737). */
export const PUBLIC_SUBNET = "198.51.100.0/24";
const BRIDGE = "test-public";

export const publicAddress = (number: number): string => hostAddress(PUBLIC_SUBNET, number);

interface Machine {
  readonly container: string;
  readonly privateAddress: string;
}

/** Creates a Docker network that stands in for the Internet. */
export async function makePublicSide(network: string, shape: CloudShape) {
  const sh = (script: string) => run("sh", ["-euc", script]);
  // Docker would drop the packets of an internal network that have an address of another subnet.
  const ways = shape === "nat" ? [`-i ${BRIDGE}`, `-o ${BRIDGE}`] : [`-i ${BRIDGE} -o ${BRIDGE}`];
  const forwarding = (verb: string) =>
    sh(ways.map((way) => `iptables ${verb} DOCKER-USER ${way} -j ACCEPT`).join("\n"));
  // On an internal network, Docker neither masquerades a sender nor changes a host's default route.
  await sh(
    `docker network create --internal --subnet ${PUBLIC_SUBNET} --opt com.docker.network.bridge.name=${BRIDGE} ${network}`,
  );
  await forwarding("-I");
  const undoScripts = new Map<string, string>();

  async function release(container: string): Promise<void> {
    await sh(undoScripts.get(container) ?? ":");
    undoScripts.delete(container);
  }

  return {
    network,
    /** Gives a machine a public address, in place of its former public address. */
    async assign({ container, privateAddress }: Machine, address: string) {
      await release(container);
      if (shape === "two-interfaces") {
        await sh(`docker network connect --ip ${address} ${network} ${container}`);
        undoScripts.set(container, `docker network disconnect --force ${network} ${container}`);
        return;
      }
      const translation = (ipVerb: string, ruleVerb: string) =>
        `ip address ${ipVerb} ${address}/32 dev ${BRIDGE}
        for chain in PREROUTING OUTPUT; do
          iptables -t nat ${ruleVerb} $chain -d ${address} -j DNAT --to-destination ${privateAddress}
        done`;
      await sh(translation("add", "-I"));
      undoScripts.set(container, translation("delete", "-D"));
    },
    release,
    async remove() {
      await forwarding("-D");
      await run("docker", ["network", "rm", network]);
    },
  };
}
