import { app } from "./app/description.ts";
import { bridge } from "./bridge/description.ts";
import { counter } from "./counter/description.ts";
import type { LabDescription } from "./describe.ts";
import { etcd } from "./etcd/description.ts";
import { isolation } from "./isolation/description.ts";
import { links } from "./links/description.ts";
import { macvlan } from "./macvlan/description.ts";
import { namespaces } from "./namespaces/description.ts";
import { overlay } from "./overlay/description.ts";
import { ports } from "./ports/description.ts";
import { swarm } from "./swarm/description.ts";

/**
 * The descriptions of all labs. A lab's position in this list determines the lab's default subnet
 * and port, so add new labs only at the end.
 */
export const LABS = {
  ports,
  counter,
  namespaces,
  bridge,
  links,
  isolation,
  overlay,
  macvlan,
  swarm,
  etcd,
  app,
};
export type LabName = keyof typeof LABS;

export const LAB_NAMES = Object.keys(LABS) as LabName[];

export const LABS_BY_ROW = LAB_NAMES.toSorted((a, b) => LABS[a].row - LABS[b].row);

/**
 * Returns a lab's metadata by lab name, widened from the lab's specific type to `LabDescription` so
 * that callers can treat all labs alike.
 */
export const describedLab = (name: LabName): LabDescription => LABS[name];

/** The settings of each lab, with every default filled in. */
export type LabSettings = { readonly [L in LabName]: ReturnType<(typeof LABS)[L]["resolve"]> };

/** The Pulumi type token of the component that is the parent of a lab's resources. */
export const LAB_TYPE = "dockernet:index:Lab";
