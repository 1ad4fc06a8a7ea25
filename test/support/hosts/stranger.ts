import assert from "node:assert/strict";
import { run } from "../../../components/internal/util/run.ts";
import type { BareHosts } from "./bareHosts.ts";

type Hosts = Pick<BareHosts, "on" | "sshAddress" | "stranger">;

export const PINGS = 3;

/** A container on an overlay network. */
interface Target {
  readonly host: string;
  readonly container: string;
  readonly network: string;
}

interface Sender {
  /** Runs a script in the sender's network namespace. */
  readonly send: (script: string) => Promise<string>;
  /** The address of the target's host, to which the packets go. */
  readonly address: string;
}

/**
 * Sends pings as VXLAN from a machine outside the cluster to a host, and returns how many pings
 * arrive in a container of that host. By default, a stranger sends to the host's public address.
 */
export async function pingsFromStranger(
  hosts: Hosts,
  { host, container, network }: Target,
  { send, address }: Sender = {
    send: (script) => asStranger(hosts, script),
    address: hosts.sshAddress(host),
  },
): Promise<number> {
  const [{ State, NetworkSettings }] = JSON.parse(
    await hosts.on(host, `docker container inspect ${container}`),
  );
  const { IPAddress, MacAddress, NetworkID } = NetworkSettings.Networks[network];
  const tunnel = await hosts.on(
    host,
    `nsenter --net=$(ls /run/docker/netns/*-${NetworkID.slice(0, 8)}*) ip -d link show type vxlan`,
  );
  const vni = /vxlan id (\d+)/.exec(tunnel)?.[1] ?? assert.fail(tunnel);
  const received = async () => {
    const lines = (await hosts.on(host, `grep ^Icmp: /proc/${State.Pid}/net/snmp`)).split("\n");
    const [names = [], counts = []] = lines.map((line) => line.split(" "));
    return Number(counts[names.indexOf("InEchos")]);
  };

  const before = await received();
  await send(
    `ip link add tunnel up type vxlan id ${vni} remote ${address} dstport 4789
    ip address add ${IPAddress.replace(/\d+$/, "200")}/24 dev tunnel
    ip neighbour add ${IPAddress} lladdr ${MacAddress} dev tunnel
    ping -q -c ${PINGS} -i 0.2 -W 1 ${IPAddress} || [ $? = 1 ]
    ip link delete tunnel`,
  );
  return (await received()) - before;
}

/** Returns those of the TCP ports that a stranger can connect to at a host's public address. */
export async function portsOpenToStranger(
  hosts: Hosts,
  host: string,
  ports: readonly number[],
): Promise<number[]> {
  const printed = await asStranger(
    hosts,
    `for port in ${ports.join(" ")}; do
      if timeout 2 bash -c "exec 3<>/dev/tcp/${hosts.sshAddress(host)}/$port"; then echo $port; fi
    done`,
  );
  return printed.split("\n").filter(Boolean).map(Number);
}

export async function asStranger({ stranger }: Hosts, script: string): Promise<string> {
  const pid = await run("docker", ["inspect", "--format", "{{.State.Pid}}", stranger]);
  return run("nsenter", ["--target", pid, "--net", "sh", "-euc", script]);
}
