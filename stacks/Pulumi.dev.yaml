# The environment dev: prod's labs on two practice nodes, which are containers on this machine.
# Set dockernet:hosts as in Pulumi.prod.yaml to use machines of yours.
config:
  # A two-member etcd cluster, an overlay network, flask with redis, and nginx.
  dockernet:labs: [etcd, swarm, counter, ports]
  # Leave out the tutorial's further containers.
  dockernet:swarm: {containers: false}
  dockernet:counter: {host: docker-node1, redisHost: docker-node2, port: 5000}
  dockernet:ports: {host: docker-node1, port: 80, unpublished: false}
  # Keeps this file from taking hosts or data away from an environment that has run without it.
  dockernet:shipped: true
