# Debian's registry, which takes its only account from the variable ACCOUNT, as a line of htpasswd.
ARG BASE
FROM $BASE
RUN apt-get update && apt-get install -y --no-install-recommends docker-registry
ENV REGISTRY_AUTH_HTPASSWD_PATH=/accounts
CMD ["sh", "-c", "echo \"$ACCOUNT\" >/accounts; exec docker-registry serve /etc/docker/registry/config.yml"]
