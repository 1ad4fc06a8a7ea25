# The environment prod, on two machines of yours. Replace each FILL-IN.
# A copy of this file with other ports is a further environment on the same machines.
config:
  # Log in to each machine once with ssh, or set its hostKey. For a cloud VM, address is the private
  # address, and the public address is sshAddress. docs/guides/own-hosts.md has more.
  dockernet:hosts:
    - {name: node1, address: FILL-IN, user: FILL-IN, sudo: true}
    - {name: node2, address: FILL-IN, user: FILL-IN, sudo: true}
  # A two-member etcd cluster, an overlay network, flask with redis, and nginx.
  dockernet:labs: [etcd, swarm, counter, ports]
  dockernet:etcd: {clientPort: 2379, peerPort: 2380}
  # Leave out the tutorial's further containers.
  dockernet:swarm: {containers: false}
  dockernet:counter: {host: node1, redisHost: node2, port: 5000}
  dockernet:ports: {host: node1, port: 80, unpublished: false}
  # Everyone who reaches node1 can open flask and nginx.
  dockernet:publishAddress: 0.0.0.0
  # Keeps this file from taking hosts or data away from an environment that has run without it.
  dockernet:shipped: true
