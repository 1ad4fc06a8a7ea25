# The `firewall` function prints a host's firewall rules as `KEY VALUE` lines: the rules of both
# iptables backends (nft and legacy), and the nftables ruleset as JSON, which repeats the rules of
# iptables-nft. Only root can list the rules, so other users get no output. The script changes
# nothing on the host and takes no variables.

# Listing a table of the legacy iptables backend would create the table, so run iptables-legacy-save
# only if legacy tables already exist.
firewall() {
  [ "$(id -u)" -eq 0 ] || return 0
  echo "iptables $(iptables --version 2>/dev/null || echo none)"
  if command -v iptables-nft-save >/dev/null; then
    # iptables gives up in the middle of a table at some native rules. nft then lists all tables.
    if rules=$(iptables-nft-save --counters 2>/dev/null) || ! command -v nft >/dev/null; then
      printf '%s\n' "$rules" | sed 's/^/rules.nft /'
    fi
  fi
  if command -v iptables-legacy-save >/dev/null && grep -qs . /proc/net/ip_tables_names; then
    iptables-legacy-save --counters 2>/dev/null | sed 's/^/rules.legacy /'
  fi
  if command -v nft >/dev/null; then
    # nft may fail to list rules that a newer version of nftables wrote.
    if rules=$(nft -j list ruleset 2>/dev/null); then
      echo "rules.nftables $(printf %s "$rules" | tr -d '\n')"
    else
      echo "nft.failed $?"
    fi
  fi
}
