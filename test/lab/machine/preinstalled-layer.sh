# Builds a layer with packages installed, and these units of Debian's disabled:
# sh preinstalled-layer.sh BASE LAYER "UNIT..." PACKAGE...
. "$(dirname "$0")/layer.sh"
units=$1
shift
echo 'create_main_cluster = false' | install -D -m 644 /dev/stdin "$root/etc/postgresql-common/createcluster.d/shoal.conf"
printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
apt_install "$@"
rm "$root/usr/sbin/policy-rc.d"
systemctl --root "$root" disable $units
finish_layer
