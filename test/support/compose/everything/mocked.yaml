# The supported keys that need rights, a runtime, a platform or a provider that the tests may lack.
services:
  special:
    image: example/special
    privileged: true
    runtime: runsc
    platform: linux/amd64
    mem_reservation: 16m
  reserved:
    image: example/special
    deploy: {resources: {reservations: {memory: 8m}}}
