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
  throttled:
    image: example/special
    blkio_config:
      device_read_bps: [{path: /dev/sda, rate: 1mb}]
      device_read_iops: [{path: /dev/sda, rate: 2}]
      device_write_bps: [{path: /dev/sda, rate: 3kb}]
      device_write_iops: [{path: /dev/sda, rate: 4}]
    cgroup: private
    cgroup_parent: shop
    cpu_period: 50000
    cpu_quota: 25000
    device_cgroup_rules: ["c 1:3 mr"]
    mem_limit: 100000000
    storage_opt: {size: 1G}
  accelerated:
    image: example/special
    gpus: [{driver: nvidia, count: 2, capabilities: [video], options: {a: b}}, {device_ids: ["1"]}]
    deploy:
      resources:
        reservations:
          devices: [{driver: nvidia, count: all, capabilities: [gpu], options: {c: d}}, {device_ids: ["0"], capabilities: [tpu]}]
  recent:
    image: example/special
    healthcheck: {start_period: 1m, start_interval: 1s}
    networks:
      default: {driver_opts: {a: b}, interface_name: wan, gw_priority: 5, link_local_ips: [169.254.7.7]}
      managed:
    secrets: [{source: owned, uid: "70", gid: "71", mode: 0o440}]
    volumes:
      - {type: volume, source: parts, target: /part, volume: {nocopy: true, subpath: one, labels: {a: b}}}
      - /mnt:/mnt:ro,rslave
  tuned:
    build:
      context: built
      dockerfile_inline: FROM scratch
      cache_from: [example/cache]
      extra_hosts: ["mirror=127.0.0.5"]
      network: host
      platforms: [linux/amd64]
      pull: true
      secrets: [{source: token, target: key, uid: "1", gid: "1", mode: 0o400}]
      shm_size: 1m
      tags: ["example/tuned:1"]

networks:
  managed: {ipam: {driver: plugin, options: {a: b}}}

volumes:
  parts:

secrets:
  owned: {environment: PASSWORD}
  token: {file: token.txt}
