# Real firewall managers for the tests of lab explain. A test machine must not get one installed, so server.sh runs these files.
ARG BASE
FROM ${BASE}
RUN apt-get update \
 && apt-get install -y --no-install-recommends conntrack dbus firewalld iptables procps ufw \
 && rm -rf /var/lib/apt/lists/*
# A test machine's kernel may lack the modules for these settings.
RUN sed -i 's/^IPv6_rpfilter=.*/IPv6_rpfilter=no/' /etc/firewalld/firewalld.conf \
 && sed -i 's/^IPV6=.*/IPV6=no/' /etc/default/ufw \
 && sed -i 's/^LOGLEVEL=.*/LOGLEVEL=off/' /etc/ufw/ufw.conf
