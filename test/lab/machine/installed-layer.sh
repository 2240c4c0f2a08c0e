# Builds a layer with Shoal's packages installed: sh installed-layer.sh BASE LAYER DIRECTORY FILE.deb...
. "$(dirname "$0")/layer.sh"
mount --bind "$1" "$root/mnt"
shift
apt_install $(printf '/mnt/%s ' "$@")
finish_layer
