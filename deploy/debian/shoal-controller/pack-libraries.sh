#!/bin/sh
# Packs this host's libatomic1 for new hosts without a package source. Node.js needs it, and a minimal system lacks it.
set -e
# The .rpm packages have no keep-package.sh.
[ -e /usr/lib/shoal/keep-package.sh ] || exit 0
umask 022
. /etc/os-release
libraries=/var/lib/shoal/libraries
target=$libraries/$ID-${VERSION_ID:-$VERSION_CODENAME}
name=libatomic1:$(dpkg --print-architecture)

rm -rf "$libraries"
mkdir -p "$target/work"
trap 'rm -rf "$target/work"' EXIT
cd "$target/work"
sh /usr/lib/shoal/keep-package.sh "$name" "$PWD/installed.deb" gzip
dpkg-deb --raw-extract installed.deb tree
chmod 755 tree
# gcc's base package only holds documentation. With its exact version, hosts at another patch level would refuse.
sed -i -E '/^Depends:/s/(gcc-[0-9]+-base) \(= [^)]*\)/\1/' tree/DEBIAN/control
dpkg-deb -Zgzip --build tree . >/dev/null
mv libatomic1_*.deb "$target"
