# A container that behaves like a virtual machine: systemd, sshd, its own engine, and etcd for a lab to start.
# docs/internals/design.md explains what it needs from the host that runs it, and why.
ARG BASE
FROM ${BASE}
# Debian's release by its code name, if it is to be a later one than that of the base.
ARG RELEASE=
RUN . /etc/os-release \
  && if [ -n "$RELEASE" ] && [ "$RELEASE" != "$VERSION_CODENAME" ]; then \
    find /etc/apt -name '*.list' -o -name '*.sources' | xargs sed -i "s/$VERSION_CODENAME/$RELEASE/g" \
    && apt-get update \
    && DEBIAN_FRONTEND=noninteractive apt-get dist-upgrade -y --no-install-recommends \
    && apt-get autoremove -y && rm -rf /var/lib/apt/lists/*; \
  fi
# The command docker is a package of its own from Debian 13 on. The engine needs ca-certificates to pull from a registry, but
# docker.io only recommends that package.
RUN apt-get update \
  && apt-get install -y --no-install-recommends bridge-utils ca-certificates curl dbus docker.io etcd-client etcd-server \
    iproute2 iptables iputils-ping openssh-server python3 sudo systemd systemd-sysv tcpdump \
    $(apt-cache pkgnames | grep -Fx docker-cli) \
  && rm -rf /var/lib/apt/lists/* /etc/ssh/ssh_host_* \
  # systemd generates an empty id at each node's first start (machine-id(5)); two nodes with one id would count as one machine.
  && truncate --size 0 /etc/machine-id \
  # Without this file sshd's PAM session warns at every login.
  && touch /etc/default/locale \
  && systemctl enable ssh docker \
  && systemctl disable etcd \
  # Units for what belongs to the host machine: devices, consoles, modules and debug file systems.
  && systemctl mask systemd-udevd.service systemd-udev-trigger.service getty.target console-getty.service \
    systemd-modules-load.service systemd-remount-fs.service sys-kernel-debug.mount sys-kernel-tracing.mount \
    dev-hugepages.mount dev-mqueue.mount \
  && useradd --create-home --shell /bin/bash --groups docker lab \
  && echo 'lab ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/lab
# COPY keeps the mode of the checkout, which may be restricted by a umask, and with userns-remap the owner may not exist in the
# image. So files are installed with an explicit mode and owner.
COPY sshd.conf entrypoint.sh /usr/src/
RUN install -m 0644 /usr/src/sshd.conf /etc/ssh/sshd_config.d/node.conf \
  && install -m 0644 /usr/src/entrypoint.sh /usr/local/sbin/
EXPOSE 22
ENV container=docker
# systemd's shutdown signal (systemd(1)).
STOPSIGNAL SIGRTMIN+3
CMD ["sh", "/usr/local/sbin/entrypoint.sh"]
