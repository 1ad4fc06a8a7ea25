# Every supported key that any engine and provider can apply. IMAGE has BusyBox, and SUBNET is the start of a free /24.
x-sleeper: &sleeper
  image: ${IMAGE}
  init: true

services:
  process:
    <<: *sleeper
    entrypoint: [env]
    command: sh -c 'echo $$PLAIN >/tmp/seen; exec sleep 9999'
    environment: {PLAIN: "a $$b", EMPTY: "", FROM_DOTENV: "${FROM_DOTENV}", NOT_SET: null}
    env_file: service.env
    user: "1000:1000"
    group_add: ["100", "101"]
    working_dir: /tmp
    tty: true
    stdin_open: true
    stop_signal: SIGINT
    stop_grace_period: 3s
    restart: on-failure:3
    hostname: worker
    domainname: example.test
    labels: {role: "a worker"}
    label_file: service.labels
    logging: {driver: json-file, options: {max-size: 1m}}
    pull_policy: never
    credential_spec: {file: ignored.json}
    attach: false
    develop: {watch: [{path: ./site, action: restart}]}
  limits:
    <<: *sleeper
    container_name: ${COMPOSE_PROJECT_NAME}-named
    cap_add: [net_admin]
    cap_drop: [MKNOD]
    security_opt: [no-new-privileges:true, seccomp=seccomp.json]
    userns_mode: host
    devices: [/dev/null:/dev/nothing:r]
    sysctls: {net.ipv4.ip_forward: 0}
    ulimits: {nofile: {soft: 100, hard: 200}, nproc: 300}
    mem_limit: 64m
    memswap_limit: 96m
    cpus: 0.5
    cpu_shares: 512
    cpuset: "0"
    shm_size: 32m
    ipc: shareable
    read_only: true
    secrets: [token]
  names:
    <<: *sleeper
    networks:
      back: {aliases: [store], ipv4_address: "${SUBNET}.200"}
      default:
      outer:
    links: [process]
    dns: [127.0.0.2]
    dns_search: [example.test]
    dns_opt: ["ndots:2"]
    extra_hosts: ["registry=127.0.0.3", "registry=127.0.0.4"]
    expose: ["9000"]
    ports:
      - "80"
      - 127.0.0.2::81/udp
      - {target: 82, published: "${PORT}", host_ip: 127.0.0.1, mode: host, name: api, app_protocol: http}
  dual:
    <<: *sleeper
    networks:
      default:
      dual: {priority: 1, ipv6_address: "fd00:${PORT_HEX}::0200"}
      lan:
    links: ["checked:linked"]
    external_links: [elsewhere]
  borrower:
    <<: *sleeper
    volumes_from: [migration]
    volumes: ["labelled:/labelled:Z", "./site:/site:ro,z", "./site/index.html:/page:ro,private"]
  storage:
    <<: *sleeper
    volumes:
      - data:/data
      - memory:/memory:ro
      - given:/given
      - /anonymous
      - ./site:/site:ro,cached
      - {type: bind, source: ./site/index.html, target: /page, consistency: cached, bind: {create_host_path: true}}
      - {type: tmpfs, target: /small, tmpfs: {size: 1m, mode: 0o700}}
    tmpfs: ["/scratch:size=2m"]
    secrets: [token, {source: password, target: other}]
    configs: [{source: page, target: /etc/page, uid: "7", gid: "7", mode: 0o400}, inline, variable]
  sidecar:
    <<: *sleeper
    network_mode: service:names
    pid: service:limits
    ipc: service:limits
  replicated:
    <<: *sleeper
    network_mode: none
    healthcheck: {disable: true}
    deploy:
      mode: replicated
      endpoint_mode: vip
      labels: {ignored: "true"}
      placement: {constraints: [node.role==manager]}
      rollback_config: {parallelism: 1}
      update_config: {parallelism: 1, delay: 1s, monitor: 1s, order: stop-first, failure_action: pause, max_failure_ratio: 0.5}
      replicas: 2
      resources:
        limits: {cpus: "0.25", memory: 32m}
        reservations: {cpus: "0.1", generic_resources: [{discrete_resource_spec: {kind: ssd, value: 1}}]}
      restart_policy: {condition: on-failure, max_attempts: 2, delay: 5s, window: 1m}
  checked:
    <<: *sleeper
    scale: 1
    healthcheck: {test: [CMD, "true"], interval: 1s, timeout: 5s, retries: 4, start_period: 2s}
    restart: unless-stopped
  migration:
    image: ${IMAGE}
    command: [sh, -c, "sleep 1; date >/data/migrated"]
    volumes: [data:/data]
    depends_on: {checked: {condition: service_healthy}}
  built:
    build: {context: built, dockerfile: Other.dockerfile, target: first, args: {BASE: "${IMAGE}"}, labels: {origin: built}, no_cache: true}
    init: true
    healthcheck: {disable: false}
    # The image's entrypoint is env.
    command: [sh, -c, "test -s /data/migrated && exec sleep 9999", ""]
    volumes: [data:/data]
    depends_on:
      migration: {condition: service_completed_successfully}
      process: {condition: service_started, restart: true}
      debugger: {condition: service_started, required: false}
  debugger:
    <<: *sleeper
    profiles: [debug]

networks:
  back:
    driver: bridge
    internal: true
    attachable: true
    enable_ipv6: false
    labels: {tier: back}
    driver_opts: {com.docker.network.driver.mtu: "1400"}
    ipam:
      driver: default
      config: [{subnet: "${SUBNET}.0/24", gateway: "${SUBNET}.254", ip_range: "${SUBNET}.0/25"}, {subnet: "fd01:${PORT_HEX}::/64"}]
  dual:
    enable_ipv4: true
    enable_ipv6: true
    ipam:
      config: [{subnet: "fd00:${PORT_HEX}::/64", gateway: "fd00:${PORT_HEX}::fe", aux_addresses: {printer: "fd00:${PORT_HEX}::9"}}]
  lan: {driver: macvlan, driver_opts: {parent: "outer-${PORT}"}}
  outer: {external: true, name: "${COMPOSE_PROJECT_NAME}-outer"}

volumes:
  data:
  labelled:
  memory: {driver: local, driver_opts: {type: tmpfs, device: tmpfs}, labels: {kind: memory}}
  given: {external: true, name: "${COMPOSE_PROJECT_NAME}-given"}

secrets:
  token: {file: token.txt, labels: {ignored: "true"}, driver_opts: {ignored: "true"}}
  password: {environment: PASSWORD}

configs:
  page: {file: site/index.html, labels: {ignored: "true"}}
  inline: {content: "costs $$5"}
  variable: {environment: FROM_DOTENV}
