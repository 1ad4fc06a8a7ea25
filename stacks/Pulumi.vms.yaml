# The overlay lab on two hosts of yours, at the tutorial's addresses. They need only systemd and sshd. Log in to each once with ssh, so
# that its host key is in your known_hosts, or set hostKey. Your SSH agent must have your key (ssh-add). docs/guides/own-hosts.md has more.
config:
  dockernet:labs: [overlay]
  dockernet:hosts:
    - name: docker-node1
      address: 192.168.174.141
      user: root
    - name: docker-node2
      address: 192.168.174.142
      user: root
