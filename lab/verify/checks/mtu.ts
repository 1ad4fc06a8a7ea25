import { type Interface, interfacesOf } from "../../hosts/interfaces.ts";
import { hasAddress, observe } from "../../hosts/observe.ts";
import { VXLAN_BYTES } from "../../hosts/overlayFacts.ts";
import { ECHO_BYTES } from "../../hosts/ping.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { requireRunningContainer } from "../../hosts/required.ts";
import type { HostSessions } from "../../hosts/session.ts";

/**
 * Returns the ping size that fills a packet on a container's overlay network, and a problem if any
 * host's MTU is too small for that packet. A ping alone cannot detect the problem: after one
 * oversized packet, the kernel caches the path MTU for some minutes and fragments later packets.
 */
export async function checkOverlayMtu(
  sessions: HostSessions,
  { container, on }: { readonly container: string; readonly on?: string | undefined },
  address: string,
  hosts: Readonly<Record<string, string>>,
): Promise<{ readonly size: number; readonly problem: string | undefined }> {
  const session = sessions(on);
  const interfaces = await observe(session).inside(
    await requireRunningContainer(session, container),
  );
  const mtu = mtuAt(interfaces, address);
  const problems = Object.entries(hosts).map(async ([name, hostAddress]) => {
    const hostMtu = mtuAt(await interfacesOf(sessions(name)), hostAddress);
    return mtu + VXLAN_BYTES > hostMtu
      ? `the overlay's MTU is ${mtu}, too large for the MTU ${hostMtu} of ${name}; ` +
          `set the lab's mtu to ${hostMtu}`
      : undefined;
  });
  return { size: mtu - ECHO_BYTES, problem: (await Promise.all(problems)).find(Boolean) };
}

function mtuAt(interfaces: readonly Interface[], address: string): number {
  const mtu = interfaces.find((each) => hasAddress(each, address))?.link.mtu;
  if (mtu === undefined) throw new ProbeError(`no interface has the address ${address}`);
  return mtu;
}
