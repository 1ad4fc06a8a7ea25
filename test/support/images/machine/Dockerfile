# A fresh machine: systemd, git and curl, and neither an engine nor Pulumi. Its entrypoint is the one of images/node,
# which is copied next to this file in the build context.
ARG BASE
FROM ${BASE}
RUN apt-get update \
  && apt-get install -y --no-install-recommends ca-certificates dbus git iproute2 libatomic1 libstdc++6 procps systemd \
    systemd-sysv \
  && rm -rf /var/lib/apt/lists/* \
  && truncate --size 0 /etc/machine-id \
  && systemctl mask systemd-udevd.service systemd-udev-trigger.service getty.target console-getty.service \
    systemd-modules-load.service systemd-remount-fs.service sys-kernel-debug.mount sys-kernel-tracing.mount \
    dev-hugepages.mount dev-mqueue.mount \
  # The cloned repository belongs to another user.
  && git config --system safe.directory '*'
COPY entrypoint.sh /usr/local/sbin/entrypoint.sh
RUN chmod 0644 /usr/local/sbin/entrypoint.sh
ENV container=docker
# systemd's shutdown signal (systemd(1)).
STOPSIGNAL SIGRTMIN+3
CMD ["sh", "/usr/local/sbin/entrypoint.sh"]
