import { type Interface, interfacesOf } from "../../hosts/interfaces.ts";
import { hasAddress, observe } from "../../hosts/observe.ts";
import { VXLAN_BYTES } from "../../hosts/overlayFacts.ts";
import { ECHO_BYTES } from "../../hosts/ping.ts";
import { ProbeError } from "../../hosts/probeError.ts";
import { running } from "../../hosts/required.ts";
import type { HostSessions } from "../../hosts/session.ts";

/**
 * The size of a ping that fills a packet of a container's overlay network, and whether the hosts
 * carry that. A ping alone cannot tell: after one was too large, the kernel remembers the path's
 * MTU for some minutes, and fragments the next.
 */
export async function overlayFit(
  sessions: HostSessions,
  { container, on }: { readonly container: string; readonly on?: string | undefined },
  address: string,
  hosts: Readonly<Record<string, string>>,
): Promise<{ readonly size: number; readonly problem: string | undefined }> {
  const session = sessions(on);
  const mtu = mtuAt(await observe(session).inside(await running(session, container)), address);
  const problems = Object.entries(hosts).map(async ([name, own]) => {
    const carried = mtuAt(await interfacesOf(sessions(name)), own);
    return mtu + VXLAN_BYTES > carried
      ? `the overlay's MTU is ${mtu}, too large for the MTU ${carried} of ${name}; set the lab's mtu to ${carried}`
      : undefined;
  });
  return { size: mtu - ECHO_BYTES, problem: (await Promise.all(problems)).find(Boolean) };
}

function mtuAt(interfaces: readonly Interface[], address: string): number {
  const mtu = interfaces.find((each) => hasAddress(each, address))?.link.mtu;
  if (mtu === undefined) throw new ProbeError(`no interface has the address ${address}`);
  return mtu;
}
