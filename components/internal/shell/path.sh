# Completes PATH. The PATH of sudo may lack /usr/local, as on Enterprise Linux, and the PATH of a
# login may lack the programs for root. The host's own order comes first. A script may include this
# file more than once.
dockernet_system_path=/usr/local/sbin:/usr/local/bin:/usr/sbin:/sbin:/snap/bin
export PATH="${PATH%":$dockernet_system_path"}:$dockernet_system_path"
