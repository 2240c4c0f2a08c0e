/** Holds the copied packages until they are installed. Unlike /tmp, it survives a reboot. */
const directory = '/var/cache/shoal-install';

/**
 * Prints /etc/os-release, `installed NAME VERSION` for each complete package that matters, and `CHECKSUM  FILE`
 * for each copied one. `$1`: `deb` or `rpm`.
 */
export const measureScript: string = `
cat /etc/os-release; echo
if [ "$1" = deb ]; then
  dpkg-query --show --showformat='\${db:Status-Status} \${binary:Package} \${Version}\\n' 'shoal*' 'lib*' |
    sed "s/:$(dpkg --print-architecture) / /"
else
  rpm --query --all --queryformat 'installed %{NAME} %{VERSION}\\n' 'shoal*' 'lib*'
fi
cd ${directory} && sha256sum -- *
exit 0`;

/** Stores its input as the package file `$1`, if it has the checksum `$2`. */
export const copyScript: string = `
mkdir -p ${directory} && cd ${directory} || exit 1
rm -f ./*.part
if cat > $$.part; then
  [ "$(sha256sum < $$.part)" = "$2  -" ] && exec mv $$.part "./$1"
  echo "$1 was damaged in transfer: its checksum is wrong" >&2
fi
rm -f $$.part
exit 1`;

/** Deletes the copied packages. */
export const cleanScript: string = `rm -rf ${directory}`;

/** dpkg instead of apt, which would read all package lists first, and refuses to work on a half-installed package. */
const installDeb = `
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  # Completes an interrupted installation. Exit code 1 is the failure of a single package.
  dpkg --force-confdef --force-confold --configure --pending || [ $? = 1 ] || return 1
  missing=
  for name in $(for file; do dpkg-deb --field "$file" Depends; done | sed 's/([^)]*)//g; s/,/ /g'); do
    case " $*" in *" ./$name"_*) continue ;; esac
    dpkg-query --show --showformat='\${db:Status-Status}\\n' "$name" 2> /dev/null | grep -qx installed ||
      missing="$missing $name"
  done
  if [ -n "$missing" ]; then
    apt-get --quiet update
    apt-get --quiet --yes --no-remove --option=Dpkg::Use-Pty=0 --mark-auto install $missing || return 1
  fi
  dpkg --force-confdef --force-confold --refuse-downgrade --install "$@" || return 1
  # So that libraries are removed together with Shoal.
  for file; do
    case $file in ./shoal*) ;; *) apt-mark auto "$(dpkg-deb --field "$file" Package)" > /dev/null || true ;; esac
  done`;

/** The host's sources are only used for a missing dependency. dnf waits for its lock, and reports that. */
const installRpm = `
  if rpm --upgrade --test "$@" > /dev/null 2>&1; then set -- --disablerepo='*' "$@"; fi
  dnf --assumeyes --refresh --setopt=localpkg_gpgcheck=0 install "$@"`;

/** Installs the copied files in its arguments (`./NAME`). It finishes even if the connection is lost. */
export function installScript(format: 'deb' | 'rpm'): string {
  return `
install_files() {${format === 'deb' ? installDeb : installRpm}
}
cd ${directory} || exit 1
export SHOAL_HOST_ADD=1
trap '' HUP
exec 3>&1
code=$({ { install_files "$@" 2>&1 3>&- 4>&-; echo $? >&4; } | { cat >&3 || cat > /dev/null; }; } 4>&1)
exit "\${code:-1}"`;
}
