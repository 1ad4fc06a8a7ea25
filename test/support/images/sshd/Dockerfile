# A real OpenSSH server for the tests. All keys are generated at start and deleted with it.
ARG BASE
FROM ${BASE}
RUN apt-get update \
 && apt-get install -y --no-install-recommends csh fish iproute2 iptables iputils-ping locales openssh-client \
    openssh-server openssh-sftp-server sudo zsh \
 && localedef -i de_DE -f UTF-8 de_DE.UTF-8 \
 && rm -rf /var/lib/apt/lists/* /etc/ssh/ssh_host_* \
 && mkdir -p /run/sshd \
 && echo 'Authorized users only' >/etc/issue.net \
 && printf '%s\n' 'Banner /etc/issue.net' 'SetEnv LANG=de_DE.UTF-8 LC_ALL=de_DE.UTF-8' >/etc/ssh/sshd_config.d/greeting.conf
COPY start.sh /start.sh
# COPY keeps the mode of the checkout, which may be restricted by a umask.
RUN chmod 0644 /start.sh
EXPOSE 22
CMD ["sh", "/start.sh"]
