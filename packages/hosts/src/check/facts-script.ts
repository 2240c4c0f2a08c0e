import { settingsScript } from './settings-script.js';

/** The part of `factsScript` that reads the files of the agent, and of programs that a service could replace. */
export const configurationScript: string = String.raw`
${settingsScript}
sed -n -E 's/^  "(clusterId|clusterName|node)": "(.*)",?$/identity-\1 \2/p' "$data/identity.json"
[ -e "$data/enrolling.json" ] && echo "enrolling yes"
grep -q '^[^#]*advertise *:' /etc/shoal/agent.yaml && echo "advertises yes"

if dpkg --version > /dev/null; then
  sum=md5sum packaged=$(dpkg-query --status nginx nginx-common haproxy krakend)
else
  sum=sha256sum packaged=$(rpm --query --dump nginx nginx-core haproxy krakend)
fi
# Rust's md5sum stops at a missing file.
for file in /etc/nginx/nginx.conf /etc/nginx/conf.d/*.conf /etc/nginx/sites-enabled/* \
  /etc/haproxy/haproxy.cfg /etc/haproxy/conf.d/*.cfg /etc/krakend/krakend.json; do $sum "$file"; done |
  while read -r checksum file; do
    case $packaged in *"$checksum"*) ;; *) echo "configured $file" ;; esac
  done
`;

/** Prints a `Report` about a host, and writes nothing. Of the node's identity it prints only names. */
export const factsScript: string = String.raw`
echo "time $(date +%s)"
(
  for file in /etc/os-release /usr/lib/os-release; do [ -r $file ] && . $file && break; done
  printf '%s\n' "os-name $NAME" "os-id $ID" "os-like $ID_LIKE" "os-version $VERSION_ID"
)
echo "processor $(dpkg --print-architecture 2>/dev/null || uname -m)"
getconf GNU_LIBC_VERSION
[ -d /run/systemd/system ] && echo "systemd yes"
[ -x /usr/bin/shoal ] && echo "installed yes"
echo "machine-id $(cat /etc/machine-id)"
echo "boot $(cat /proc/sys/kernel/random/boot_id) $(readlink /proc/self/ns/net)"
awk '/32 host LOCAL/ { print "address", last } { last = $2 }' /proc/net/fib_trie
awk '$2 == "/tmp" { options = $4 } END { print "tmp", options }' /proc/mounts
systemctl list-units --type=service --state=active --plain --no-legend | sed 's/^ */unit /; s/\.service .*//'

for wanted in /usr/lib/shoal /var/cache/shoal /var/lib/shoal /etc/shoal; do
  path=$wanted
  [ -d $path ] || path=$(dirname $path)
  [ -w $path ] && mode=rw || mode=ro
  echo "disk $wanted $(stat -L -c '%d' $path) $mode $(stat -f -c '%S %b %a %c %d' $path) $(stat -L -c %m $path)"
done

${configurationScript}
# The kernel lists listening TCP sockets first, so the connections of a busy host aren't read.
sockets=$(
  for file in /proc/net/tcp /proc/net/tcp6; do awk 'NR > 1 { if ($4 != "0A") exit; print "tcp", $0 }' $file; done
  cat /proc/net/udp /proc/net/udp6 | awk '$4 == "07" { print "udp", $0 }'
)
echo "$sockets"
{ echo "$sockets"; ls -ln /proc/[0-9]*/fd; } | awk '
  function describe(  file, name, line, unit) {
    file = "/proc/" pid "/comm"; getline name < file; close(file)
    file = "/proc/" pid "/cgroup"; unit = "-"
    while ((getline line < file) > 0) if (sub(/\.service(\/[^.]*)?$/, "", line) && sub(/.*\//, "", line)) unit = line
    close(file)
    return pid " " unit " " name
  }
  /^(tcp|udp) / { inode["socket:[" $11 "]"] = $11; next }
  /^\/proc/ { split($0, parts, "/"); pid = parts[3]; next }
  $NF in inode { print "holder", inode[$NF], describe(); delete inode[$NF] }
  $NF ~ /^\/var\/(lib\/dpkg|lib\/apt\/lists|cache\/apt\/archives)\/lock(-frontend)?$/ { print "lock", describe() }
'
for file in /var/lib/dnf/rpmdb_lock.pid /var/cache/dnf/*_lock.pid; do
  [ -s $file ] && pid=$(cat $file) && [ -d "/proc/$pid" ] && echo "lock $pid - dnf"
done
ls /var/lib/dpkg/updates | grep -q '^[0-9]*$' && echo "interrupted yes"
exit 0
`;
