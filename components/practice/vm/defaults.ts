/**
 * The defaults of PracticeVm's arguments. The `lab` command uses these values too.
 */
export const VM_DEFAULTS = {
  memoryMiB: 1024,
  cpus: 1,
  diskMiB: 8192,
  /** Time limits for a machine to become ready with KVM and in software emulation, in seconds. */
  readyTimeoutSec: 60,
  emulatedReadyTimeoutSec: 600,
} as const;
/**
 * The seconds that ready.sh may run beyond the time limit for a VM to become ready. The margin must
 * be long enough for one SSH login.
 */
export const READY_MARGIN_SEC = 30;
/** The factor for time limits on an emulated VM, where an SSH login takes seconds of CPU time. */
export const EMULATED_SLOWNESS = 6;
