import * as pulumi from "@pulumi/pulumi";
import { HostScript } from "../host/HostScript.ts";
import { childOptions, componentOptions } from "../internal/pulumi/childOptions.ts";

export interface VmDiskArgs {
  /** Id of the image built from `images/vm`: {@link ServiceImage.imageId}. */
  readonly image: pulumi.Input<string>;
}

/** How QEMU runs a machine: with KVM, or in software emulation (`tcg`). */
export type Acceleration = "kvm" | "tcg";

/** Time limit for exporting the image and creating the file system, in seconds. */
const TIMEOUT_SEC = 900;

/**
 * The base disk and kernel that virtual machines boot from, created from a Docker image on this
 * host. When the stack is destroyed, the disk stays in the user's cache, just as the image stays on
 * the engine. Prints a warning if KVM does not work.
 */
export class VmDisk extends pulumi.ComponentResource {
  /** The folder with the base disk, the kernel and the initrd. Known once these files exist. */
  readonly folder: pulumi.Output<string>;
  /**
   * Whether QEMU runs VMs on this host with KVM or in software emulation. KVM is tested once, and
   * the result applies to all VMs.
   */
  readonly acceleration: pulumi.Output<Acceleration>;

  constructor(name: string, args: VmDiskArgs, opts?: pulumi.ComponentResourceOptions) {
    super("dockernet:index:VmDisk", name, {}, componentOptions(opts));

    const disk = new HostScript(
      name,
      {
        script: new URL("vm/disk.sh", import.meta.url),
        variables: { IMAGE: args.image },
        determinedBy: ["IMAGE"],
        timeoutSec: TIMEOUT_SEC,
        expected: "(kvm|tcg) /.+",
      },
      childOptions(opts, { parent: this }),
    );

    this.folder = disk.stdout.apply((text) => /\/.*/.exec(text)?.[0] ?? "");
    this.acceleration = disk.stdout.apply((text) => (text.startsWith("kvm") ? "kvm" : "tcg"));
    this.registerOutputs({ folder: this.folder, acceleration: this.acceleration });
  }
}
