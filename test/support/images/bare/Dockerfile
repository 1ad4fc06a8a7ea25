# A host as a cloud hands it over: systemd, sshd and sudo. Its entrypoint and sshd.conf are those of images/node, which are
# copied into the build context, but sshd has its default limits.
# The lists of testing expire after a week, which a mirror may lag behind.
ARG BASE
FROM ${BASE}
ARG RELEASE
RUN . /etc/os-release \
  && if [ "$RELEASE" != "$VERSION_CODENAME" ]; then \
    rm -f /etc/apt/sources.list.d/* \
    && echo "deb [check-valid-until=no] http://deb.debian.org/debian $RELEASE main" >/etc/apt/sources.list \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get dist-upgrade -y --no-install-recommends \
    && apt-get autoremove --purge -y; \
  fi
# Docker's archive is static. The one that tests serve has Debian's programs, which need libdevmapper.
RUN apt-get update \
  && apt-get install -y --no-install-recommends ca-certificates libdevmapper1.02.1 mount openssh-server sudo systemd \
    systemd-sysv \
  && rm -rf /var/lib/apt/lists/* /etc/ssh/ssh_host_* /usr/sbin/policy-rc.d \
  && truncate --size 0 /etc/machine-id \
  && systemctl mask systemd-udevd.service systemd-udev-trigger.service getty.target console-getty.service \
    systemd-modules-load.service systemd-remount-fs.service sys-kernel-debug.mount sys-kernel-tracing.mount \
    dev-hugepages.mount dev-mqueue.mount apt-daily.timer apt-daily-upgrade.timer \
  && useradd --create-home --shell /bin/bash admin \
  && echo 'admin ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/admin
COPY imitate.sh /usr/src/
RUN chmod 0644 /usr/src/imitate.sh \
  && sh /usr/src/imitate.sh "$RELEASE"
COPY sshd.conf entrypoint.sh boot.sh /usr/src/
RUN install -m 0644 /usr/src/sshd.conf /etc/ssh/sshd_config.d/node.conf \
  && sed -i '/^Max/d' /etc/ssh/sshd_config.d/node.conf \
  && install -m 0644 /usr/src/entrypoint.sh /usr/src/boot.sh /usr/local/sbin/
ENV container=docker
STOPSIGNAL SIGRTMIN+3
CMD ["sh", "/usr/local/sbin/boot.sh"]
