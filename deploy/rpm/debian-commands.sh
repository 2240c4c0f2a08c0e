# The scriptlets of the .rpm packages are the scripts in deploy/debian, preceded by this file. It gives them the
# commands that only Debian has, as far as they use them. Names with hyphens need bash.

adduser() {
  groupadd --force --system shoal
  useradd --system --gid shoal --no-create-home --home-dir /var/lib/shoal/controller --shell /sbin/nologin \
    --comment 'Shoal controller' shoal
}

# rpm has no overrides of owners.
dpkg-statoverride() { return 1; }

deb-systemd-invoke() { systemctl "$@"; }

# Only the first installation enables a unit. After that, it is the administrator's choice.
deb-systemd-helper() {
  if [ "$1" = enable ] && [ -z "$upgraded" ]; then systemctl --quiet enable "$2"; fi
}
