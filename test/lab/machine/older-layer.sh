# Builds a layer whose package repository has these packages. Of these source packages, it has only an older release's
# versions: sh older-layer.sh BASE LAYER SUITE "SOURCE..." PACKAGE...
. "$(dirname "$0")/layer.sh"
list=$root/etc/apt/sources.list.d/older.list pins=$root/etc/apt/preferences.d/older
echo "deb http://deb.debian.org/debian $1 main" > "$list"
printf "Package: src:%s\nPin: release n=$1\nPin-Priority: 990\n\n" $2 > "$pins"
sources=$2
shift 2
apt_install_online --download-only "$@"
rm "$list" "$pins"
for file in "$root"/var/cache/apt/archives/*.deb; do
  set -- $(dpkg-deb --show --showformat '${source:Package} ${Package}' "$file")
  case " $sources " in *" $1 "*) rm -f "$root/opt/debs/$2"_*.deb ;; esac
  mv "$file" "$root/opt/debs"
done
(cd "$root/opt/debs" && dpkg-scanpackages -m . > Packages)
chroot "$root" apt-get -q update
chroot "$root" apt-get clean
finish_layer
