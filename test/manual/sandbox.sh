# Makes new namespaces look like a controller's host, and runs a command there: sandbox.sh REPOSITORY NODE ARGS...
# Programs and the repository are read-only, all else is in memory, and the only network is loopback.
set -eu
[ $$ = 1 ] || { echo 'sandbox.sh must be the first process of new namespaces' >&2; exit 1; }
repository=$1 node=$2
shift
# Any folder will do: the mount only exists in this namespace.
new=$repository/docs
mount -n -t tmpfs -o mode=755 none "$new"
cd "$new"
mkdir -p dev/pts etc/shoal opt/bin proc root run srv tmp var/backups var/lib/shoal var/log
for path in /usr /bin /sbin /lib /lib64 /etc/alternatives /etc/ssl/certs "$(dirname "$node")" "$repository"; do
  [ -d "$path" ] || continue
  mkdir -p ".$path"
  mount -n --bind -o ro "$path" ".$path"
done
for device in null zero random urandom tty; do
  touch dev/$device
  mount -n --bind /dev/$device dev/$device
done
mount -n -t devpts -o newinstance none dev/pts
mount -n -t proc -o ro none proc
ln -s pts/ptmx /proc/self/fd dev/
ln -s fd/0 dev/stdin
cp --parents /etc/os-release /etc/ssl/openssl.cnf .
printf '%s:x:0:0::/root:/bin/bash\n' root shoal > etc/passwd
printf '%s:x:0:\n' root shoal > etc/group
printf '127.0.0.1 localhost\n10.0.0.10 controller\n' > etc/hosts
hostname controller
ip link set lo up
ip address add 10.0.0.10/24 dev lo
# Agents only accept `reachableFrom` with net_admin, which here covers the loopback of this namespace.
exec chroot . setpriv --bounding-set=-all,+chown,+dac_override,+fowner,+net_admin,+net_bind_service --inh-caps=-all \
  env -i HOME=/root USER=root SHELL=/bin/bash LANG=C.UTF-8 REPOSITORY="$repository" \
  PATH="/opt/bin:$(dirname "$node"):/usr/bin:/usr/sbin" "$@"
