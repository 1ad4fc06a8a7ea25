/** The cautions for fixes that a host forgets when it boots, by the kind of the change. */
export const UNTIL_BOOT = {
  // netfilter-persistent would also save Docker's rules, which are wrong after the next boot.
  rule:
    "the change lasts until the next boot, so also make the change in the file from which the " +
    "host loads its rules, such as /etc/iptables/rules.v4 or /etc/nftables.conf",
  setting: "the setting lasts until the next boot, so also put the setting into /etc/sysctl.d",
  module:
    "the module is loaded until the next boot, so also put its name into a file in /etc/modules-load.d",
  network:
    "the change lasts until the next boot, so also make the change in the host's network configuration",
} as const;
