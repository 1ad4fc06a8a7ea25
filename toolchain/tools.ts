import { aptInstall, requireAptAccess } from "./apt.ts";
import { which } from "./run.ts";
import type { Step } from "./step.ts";

/**
 * Maps each program that the set-up can install to the Debian package that contains the program.
 */
const PACKAGE_OF = {
  ping: "iputils-ping",
  ip: "iproute2",
  ssh: "openssh-client",
  mmdebstrap: "mmdebstrap",
  chromium: "chromium",
  tcpdump: "tcpdump",
  nft: "nftables",
  curl: "curl",
  shellcheck: "shellcheck",
  shfmt: "shfmt",
  python3: "python3",
  podman: "podman",
  catatonit: "catatonit",
  "qemu-system-x86_64": "qemu-system-x86",
  "qemu-img": "qemu-utils",
} as const;
export type Tool = keyof typeof PACKAGE_OF;
/** Programs that practice nodes need if they are virtual machines. */
export const VM_TOOLS: readonly Tool[] = ["qemu-system-x86_64", "qemu-img"];

/** Returns the set-up step that installs, with apt, any wanted programs that are not on PATH. */
export const tools = (wanted: readonly Tool[]): Step => ({
  name: "tools",
  async look() {
    const missing = wanted.filter((tool) => !which(tool));
    if (missing.length === 0) return { there: wanted.join(", ") };
    await requireAptAccess(missing.join(", "));
    return {
      missing: `${missing.join(", ")} (by apt)`,
      install: async () => {
        await aptInstall(missing.map((tool) => PACKAGE_OF[tool]));
        return missing.join(", ");
      },
    };
  },
});
