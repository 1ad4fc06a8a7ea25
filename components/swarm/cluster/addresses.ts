import { isAddress } from "../../internal/util/cidr.ts";
import { forTerminal } from "../../internal/util/controlCharacters.ts";
import { quote } from "../../internal/util/quote.ts";

// Judges the addresses of a swarm's nodes. Docker fixes them when a node enters the swarm.

export interface NodeAddresses {
  readonly address: string;
  readonly dataAddress: string;
}

/** What a node's host has answered. */
export interface HostAddresses {
  readonly ofInterfaces: readonly string[];
  /** `none` if the engine is in no swarm, and `unknown` if the engine does not answer. */
  readonly inSwarm: NodeAddresses | "none" | "unknown";
  /** The engine's setting that excludes Swarm mode, with a fix. */
  readonly exclusion?: string;
}

export interface SurveyedNode extends NodeAddresses {
  readonly nodeName: string;
  readonly role?: "manager" | "worker" | undefined;
  /** The node's addresses in the last update; undefined if the machine is new to the stack. */
  readonly recorded?: NodeAddresses | undefined;
  /** Set if the machine also has a new SSH address. */
  readonly sshMove?: { readonly from: string; readonly to: string } | undefined;
  /** Undefined if the host was not asked. */
  readonly answer?: HostAddresses | Error | undefined;
}

export const isSamePair = (one: NodeAddresses, other: NodeAddresses): boolean =>
  one.address === other.address && one.dataAddress === other.dataAddress;

/** Parses the output of addresses.sh. */
export function parseHostAddresses(printed: string): HostAddresses {
  const [interfaces = "", swarm = "", exclusion] = printed.split("\n");
  const ofInterfaces = interfaces.split(" ").filter(isAddress);
  const [address = "", dataAddress = ""] = swarm.split(" ");
  if (isAddress(address) && isAddress(dataAddress))
    return { ofInterfaces, inSwarm: { address, dataAddress } };
  if (swarm !== "none") return { ofInterfaces, inSwarm: "unknown" };
  return { ofInterfaces, inSwarm: "none", ...(exclusion && { exclusion: forTerminal(exclusion) }) };
}

/** Returns an error message if the node's host has said that its engine cannot enter a swarm. */
export function exclusionProblem({ nodeName, answer }: SurveyedNode): string | undefined {
  if (answer instanceof Error || answer?.exclusion === undefined) return undefined;
  return `swarm node ${nodeName}: ${answer.exclusion}`;
}

/** Returns an error message if the node's host has said that it lacks one of the node's addresses. */
export function missingAddressProblem(node: SurveyedNode): string | undefined {
  const { nodeName, address, dataAddress, answer } = node;
  if (answer === undefined || answer instanceof Error) return undefined;
  const missing = [address, dataAddress].find((each) => !answer.ofInterfaces.includes(each));
  if (missing === undefined) return undefined;
  const usable = answer.ofInterfaces.filter((each) => !each.startsWith("127."));
  return (
    `swarm node ${nodeName}: no interface has the address ${missing}; the host has ${usable.join(", ")}. ` +
    `Give the node its private address (in the template: pulumi config set ${nodeName}PrivateAddress ADDRESS)`
  );
}

/** Returns the addresses that the swarm would keep using instead of the node's declared addresses. */
function formerAddresses(node: SurveyedNode): NodeAddresses | undefined {
  const { answer, recorded } = node;
  if (answer === undefined) return undefined;
  const inSwarm = answer instanceof Error ? "unknown" : answer.inSwarm;
  if (inSwarm === "none") return undefined;
  const former = inSwarm === "unknown" ? recorded : inSwarm;
  return former && !isSamePair(former, node) ? former : undefined;
}

const inWords = ({ address, dataAddress }: NodeAddresses): string =>
  address === dataAddress ? address : `${address} (data address ${dataAddress})`;

/** Returns an error message, with the steps of a move, if the swarm knows a node by other addresses. */
export function changedAddressProblem(nodes: readonly SurveyedNode[]): string | undefined {
  const causes = nodes.flatMap((node) => {
    const former = formerAddresses(node);
    if (!former) return [];
    const silence =
      node.answer instanceof Error ? ` (cannot ask the host: ${node.answer.message})` : "";
    return `swarm node ${node.nodeName}: the swarm would keep ${inWords(former)} instead of ${inWords(node)}${silence}`;
  });
  if (causes.length === 0) return undefined;
  return [...causes, ...wayOfMove(nodes)].join("\n");
}

function wayOfMove(nodes: readonly SurveyedNode[]): string[] {
  const moving = nodes.filter(formerAddresses);
  const [first, ...otherManagers] = nodes.filter(({ role }) => role === "manager");
  const update = "  for each stack on these hosts: pulumi up";
  if (first && moving.includes(first)) {
    // After `swarm init --force-new-cluster`, a manager would still announce its former address.
    return [
      "Change the addresses back, or make a new swarm. That keeps the volumes, but recreates the " +
        "overlays and their containers, and loses the services, secrets and overlays that no stack declares:",
      ...nodes.map(leaveStep),
      ...nodes.flatMap(loginStep),
      update,
    ];
  }
  const manager = otherManagers.find((node) => moving.includes(node));
  if (manager) {
    return [
      `A departing manager may take the quorum along, so first make ${manager.nodeName} a worker ` +
        "at its former addresses, in an update of its own",
    ];
  }
  return [
    "Change the addresses back, or join again. That keeps all data, but stops the node's containers for a while:",
    ...moving.map(leaveStep),
    update,
  ];
}

/** Until an engine restarts, its containers stay attached to the former overlays. */
export const leaveStep = ({ nodeName }: Pick<SurveyedNode, "nodeName">): string =>
  `  on ${nodeName}, as root: docker swarm leave --force && systemctl restart docker`;

/** Pulumi deletes the former overlays through the login in the state, and has no command to change it. */
function loginStep({ sshMove }: SurveyedNode): string[] {
  if (!sshMove) return [];
  const from = sshMove.from.replaceAll(".", "[.]");
  const edit = String.raw`s/("host\\*": ?\\*")${from}(\\*")/\1${sshMove.to}\2/g`;
  return [
    `  for each stack on these hosts: pulumi stack export --show-secrets | sed -E ${quote(edit)} | pulumi stack import`,
  ];
}
