# Builds a layer whose package repository has more packages: sh repository-layer.sh BASE LAYER PACKAGE...
. "$(dirname "$0")/layer.sh"
apt_install_online --download-only "$@"
mv "$root"/var/cache/apt/archives/*.deb "$root/opt/debs"
(cd "$root/opt/debs" && dpkg-scanpackages -m . > Packages)
chroot "$root" apt-get -q update
chroot "$root" apt-get clean
finish_layer
