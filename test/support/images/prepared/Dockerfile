# A bare host whose administrator has installed the packages, so that a test need not wait for apt.
ARG BASE
FROM ${BASE}
ARG PACKAGES
RUN apt-get update \
  && apt-get install -y --no-install-recommends curl iproute2 ${PACKAGES} \
  && rm -rf /var/lib/apt/lists/* /etc/systemd/system/*.wants/etcd.service \
  && if getent group docker; then usermod --append --groups docker admin; fi
