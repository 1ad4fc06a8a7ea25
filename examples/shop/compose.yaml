services:
  proxy:
    image: ${NGINX_IMAGE:-nginx:1.30-alpine}
    ports: ["${SHOP_PORT:-8088}:80"]
    volumes: [./nginx.conf:/etc/nginx/nginx.conf:ro]
    networks: [front]
    depends_on: [web]
    restart: unless-stopped
  web:
    build:
      context: ../../images/web
      args: {BASE: "${DEBIAN_IMAGE:-debian:bookworm-slim}"}
    deploy: {replicas: 2}
    environment: {REDIS_HOST: db}
    healthcheck: {test: [CMD, curl, -fsS, "127.0.0.1:5000/healthz"], interval: 2s, retries: 30}
    networks: [front, back]
    depends_on: {db: {condition: service_healthy}}
    restart: unless-stopped
  db:
    image: ${REDIS_IMAGE:-redis:7.2-alpine}
    command: redis-server --protected-mode no --appendonly yes --appendfsync always
    healthcheck: {test: [CMD, redis-cli, ping], interval: 2s, retries: 30}
    volumes: [hits:/data]
    networks: [back]
    restart: unless-stopped

networks:
  front:
  back: {internal: true}

volumes:
  hits:
