# A practice node whose sshd does not start, or with FAULT=exit one that exits before systemd starts.
ARG BASE
FROM ${BASE}
ARG FAULT
RUN if [ "${FAULT}" = exit ]; then echo 'echo "no systemd today"; exit 3' >/usr/local/sbin/entrypoint.sh; \
  else systemctl mask ssh; fi
