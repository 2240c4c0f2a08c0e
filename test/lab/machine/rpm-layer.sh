# Builds a layer that resembles Red Hat's family: sh rpm-layer.sh BASE LAYER
#
# A host with it has real dnf and rpm, and calls itself a relative of RHEL 9. Its repository has Debian's builds of
# nginx and HAProxy with Red Hat's users, paths and start commands, and small packages in two versions.
. "$(dirname "$0")/layer.sh"
repository=$root/opt/rpms

apt_install_online dnf rpm libatomic1 liblua5.3-0 libopentracing-c-wrapper0 libwrap0 libnftables1 libedit2
chroot "$root" apt-get clean
for name in nginx nginx-common haproxy socat nftables; do dpkg-deb --extract "$base/opt/debs/${name}"_*.deb "$work/debian"; done

# Writes standard input to a file of the next package.
put() { install -D -m "${2:-644}" /dev/stdin "$work/tree$1"; }

# Packs those files: NAME VERSION [TAGS] [SCRIPTLETS]
pack() {
  echo "$2" | put "/usr/share/$1/version"
  cat > "$work/spec" <<SPEC
Name: $1
Version: $2
Release: 1.el9
Summary: $1
License: none
AutoReqProv: no
${3:-}
%description
${4:-}
%files
$(cd "$work/tree" && find . -type f | sed 's|^.||; s|^/etc/|%config(noreplace) &|')
SPEC
  rpmbuild -bb --quiet --buildroot "$work/tree" -D "_topdir $work/build" -D "_dbpath $work/build" \
    -D "_rpmdir $repository" -D '_build_id_links none' "$work/spec"
  rm -rf "$work/tree"
}

# Tells rpm what the host already has.
libraries=$(find "$root"/usr/lib/*-linux-gnu -maxdepth 1 -type f -name '*.so*' | /usr/lib/rpm/elfdeps --provides)
pack system-release 9 "$(printf 'Provides: %s\n' $libraries 'rtld(GNU_HASH)' /bin/sh /bin/bash /usr/bin/env \
  systemd coreutils findutils grep shadow-utils)"

put /usr/sbin/nginx 755 < "$work/debian/usr/sbin/nginx"
put /etc/nginx/mime.types < "$work/debian/etc/nginx/mime.types"
echo 'user nginx; events {}' | put /etc/nginx/nginx.conf
put /usr/lib/systemd/system/nginx.service <<'UNIT'
[Service]
Type=forking
PIDFile=/run/nginx.pid
ExecStartPre=rm -f /run/nginx.pid
ExecStart=/usr/sbin/nginx
ExecReload=/usr/sbin/nginx -s reload
[Install]
WantedBy=multi-user.target
UNIT
pack nginx 1.22.1 'Epoch: 1' '%post
useradd --system nginx; mkdir -p /var/log/nginx /var/lib/nginx; systemctl daemon-reload'

put /usr/sbin/haproxy 755 < "$work/debian/usr/sbin/haproxy"
echo global | put /etc/haproxy/haproxy.cfg
echo 'OPTIONS=""' | put /etc/sysconfig/haproxy
put /usr/lib/systemd/system/haproxy.service <<'UNIT'
[Service]
Type=notify
EnvironmentFile=/etc/sysconfig/haproxy
ExecStartPre=/usr/sbin/haproxy -c -f /etc/haproxy/haproxy.cfg -f /etc/haproxy/conf.d $OPTIONS
ExecStart=/usr/sbin/haproxy -Ws -f /etc/haproxy/haproxy.cfg -f /etc/haproxy/conf.d -p /run/haproxy.pid $OPTIONS
ExecReload=/usr/sbin/haproxy -c -f /etc/haproxy/haproxy.cfg -f /etc/haproxy/conf.d $OPTIONS
ExecReload=/bin/kill -USR2 $MAINPID
KillMode=mixed
[Install]
WantedBy=multi-user.target
UNIT
pack haproxy 2.6.12 '' '%post
useradd --system haproxy; mkdir -p /var/lib/haproxy /etc/haproxy/conf.d; systemctl daemon-reload'

put /usr/bin/socat 755 < "$work/debian/usr/bin/socat"
pack socat 1.7.4

put /usr/sbin/nft 755 < "$work/debian/usr/sbin/nft"
pack nftables 1.0.6

for version in 1.0 2.0; do
  pack tool $version "Epoch: 1
Requires: tool-library-with-a-name-that-is-too-long-for-its-column = $version"
  for name in tool-library-with-a-name-that-is-too-long-for-its-column fixed improved; do pack $name $version; done
done
pack retired 1.0
pack successor 1.0 'Obsoletes: retired'

createrepo_c --quiet "$repository"
fix() { echo "<package name='$1' epoch='$2' version='2.0' release='1.el9' arch='$(uname -m)'/>"; }
cat > "$work/updateinfo.xml" <<XML
<updates><update type="security" status="final" version="1" from="lab"><id>LAB-1</id>
<pkglist><collection>$(fix fixed 0)$(fix tool 1)</collection></pkglist></update></updates>
XML
modifyrepo_c "$work/updateinfo.xml" "$repository/repodata"

mkdir -p "$root/etc/yum.repos.d" "$root/etc/rpm"
printf '[lab]\nname=Lab\nbaseurl=file:///opt/rpms\ngpgcheck=0\nskip_if_unavailable=0\n' > "$root/etc/yum.repos.d/lab.repo"
# Debian's rpm keeps its database in the user's home directory.
echo '%_dbpath /var/lib/rpm' > "$root/etc/rpm/macros"
printf 'ID=lab\nID_LIKE="rhel centos fedora"\nVERSION_ID="9.4"\nPRETTY_NAME="Lab Linux 9"\n' > "$root/usr/lib/os-release"
chroot "$root" sh -c 'userdel www-data && rpm --install /opt/rpms/*/system-release-*.rpm'

finish_layer
