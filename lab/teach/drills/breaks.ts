import { withoutPrefix } from "../../../components/lib/cidr.ts";
import { LabError } from "../../hosts/errors.ts";
import { type ShellWords, sh as shell } from "../../hosts/shell.ts";
import { markOf } from "../../verify/declared/ours.ts";
import type { EnvironmentContext } from "../../verify/findings/context.ts";
import { type OwnedObject, owned } from "./objects.ts";

/**
 * Two scripts for a host, which may call the functions of undo.sh. `undo` is safe after any part of
 * `apply`, after a repair by hand, and a second time. Nothing that `apply` does outlasts a reboot.
 */
export interface FaultScripts {
  readonly on: string | undefined;
  readonly apply: string;
  readonly undo: string;
}

/** Plans a change; changes nothing. */
export type FaultPlanner = (context: EnvironmentContext) => Promise<FaultScripts>;

/** Shell code with every value quoted; refuses a value that is missing. */
function sh(code: TemplateStringsArray, ...values: readonly (ShellWords | undefined)[]): string {
  if (values.every((value) => value !== undefined)) return String(shell(code, ...values));
  throw new LabError("the lab is not in the state that this drill expects; run npx lab recover");
}

/** A change that disappears with its object. */
const of =
  (
    base: string,
    plan: (object: OwnedObject) => readonly [apply: string, undo: string],
  ): FaultPlanner =>
  async (context) => {
    const object = await owned(context, base);
    const [apply, undo] = plan(object);
    const isThere = sh`${object.isThere} && has_link ${object.device.name} ${object.enter}`;
    return {
      on: object.host.on,
      apply: `${isThere} || exit 1\n${apply}`,
      undo: `if ${isThere}; then\n${undo}\nfi`,
    };
  };

/** A change that depends on another object. */
export const using =
  (base: string, plan: (other: OwnedObject) => FaultPlanner): FaultPlanner =>
  async (context) =>
    plan(await owned(context, base))(context);

export const addressOf = ({ device }: OwnedObject): string =>
  withoutPrefix(device.addresses[0] ?? "");

/** Sets a property of an interface, as ip-link(8) names it. */
const set = (enter: readonly string[], name: string | undefined, broken: string, whole: string) =>
  [
    sh`${enter} ip link set dev ${name} ${broken.split(" ")}`,
    sh`${enter} ip link set dev ${name} ${whole.split(" ")}`,
  ] as const;

export const loopbackDown = (base: string): FaultPlanner =>
  of(base, ({ enter }) => set(enter, "lo", "down", "up"));
export const down = (base: string): FaultPlanner =>
  of(base, ({ enter, device }) => set(enter, device.name, "down", "up"));
export const cableDown = (base: string): FaultPlanner =>
  of(base, ({ peer }) => set([], peer?.name, "down", "up"));

/** Detaches a container's veth peer from its bridge, and optionally attaches it to another. */
export const unplugged = (base: string, bridge?: string): FaultPlanner =>
  of(base, ({ peer }) =>
    set([], peer?.name, bridge ? `master ${bridge}` : "nomaster", `master ${peer?.master}`),
  );

export const tunnelUnplugged = (base: string): FaultPlanner =>
  of(base, ({ enter, device }) => set(enter, device.name, "nomaster", `master ${device.master}`));

/** Removes the address of an object, or gives it another prefix length. */
export const readdressed = (base: string, prefix?: number): FaultPlanner =>
  of(base, (object) => {
    const { enter, device } = object;
    const address = (verb: string, which = device.addresses[0]) =>
      sh`${enter} ip address ${verb} ${which} dev ${device.name}`;
    // As the engine sets it.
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
 * A change that costs the host its route to a network. Packets for it must not leave by the default
 * route meanwhile.
 */
export const unrouted =
  (base: string, plan: (base: string) => FaultPlanner): FaultPlanner =>
  async (context) => {
    const [{ subnet }, change] = await Promise.all([owned(context, base), plan(base)(context)]);
    const route = sh`unreachable ${subnet} metric 65535`;
    return {
      ...change,
      apply: `ip route add ${route}\n${change.apply}`,
      undo: `${change.undo}\nif says / ip route show type ${route}; then ip route del ${route}; fi`,
    };
  };

export const noDefaultRoute = (base: string): FaultPlanner =>
  of(base, ({ enter, gateway, device }) => [
    sh`${enter} ip route del default`,
    sh`${enter} ip link set dev ${device.name} up; ${enter} ip route replace default via ${gateway}`,
  ]);

/** A fixed ARP entry for another object, with a MAC address for documentation (RFC 7042). */
export const wrongNeighbour = (base: string, other: string): FaultPlanner =>
  using(other, (far) =>
    of(base, ({ enter, device }) => [
      sh`${enter} ip neigh replace ${addressOf(far)} dev ${device.name} lladdr 00:00:5e:00:53:01 nud permanent`,
      sh`${enter} ip neigh flush to ${addressOf(far)} nud permanent`,
    ]),
  );

export const extraInterface = (base: string): FaultPlanner =>
  of(base, ({ enter }) => [
    sh`${enter} ip link add eth9 type bridge`,
    sh`if has_link eth9 ${enter}; then ${enter} ip link delete eth9; fi`,
  ]);

/** Makes the line of a name in /etc/hosts a comment. */
export const nameRemoved = (base: string, alias: string): FaultPlanner =>
  of(base, ({ name }) => [
    sh`edit_hosts ${name} ${`/${alias}/s/^/#/`}`,
    sh`edit_hosts ${name} ${`/${alias}/s/^#//`}`,
  ]);

/** Adds a line to /etc/hosts, in which a name has the address of the gateway. */
export const nameAdded = (base: string, alias: string): FaultPlanner =>
  of(base, ({ name, gateway }) => [
    sh`edit_hosts ${name} ${`$a ${gateway} ${alias}`}`,
    sh`edit_hosts ${name} ${`/^${gateway} ${alias}$/d`}`,
  ]);

export const paused = (base: string): FaultPlanner =>
  of(base, ({ name }) => [
    sh`docker pause ${name}`,
    sh`if says true docker inspect --format '{{.State.Paused}}' ${name}; then docker unpause ${name}; fi`,
  ]);

/**
 * A firewall rule on the host of an object, `TABLE CHAIN MATCH...`. It must match only packets of
 * the environment.
 */
export const rule =
  (
    base: string,
    text: (object: OwnedObject, context: EnvironmentContext) => string,
  ): FaultPlanner =>
  async (context) => {
    const object = await owned(context, base);
    const [table, ...words] = text(object, context).split(" ");
    // A comment would give the answer away. Nobody else has this rule, because the lab works before
    // the drill.
    const iptables = (verb: string) => sh`iptables --wait -t ${table} ${verb} ${words}`;
    const isThere = `command -v iptables && has_rule ${iptables("-C")}`;
    return {
      on: object.host.on,
      apply: iptables("-I"),
      undo: `if ${isThere}; then ${iptables("-D")}; fi`,
    };
  };

/** Stops the etcd member on the host of an object. */
export const memberStopped =
  (base: string): FaultPlanner =>
  async (context) => {
    const { on } = (await owned(context, base)).host;
    const unit = `dockernet-etcd-${on}.service`;
    const isOurs = sh`grep -Fqsx ${`# Owner: ${markOf(context.environment)}`} ${`/etc/systemd/system/${unit}`}`;
    const ifOurs = (command: string) => `if ${isOurs}; then ${command}; fi`;
    return {
      on,
      apply: ifOurs(sh`systemctl stop ${unit}`),
      undo: ifOurs(sh`systemctl start ${unit}`),
    };
  };
