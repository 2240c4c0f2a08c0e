# Builds a layer with what an upgrade to another release needs, as a repository in /opt/SUITE:
# sh next-release-layer.sh BASE LAYER SUITE
. "$(dirname "$0")/layer.sh"
cp /etc/resolv.conf "$root/etc/resolv.conf"
echo "deb http://deb.debian.org/debian $1 main" > "$root/etc/apt/sources.list.d/debian.list"
chroot "$root" apt-get -q update
# Shoal's packages come in a later layer. Without a newer libatomic1, the upgrade would remove them.
chroot "$root" apt-get -q -y --download-only full-upgrade libatomic1+
mkdir "$root/opt/$1"
mv "$root"/var/cache/apt/archives/*.deb "$root/opt/$1"
(cd "$root/opt/$1" && dpkg-scanpackages -m . > Packages)
: > "$root/etc/resolv.conf"
rm "$root/etc/apt/sources.list.d/debian.list" "$root"/var/lib/apt/lists/deb.debian.org*
chroot "$root" apt-get clean
finish_layer
