# shellcheck shell=bash
# Runs commands in the root file system $root, as in a container of its own.
: "${root:?}"
[ "$(id -u)" -eq 0 ] || { echo "NOT TESTED: making a root file system needs root"; exit 77; }
rm -rf "$root"
trap 'rm -rf "$root"' EXIT

# shellcheck disable=SC2016  # the inner shell expands its own arguments
inside() {  # inside USER COMMAND
  env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin unshare --mount --fork --pid bash -c '
    mount --bind "$0" "$0" && cd "$0" && mount -t proc none proc && mount --rbind /dev dev &&
      mount -t tmpfs none tmp && pivot_root . . && umount -l . && hash -r || exit
    exec su -s /bin/sh -c "export HOME=/tmp PATH=$PATH; cd /tmp && $2" "$1"' "$root" "$@"
}

use_archive() {  # use_archive PACKAGES
  install -D -m 644 "$1"/faultrig-*.tar.gz "$root/test/faultrig.tar.gz"
  install -m 755 "$(dirname "${BASH_SOURCE[0]}")/first_commands" "$root/test/"
  inside nobody '/test/first_commands /test/faultrig.tar.gz'
}
