# Makes the image of a probe's containers on the engine's host, so that a probe downloads nothing.
# The image is almost empty, and the containers mount the host's programs read-only.
#
# Variables:
#   BORROWED  the image's name; empty if the user has given an image

make_image() {
  [ -n "${BORROWED?}" ] || return 0
  remove_image
  # Only some architectures have /lib64, so that folder or symlink cannot be among the mounts.
  if [ -e /lib64 ]; then tar -cf - -C / lib64; else head -c 1024 /dev/zero; fi |
    timeout 60 docker import - "$BORROWED" >/dev/null
}

remove_image() {
  [ -z "${BORROWED?}" ] || timeout 60 docker image rm "$BORROWED" >/dev/null 2>&1 || :
}
