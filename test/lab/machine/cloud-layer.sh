# Builds a layer that makes Debian 13 like a new cloud image: sh cloud-layer.sh BASE LAYER
. "$(dirname "$0")/layer.sh"
write() { install -D -m "${2:-644}" /dev/stdin "$root$1"; }
replace() {
  chroot "$root" dpkg-divert --quiet --local --no-rename "$1"
  [ ! -e "$root$1" ] || mv "$root$1" "$root$1.distrib"
  ln -s "$2" "$root$1"
}

# With any other data source, cloud-init would ask a metadata address. The last file of this folder wins.
write /etc/cloud/cloud.cfg.d/99_lab.cfg <<'END'
datasource_list: [NoCloud]
network: { config: disabled }
END
echo 'instance-id: lab' | write /var/lib/cloud/seed/nocloud/meta-data
# The template gets the lab's other hosts, in place of a cloud's DNS. Layers above this one need apt's lists, so the
# first boot removes them.
write /var/lib/cloud/seed/nocloud/user-data <<'END'
#cloud-config
manage_etc_hosts: true
cloud_init_modules: [bootcmd, update_etc_hosts]
cloud_config_modules: []
cloud_final_modules: [final_message]
bootcmd:
  - cloud-init-per once names sh -c 'grep -Ev " ($(hostname)|localhost)$" /etc/hosts >> /etc/cloud/templates/hosts.debian.tmpl || true'
  - cloud-init-per once lists find /var/lib/apt/lists /var/cache/apt ! -type d -delete
END

printf '#!/bin/sh\nexit 101\n' | write /usr/sbin/policy-rc.d 755
apt_install_online cloud-init needrestart unattended-upgrades ufw sudo sudo-rs rust-coreutils
rm "$root/usr/sbin/policy-rc.d"
chroot "$root" apt-get clean
echo "\$nrconf{restart} = 'a';" | write /etc/needrestart/conf.d/automatic.conf

replace /usr/bin/sudo /usr/lib/cargo/bin/sudo
for program in $(chroot "$root" dpkg-query --listfiles coreutils | grep '^/usr/s\?bin/'); do
  rust=/usr/lib/cargo/bin/coreutils/${program##*/}
  if [ -e "$root$rust" ] || [ -L "$root$rust" ]; then replace "$program" "$rust"; fi
done
finish_layer
