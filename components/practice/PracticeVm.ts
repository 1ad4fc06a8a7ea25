import * as pulumi from "@pulumi/pulumi";
import { HostScript, type SshHost } from "../host/HostScript.ts";
import { SshKey } from "../host/SshKey.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";
import { OwnerRecord } from "../internal/state/records/script.ts";
import { nodeHosts } from "./node/nodeHosts.ts";
import type { Acceleration } from "./VmDisk.ts";
import { EMULATED_SLOWNESS, READY_MARGIN_SEC, VM_DEFAULTS } from "./vm/defaults.ts";

export interface PracticeVmArgs {
  /** The virtual machine's name on this host. May contain letters, digits, `.`, `_` and `-`. */
  readonly vmName: pulumi.Input<string>;
  /** The VM's hostname, which is also part of the resource names of scripts that run on the VM. */
  readonly hostname: string;
  /** The folder of the base disk that the VM boots from: {@link VmDisk.folder}. */
  readonly disk: pulumi.Input<string>;
  /** Whether QEMU runs the VM with KVM or in software emulation: {@link VmDisk.acceleration}. */
  readonly acceleration: pulumi.Input<Acceleration>;
  /** Name of the Docker network of this host that serves as the nodes' LAN. */
  readonly network: pulumi.Input<string>;
  /** The name of the VM's tap interface on the LAN's bridge, at most 15 bytes long. */
  readonly tapName: pulumi.Input<string>;
  /** The VM's IPv4 address on the LAN given by `network`. */
  readonly address: pulumi.Input<string>;
  /**
   * Entries for the VM's /etc/hosts (hosts(5)): the IPv4 addresses of other hosts, by hostname.
   * @default - none
   */
  readonly neighbours?: Readonly<Record<string, string>>;
  /** The SSH key that logs in to the VM as root or as `lab`. The key must have a file. */
  readonly userKey: SshKey;
  /** The owner mark, `PROJECT/STACK`, on the VM's files, processes and interface on this host. */
  readonly owner: string;
  /**
   * The VM's memory, in MiB.
   * @default 1024
   */
  readonly memoryMiB?: number;
  /**
   * The number of the VM's virtual processors.
   * @default 1
   */
  readonly cpus?: number;
  /**
   * The size of the VM's disk, in MiB. On the host, the disk file grows only as data is written.
   * @default 8192
   */
  readonly diskMiB?: number;
  /**
   * Time limit for the machine to become ready with KVM, in seconds.
   * @default 60
   */
  readonly readyTimeoutSec?: number;
  /**
   * Time limit for the machine to become ready in software emulation, in seconds.
   * @default 600
   */
  readonly emulatedReadyTimeoutSec?: number;
}

/**
 * The seconds that a rebooting VM may need, in software emulation, until it accepts SSH
 * connections.
 */
const BOOT_SEC = 120;

/**
 * A virtual machine with systemd, sshd with a pinned host key, its own Docker engine, and a fixed
 * address. QEMU runs the VM on this host, with KVM if KVM works and in software emulation
 * otherwise. Creating the VM needs root.
 *
 * The VM provides the same kind of SSH host as a {@link PracticeNode}, but has its own kernel. The
 * VM is restarted whenever QEMU exits. After this host reboots, systemd starts the VM; on a host
 * without systemd, `pulumi up` does.
 *
 * Changing the network, the address or the disk size replaces the VM, and loses the data on its
 * disk. Changing the memory only restarts the VM. An existing VM keeps the image that it was
 * created from.
 */
export class PracticeVm extends pulumi.ComponentResource {
  /**
   * The VM as an SSH host that logs in as root. The host's address is known once sshd and the VM's
   * engine respond.
   */
  readonly host: SshHost;
  /** The VM as an SSH host that logs in as the user `lab`, and runs scripts through `sudo`. */
  readonly userHost: SshHost;
  /** The version of the VM's Docker engine. Known once the VM is ready. */
  readonly engineVersion: pulumi.Output<string>;

  constructor(name: string, args: PracticeVmArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:PracticeVm", name, {}, componentOptions(opts));
    const { userKey } = args;
    const {
      memoryMiB = VM_DEFAULTS.memoryMiB,
      cpus = VM_DEFAULTS.cpus,
      diskMiB = VM_DEFAULTS.diskMiB,
    } = args;
    const { readyTimeoutSec = VM_DEFAULTS.readyTimeoutSec } = args;
    const { emulatedReadyTimeoutSec = VM_DEFAULTS.emulatedReadyTimeoutSec } = args;

    const hostKey = new SshKey(`${name}-host-key`, {}, { parent: this });
    const machine = new HostScript(
      name,
      {
        script: new URL("vm/vm.sh", import.meta.url),
        variables: {
          NAME: args.vmName,
          ...OwnerRecord.write({ owner: args.owner }),
          DISK: args.disk,
          DISK_MIB: String(diskMiB),
          MEMORY_MIB: String(memoryMiB),
          CPUS: String(cpus),
          NETWORK: args.network,
          TAP: args.tapName,
          ADDRESS: args.address,
          NODE_NAME: args.hostname,
          NEIGHBOURS: Object.entries(args.neighbours ?? {})
            .map(([neighbour, address]) => `${address} ${neighbour}\n`)
            .join(""),
          ACCELERATION: args.acceleration,
          HOST_KEY: hostKey.privateKey,
          AUTHORIZED_KEY: userKey.publicKey,
        },
        identity: ["NAME", "DISK", "DISK_MIB", "NETWORK", "TAP", "ADDRESS", "NODE_NAME"],
      },
      // Do not replace the VM when the base disk (DISK) changes, because the VM has its own copy.
      childOptions(opts, { parent: this, ignoreChanges: ["triggers[1]"] }),
    );
    const ready = new HostScript(
      `${name}-ready`,
      {
        script: new URL("vm/ready.sh", import.meta.url),
        variables: {
          NAME: args.vmName,
          ...OwnerRecord.write({ owner: args.owner }),
          ID: machine.command.id,
          ACCELERATION: args.acceleration,
          ADDRESS: args.address,
          HOST_KEY: hostKey.publicKey,
          KEY_FILE: userKey.file,
          WITHIN: String(readyTimeoutSec),
          EMULATED_WITHIN: String(emulatedReadyTimeoutSec),
        },
        determinedBy: ["ID"],
        timeoutSec: Math.max(readyTimeoutSec, emulatedReadyTimeoutSec) + READY_MARGIN_SEC,
        expected: "[A-Za-z0-9.+~:_-]+",
      },
      childOptions(opts, { parent: this }),
    );

    this.engineVersion = ready.stdout;
    const { host, userHost } = nodeHosts(
      { hostname: args.hostname, address: args.address, userKey, hostKey, ready: ready.done },
      {
        bootSec: BOOT_SEC,
        slowness: pulumi
          .output(args.acceleration)
          .apply((how) => (how === "kvm" ? 1 : EMULATED_SLOWNESS)),
        resource: machine.command,
      },
    );
    this.host = host;
    this.userHost = userHost;
    this.registerOutputs({ engineVersion: this.engineVersion });
  }
}
