/** A well-formed host key that no machine has. */
export const HOST_KEY = `ssh-ed25519 ${"AAAAC3NzaC1lZDI1NTE5AAAAI".padEnd(68, "B")}`;
