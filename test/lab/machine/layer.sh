# The start of each script that builds an overlay for the lab's base: sh SCRIPT BASE LAYER ..., in a mount namespace of
# its own. It mounts the overlay at $root, and takes those two arguments. BASE can be several directories, joined by ":".
set -eu
base=$1 layer=$2 work=$2.partial
root=$work/root
shift 2
export DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8
umask 022
rm -rf "$work"
mkdir -p "$work/upper" "$work/overlay" "$root"
mount -t overlay overlay -o "lowerdir=$base,upperdir=$work/upper,workdir=$work/overlay" "$root"

apt_install() { chroot "$root" apt-get -q -y -o Dpkg::Options::=--force-unsafe-io install "$@"; }

# The same from Debian's mirror, which the hosts can't reach later. PACKAGE/SUITE is from another release.
apt_install_online() {
  cp /etc/resolv.conf "$root/etc/resolv.conf"
  suites="$(. "$root/etc/os-release" && echo "$VERSION_CODENAME") $(printf '%s\n' "$@" | sed -n 's|.*/||p')"
  printf 'deb http://deb.debian.org/debian %s main\n' $suites > "$root/etc/apt/sources.list.d/debian.list"
  chroot "$root" apt-get -q update
  apt_install "$@"
  : > "$root/etc/resolv.conf"
  rm "$root/etc/apt/sources.list.d/debian.list" "$root"/var/lib/apt/lists/deb.debian.org*
}

# The layer only appears when it is complete.
finish_layer() {
  umount --recursive "$root"
  mv "$work/upper" "$layer"
  rm -rf "$work"
}
