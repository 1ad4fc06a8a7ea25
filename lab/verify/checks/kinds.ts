import type { Check } from "../../../stacks/checks/kinds.ts";
import type { CheckImplementation } from "./kind.ts";
import answers from "./kinds/answers.ts";
import attached from "./kinds/attached.ts";
import bridged from "./kinds/bridged.ts";
import certificates from "./kinds/certificates.ts";
import counts from "./kinds/counts.ts";
import dns from "./kinds/dns.ts";
import driver from "./kinds/driver.ts";
import duplicate from "./kinds/duplicate.ts";
import environment from "./kinds/environment.ts";
import http from "./kinds/http.ts";
import interfaceKind from "./kinds/interface.ts";
import interfaces from "./kinds/interfaces.ts";
import macvlan from "./kinds/macvlan.ts";
import namesake from "./kinds/namesake.ts";
import ping from "./kinds/ping.ts";
import privateKind from "./kinds/private.ts";
import processKind from "./kinds/process.ts";
import published from "./kinds/published.ts";
import quorum from "./kinds/quorum.ts";
import reach from "./kinds/reach.ts";
import ready from "./kinds/ready.ts";
import shared from "./kinds/shared.ts";
import stack from "./kinds/stack.ts";
import store from "./kinds/store.ts";
import stored from "./kinds/stored.ts";
import swarmNetwork from "./kinds/swarmNetwork.ts";
import swarmNodes from "./kinds/swarmNodes.ts";
import swarmService from "./kinds/swarmService.ts";
import tcp from "./kinds/tcp.ts";
import versions from "./kinds/versions.ts";
import vxlan from "./kinds/vxlan.ts";
import { type Participant, participantsNamedIn } from "./participants.ts";

export const KINDS = {
  answers,
  attached,
  bridged,
  certificates,
  counts,
  dns,
  driver,
  duplicate,
  environment,
  http,
  interface: interfaceKind,
  interfaces,
  macvlan,
  namesake,
  ping,
  private: privateKind,
  process: processKind,
  published,
  quorum,
  reach,
  ready,
  shared,
  stack,
  store,
  stored,
  swarmNetwork,
  swarmNodes,
  swarmService,
  tcp,
  versions,
  vxlan,
};

export const kindOf = ({ kind }: Check): CheckImplementation<Check> => KINDS[kind];

/** Returns the containers, networks, namespaces and hosts whose faults can make a check fail. */
export const participantsOf = (check: Check): readonly Participant[] =>
  kindOf(check).participants?.(check) ?? participantsNamedIn(check);
