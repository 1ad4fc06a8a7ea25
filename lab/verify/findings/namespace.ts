import { type Finding, problem, sh, withHostInFixes } from "../../../components/internal/index.ts";
import type { Interface } from "../../hosts/interfaces.ts";
import { netnsExec } from "../../hosts/netnsExec.ts";
import { observe } from "../../hosts/observe.ts";
import { interfaceDown } from "../../network/faults/interfaceDown.ts";
import { neighbourFaults } from "../../network/faults/routes.ts";
import { upWithRefreshCommand } from "./context.ts";
import { type ExpectedVethEnd, expectedVethEnds } from "./expected.ts";
import { skippingUnseen } from "./unseen.ts";

const LOOPBACK = { interface: "lo", address: "127.0.0.1/8" };

export const namespaceFaults = skippingUnseen(async (context, host, name) => {
  const seen = observe(host.session);
  if (!(await seen.namespaces()).includes(name)) {
    const what =
      `there is no network namespace ${name} on ${host.name}: ` +
      "it was deleted, or the host was rebooted";
    return [problem("namespace-missing", what, upWithRefreshCommand(context))];
  }
  const inside = await seen.inside(name);
  const ends = expectedVethEnds(context.outputs.topology, name, host.on);
  if (!ends) return [];
  const unexpected = inside.filter(
    (each) => each.name !== "lo" && !ends.some((end) => end.interface === each.name),
  );
  return withHostInFixes(host.on, [
    ...addressFaults(name, inside, LOOPBACK),
    ...ends.flatMap((end) => [...carrierFaults(inside, end), ...addressFaults(name, inside, end)]),
    ...unexpected.map((each) => {
      const what = `the namespace ${name} has an unexpected interface: ${each.name}`;
      return problem("interface-extra", what, sh`ip -n ${name} link delete ${each.name}`);
    }),
    ...(await neighbourFaults(host, name, netnsExec(name))),
  ]);
});

/**
 * Reports an interface that is down. Both ends of a veth pair produce an identical finding, so that
 * the fault is shown only once.
 */
const downFault = (namespace: string, name: string, otherEnd: string | undefined): Finding =>
  interfaceDown({ role: "in a namespace", name, namespace, otherEnd });

const carrierFaults = (
  inside: readonly Interface[],
  { interface: own, other }: ExpectedVethEnd,
): Finding[] =>
  inside.some((each) => each.name === own && each.state === "unplugged")
    ? [downFault(other.namespace, other.interface, own)]
    : [];

/** Returns the faults of an interface that must exist, be up, and have exactly one address. */
function addressFaults(
  namespace: string,
  inside: readonly Interface[],
  wanted: Omit<ExpectedVethEnd, "other"> & Partial<ExpectedVethEnd>,
): Finding[] {
  const found = inside.find((each) => each.name === wanted.interface);
  const subject = `${wanted.interface} in the namespace ${namespace}`;
  if (!found) {
    const what =
      `${subject} is missing: deleting either end of a veth pair, or its namespace, ` +
      "deletes both ends";
    return [problem("interface-missing", what)];
  }
  const { state, addresses } = found;
  const mismatch =
    addresses.length > 1
      ? `there are ${addresses.length} addresses on ${subject}, but the lab gives it one`
      : `${subject} has the wrong address`;
  const ip = sh`ip -n ${namespace}`;

  const faults: Finding[] = [];
  if (state === "down") {
    faults.push(downFault(namespace, wanted.interface, wanted.other?.interface));
  }
  if (!addresses.includes(wanted.address)) {
    const fix = sh`${ip} address add ${wanted.address} dev ${wanted.interface}`;
    faults.push(problem("address-missing", `${subject} lacks the address ${wanted.address}`, fix));
  }
  for (const address of addresses) {
    if (address === wanted.address) continue;
    const fix = sh`${ip} address del ${address} dev ${wanted.interface}`;
    faults.push(problem("address-extra", `${mismatch}: ${address} is not the lab's address`, fix));
  }
  return faults;
}
