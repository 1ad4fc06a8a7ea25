services:
  proxy:
    image: ${NGINX_IMAGE:-nginx:1.30-alpine}
    # A port without an address would listen only on 127.0.0.1 of its host.
    ports: ["0.0.0.0:${PORT}:80"]
    # With PROXY_REPLICAS=0, visitors stay out while you restore the database.
    deploy: {replicas: "${PROXY_REPLICAS:-1}"}
    configs: [{source: nginx, target: /etc/nginx/nginx.conf}]
    depends_on: {nginx-test: {condition: service_completed_successfully}}
    networks: [front]
    restart: always
  # A mistake in nginx.conf fails this job, before the proxy is replaced.
  nginx-test:
    image: ${NGINX_IMAGE:-nginx:1.30-alpine}
    command: [nginx, -t]
    configs: [{source: nginx, target: /etc/nginx/nginx.conf}]
    networks: [front]
  web:
    build:
      context: web
      args: {BASE: "${DEBIAN_IMAGE:-debian:bookworm-slim}"}
    deploy: {replicas: 2}
    environment: {PGHOST: db, PGUSER: postgres, PGPASSWORD: "${DB_PASSWORD}"}
    # A release waits one interval for each replica's first check.
    healthcheck: {test: [CMD, curl, -fsS, "127.0.0.1:8000/healthz"], interval: 1s, retries: 60}
    depends_on: {db: {condition: service_healthy}}
    networks: [front, back]
    restart: always
  db:
    image: ${POSTGRES_IMAGE:-postgres:17-alpine}
    environment: {POSTGRES_PASSWORD: "${DB_PASSWORD}"}
    healthcheck: {test: [CMD, pg_isready, -h, 127.0.0.1], interval: 5s, retries: 12}
    volumes: ["data:/var/lib/postgresql/data"]
    networks: [back]
    restart: always
networks:
  front:
  back: {internal: true}
volumes:
  data:
configs:
  # Each container gets its own copy, so a rejected file never reaches the running proxy.
  nginx: {file: ./nginx.conf}
