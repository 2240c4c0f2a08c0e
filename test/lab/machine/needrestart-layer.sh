# Builds a layer with needrestart in automatic mode, and unattended-upgrades without its timers:
# sh needrestart-layer.sh BASE LAYER
. "$(dirname "$0")/layer.sh"
apt_install_online needrestart unattended-upgrades
systemctl --root "$root" mask apt-daily.timer apt-daily-upgrade.timer
echo "\$nrconf{restart} = 'a';" > "$root/etc/needrestart/conf.d/automatic.conf"
finish_layer
