# Installs the empty package libexample, and offers a security update for it.
set -e
mkdir -p /opt/updates/security/package/DEBIAN
cd /opt/updates/security
for version in 1 2; do
  printf '%s\n' 'Package: libexample' "Version: $version" 'Architecture: all' > package/DEBIAN/control
  dpkg-deb --build package $version.deb
done
dpkg -i 1.deb
hash_of() { sha256sum "$1" | cut -c -64; }
printf '%s\n' "$(cat package/DEBIAN/control)" 'Filename: security/2.deb' "Size: $(wc -c < 2.deb)" "SHA256: $(hash_of 2.deb)" > Packages
printf '%s\n' 'Suite: security' "Date: $(date -Ru)" 'SHA256:' " $(hash_of Packages) $(wc -c < Packages) Packages" > Release
echo 'deb [trusted=yes] copy:/opt/updates security/' > /etc/apt/sources.list.d/updates.list
