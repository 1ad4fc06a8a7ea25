import { type Identity, interfaceName, objectName } from "../../components/internal/index.ts";
import { describedLab, LAB_NAMES } from "../labs/index.ts";

// Names of the lab objects that cannot carry Docker labels, such as network namespaces and
// interfaces. `lab sweep` identifies these objects by their exact names and an owner mark.

/** Returns the names of the two network namespaces that the lab `namespaces` creates. */
export const namespaceNames = (identity: Identity): readonly [string, string] => [
  objectName(identity, "test1"),
  objectName(identity, "test2"),
];

/**
 * The interface names of the veth pair in the lab `namespaces`. The interfaces are inside the
 * namespaces, so the names cannot collide between environments and need no prefix.
 */
export const VETH_END_NAMES: readonly [string, string] = ["veth-test1", "veth-test2"];

/** Returns the names of all host interfaces that any lab may create in this environment. */
export const hostInterfaces = (identity: Identity): string[] =>
  LAB_NAMES.flatMap((lab) => describedLab(lab).objects?.interface ?? []).map((base) =>
    interfaceName(identity, base),
  );

/** Returns the name that the VM of the practice node `name` has on the workstation. */
export const vmName = (identity: Identity, name: string): string => objectName(identity, name);

/**
 * Returns the name of a practice VM's tap interface on the workstation. The interface is attached
 * to the bridge of the practice nodes' LAN. `index` counts the nodes from 0.
 */
export const vmInterface = (identity: Identity, index: number): string =>
  interfaceName(identity, `vm-node${index + 1}`);

/**
 * Returns the path of the private key for SSH logins to practice nodes. The path is relative to the
 * project folder, so each clone of the repository has a separate key.
 */
export const userKeyFile = ({ stack }: Identity): string => `.dockernet/keys/${stack}/id_ed25519`;
