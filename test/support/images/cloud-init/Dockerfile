# A bare host with Debian's cloud-init, which reads its user data from a folder and asks no metadata service.
# Cloud images have iproute2, which the package cloud-init does not bring.
ARG BASE
FROM ${BASE}
RUN apt-get update \
  && apt-get install -y --no-install-recommends cloud-init iproute2 \
  && printf '%s\n' 'datasource_list: [NoCloud]' 'network: {config: disabled}' 'disable_root: false' \
    >/etc/cloud/cloud.cfg.d/99-test.cfg \
  && rm /etc/ssh/sshd_config.d/node.conf
