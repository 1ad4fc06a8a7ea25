import { type ShellWords, sh as shell, withoutPrefix } from "../../../components/internal/index.ts";
import { LabError } from "../../hosts/errors.ts";
import { environmentOwnerMark } from "../../verify/declared/ours.ts";
import { memberNodeOf } from "../../verify/declared/outputs.ts";
import type { EnvironmentContext } from "../../verify/findings/context.ts";
import { inspectOwnedObject, type OwnedObject } from "./objects.ts";

/**
 * The two shell scripts of a drill: `apply` injects a fault on a host, and `undo` removes the
 * fault. Both scripts may call the functions in undo.sh. `undo` is safe to run after a partial
 * `apply`, after a manual repair, and more than once. No change that `apply` makes survives a
 * reboot.
 */
export interface FaultScripts {
  readonly on: string | undefined;
  readonly apply: string;
  readonly undo: string;
}

/**
 * Inspects an environment and returns the scripts for a drill's fault, without running the scripts.
 */
export type FaultPlanner = (context: EnvironmentContext) => Promise<FaultScripts>;

/**
 * A template tag that builds shell code with every value quoted. Throws if a value is undefined,
 * which means that an interface or address that the drill needs is missing.
 */
function sh(code: TemplateStringsArray, ...values: readonly (ShellWords | undefined)[]): string {
  if (values.every((value) => value !== undefined)) return String(shell(code, ...values));
  throw new LabError("the lab is not in the state that this drill expects; run npx lab recover");
}

/**
 * Plans a fault inside a container, namespace or network. The fault disappears when that object is
 * removed, so both scripts first test that the object still exists.
 */
const faultIn =
  (
    base: string,
    plan: (object: OwnedObject) => readonly [apply: string, undo: string],
  ): FaultPlanner =>
  async (context) => {
    const object = await inspectOwnedObject(context, base);
    const [apply, undo] = plan(object);
    const objectExists = sh`${object.isThere} && has_link ${object.device.name} ${object.enter}`;
    return {
      on: object.host.on,
      apply: `${objectExists} || exit 1\n${apply}`,
      undo: `if ${objectExists}; then\n${undo}\nfi`,
    };
  };

/**
 * Plans a drill's fault that needs details of a second container, namespace or network, such as its
 * address. Looks up that object by its name in the tutorial (`base`), and passes the object to the
 * callback `plan`.
 */
export const withOtherObject =
  (base: string, plan: (other: OwnedObject) => FaultPlanner): FaultPlanner =>
  async (context) =>
    plan(await inspectOwnedObject(context, base))(context);

export const addressOf = ({ device }: OwnedObject): string =>
  withoutPrefix(device.addresses[0] ?? "");

/**
 * Returns two `ip link set` commands: the first gives an interface the `broken` setting, and the
 * second restores the `healthy` setting. Both settings use the syntax of ip-link(8).
 */
const setLink = (
  enter: readonly string[],
  name: string | undefined,
  broken: string,
  healthy: string,
) =>
  [
    sh`${enter} ip link set dev ${name} ${broken.split(" ")}`,
    sh`${enter} ip link set dev ${name} ${healthy.split(" ")}`,
  ] as const;

export const loopbackDown = (base: string): FaultPlanner =>
  faultIn(base, ({ enter }) => setLink(enter, "lo", "down", "up"));
export const ownInterfaceDown = (base: string): FaultPlanner =>
  faultIn(base, ({ enter, device }) => setLink(enter, device.name, "down", "up"));
export const hostVethDown = (base: string): FaultPlanner =>
  faultIn(base, ({ peer }) => setLink([], peer?.name, "down", "up"));

/**
 * Plans a fault that detaches the host's end of a container's veth pair from its bridge. If
 * `bridge` is given, the veth is attached to that bridge instead.
 */
export const detachedFromBridge = (base: string, bridge?: string): FaultPlanner =>
  faultIn(base, ({ peer }) =>
    setLink([], peer?.name, bridge ? `master ${bridge}` : "nomaster", `master ${peer?.master}`),
  );

export const tunnelUnplugged = (base: string): FaultPlanner =>
  faultIn(base, ({ enter, device }) =>
    setLink(enter, device.name, "nomaster", `master ${device.master}`),
  );

/**
 * Plans a fault that removes the IP address from an object's interface. If `prefix` is given, the
 * address is added again with that prefix length.
 */
export const readdressed = (base: string, prefix?: number): FaultPlanner =>
  faultIn(base, (object) => {
    const { enter, device } = object;
    const address = (verb: string, which = device.addresses[0]) =>
      sh`${enter} ip address ${verb} ${which} dev ${device.name}`;
    // Docker gives a bridge a broadcast address, so the undo script must restore the broadcast too.
    const broadcast = device.kind === "bridge" ? " broadcast +" : "";
    if (prefix === undefined) return [address("del"), `${address("replace")}${broadcast}`];
    const wrong = `${addressOf(object)}/${prefix}`;
    const isWrong = sh`says ${` ${wrong} `} ${enter} ip -o address show dev ${device.name}`;
    return [
      `${address("del")}\n${address("add", wrong)}`,
      `if ${isWrong}; then ${address("del", wrong)}; fi\n${address("replace")}`,
    ];
  });

/**
 * Wraps a fault that removes the host's route to a Docker network. Adds an `unreachable` route for
 * the duration of the drill, so that packets for the network's subnet do not leave the host by the
 * default route.
 */
export const withUnreachableRoute =
  (base: string, plan: (base: string) => FaultPlanner): FaultPlanner =>
  async (context) => {
    const [{ subnet }, change] = await Promise.all([
      inspectOwnedObject(context, base),
      plan(base)(context),
    ]);
    const route = sh`unreachable ${subnet} metric 65535`;
    return {
      ...change,
      apply: `ip route add ${route}\n${change.apply}`,
      undo: `${change.undo}\nif says / ip route show type ${route}; then ip route del ${route}; fi`,
    };
  };

export const noDefaultRoute = (base: string): FaultPlanner =>
  faultIn(base, ({ enter, gateway, device }) => [
    sh`${enter} ip route del default`,
    sh`${enter} ip link set dev ${device.name} up; ${enter} ip route replace default via ${gateway}`,
  ]);

/**
 * Plans a fault that adds a permanent ARP entry with a wrong MAC address for the object `other`.
 * The MAC address is from the range reserved for documentation (RFC 7042).
 */
export const wrongNeighbour = (base: string, other: string): FaultPlanner =>
  withOtherObject(other, (far) =>
    faultIn(base, ({ enter, device }) => [
      sh`${enter} ip neigh replace ${addressOf(far)} dev ${device.name} lladdr 00:00:5e:00:53:01 nud permanent`,
      sh`${enter} ip neigh flush to ${addressOf(far)} nud permanent`,
    ]),
  );

export const extraInterface = (base: string): FaultPlanner =>
  faultIn(base, ({ enter }) => [
    sh`${enter} ip link add eth9 type bridge`,
    sh`if has_link eth9 ${enter}; then ${enter} ip link delete eth9; fi`,
  ]);

/** Plans a fault that comments out the line for `alias` in a container's /etc/hosts. */
export const nameRemoved = (base: string, alias: string): FaultPlanner =>
  faultIn(base, ({ name }) => [
    sh`edit_hosts ${name} ${`/${alias}/s/^/#/`}`,
    sh`edit_hosts ${name} ${`/${alias}/s/^#//`}`,
  ]);

/**
 * Plans a fault that adds a line to a container's /etc/hosts, so that `alias` wrongly resolves to
 * the gateway's address.
 */
export const nameAdded = (base: string, alias: string): FaultPlanner =>
  faultIn(base, ({ name, gateway }) => [
    sh`edit_hosts ${name} ${`$a ${gateway} ${alias}`}`,
    sh`edit_hosts ${name} ${`/^${gateway} ${alias}$/d`}`,
  ]);

export const paused = (base: string): FaultPlanner =>
  faultIn(base, ({ name }) => [
    sh`docker pause ${name}`,
    sh`if says true docker inspect --format '{{.State.Paused}}' ${name}; then docker unpause ${name}; fi`,
  ]);

/**
 * Plans a drill's fault that inserts an iptables rule on the host of the object that the tutorial
 * calls `base`. The callback `text` returns the rule as `TABLE CHAIN MATCH...`. The rule must match
 * only the environment's own packets.
 */
export const insertedFirewallRule =
  (
    base: string,
    text: (object: OwnedObject, context: EnvironmentContext) => string,
  ): FaultPlanner =>
  async (context) => {
    const object = await inspectOwnedObject(context, base);
    const [table, ...words] = text(object, context).split(" ");
    // The rule gets no identifying iptables comment, because a comment would give away the drill's
    // solution. Deleting the rule by its text is still safe: the lab worked before the drill, so no
    // identical rule can have existed.
    const iptables = (verb: string) => sh`iptables --wait -t ${table} ${verb} ${words}`;
    const ruleExists = `command -v iptables && has_rule ${iptables("-C")}`;
    return {
      on: object.host.on,
      apply: iptables("-I"),
      undo: `if ${ruleExists}; then ${iptables("-D")}; fi`,
    };
  };

/**
 * Plans a drill's fault that stops the etcd member on one host: the host of the object that the
 * tutorial calls `base`.
 */
export const memberStopped =
  (base: string): FaultPlanner =>
  async (context) => {
    const { on } = (await inspectOwnedObject(context, base)).host;
    const member = memberNodeOf(context.outputs.topology, on);
    if (!member) throw new LabError(`${on} has no etcd member`);
    const unit = `dockernet-etcd-${member.name}.service`;
    const isOurs = sh`grep -Fqsx ${`# Owner: ${environmentOwnerMark(context.environment)}`} ${`/etc/systemd/system/${unit}`}`;
    const ifOurs = (command: string) => `if ${isOurs}; then ${command}; fi`;
    return {
      on,
      apply: ifOurs(sh`systemctl stop ${unit}`),
      undo: ifOurs(sh`systemctl start ${unit}`),
    };
  };
