# For a script that works on this host's own engine. The host's /etc/environment may point the
# docker command at another engine.
unset DOCKER_HOST DOCKER_CONTEXT DOCKER_TLS DOCKER_TLS_VERIFY DOCKER_CERT_PATH
