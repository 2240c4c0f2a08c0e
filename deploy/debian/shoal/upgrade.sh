#!/bin/sh
# Upgrades Shoal's packages on this host, and rolls them back if the new programs don't confirm that they work. Runs as
# root in a unit of its own, and needs nothing from the new packages. See docs/internals/decisions/0028-upgrades.md.
#
#   install ID VERSION SECONDS DIRECTORY   install from DIRECTORY, then wait SECONDS for the confirmations
#   roll-back ID                           undo an upgrade that succeeded on this host
#   recover                                for the timer: end an upgrade that was interrupted
#   serve                                  for the socket: read one request of the controller
#
# The state is one line, "ID PHASE FROM TO MESSAGE". Other versions read it (packages/common/src/artifacts/upgrade/host-state.ts).
set -u
umask 022
export LC_ALL=C DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1

library=/usr/lib/shoal
work=/var/lib/shoal/upgrade
staged=/var/lib/shoal/packages
# A copy of the state that can be written while the disk is full.
volatile=/run/shoal-upgrade.state
# Holds the id of an upgrade whose trial should end now.
cancel=/run/shoal-upgrade.cancel
timer=shoal-upgrade-recover
units=/etc/systemd/system
id='' phase='' from='' to='' message=''

lock() {
  # Anyone who can open the file can hold the lock.
  (umask 077 && touch /run/shoal-upgrade.lock)
  exec 9>/run/shoal-upgrade.lock
  flock 9
  for file in "$work/state" "$volatile"; do
    if [ -s "$file" ]; then read -r id phase from to message <"$file"; fi
  done
}

record() {
  phase=$1 message=$(printf %s "${2:-}" | tr -s '\n\r' '  ' | cut -c 1-600)
  printf '%s\n' "Upgrade from $from to $to: $phase${message:+: $message}"
  for file in "$volatile" "$work/state"; do
    printf '%s\n' "$id $phase $from $to $message" >"$file.new" && sync "$file.new" && mv "$file.new" "$file" || return 1
  done
  sync "$work"
}

# $1: seconds. The timer is enabled, so it starts again after a reboot.
arm() {
  cat >"$units/$timer.service" <<UNIT || return 1
[Unit]
Description=End an interrupted upgrade of Shoal
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/sh $work/upgrade.sh recover
SyslogIdentifier=shoal-upgrade
Restart=on-failure
RestartSec=10
UNIT
  cat >"$units/$timer.timer" <<UNIT || return 1
[Unit]
Description=Deadline for an upgrade of Shoal

[Timer]
OnActiveSec=$1
AccuracySec=1

[Install]
WantedBy=timers.target
UNIT
  systemctl --quiet enable "$timer.timer" && systemctl restart "$timer.timer" &&
    sync "$units/$timer".* "$units" "$units/timers.target.wants" "$work/upgrade.sh"
}

free_space() {
  rm -rf "$library/upgrade-reserve" "$work/reserve" "$work/download"
}

finish() {
  free_space
  [ "$phase" = preparing ] && rm -rf "$work/previous"
  # If the result isn't on the disk, the timer stays and stores it later.
  record "$@" || exit 1
  [ "$phase" = upgraded ] || rm -rf "$work/previous"
  systemctl --quiet disable --now "$timer.timer"
  rm -f "$units/$timer.timer" "$units/$timer.service"
  systemctl daemon-reload
  exit 0
}

field() {
  dpkg-query --show --showformat="\${$2}" "$1" 2>/dev/null
}

installed() {
  for name in shoal shoal-agent shoal-controller; do
    case $(field $name db:Status-Status) in '' | not-installed | config-files) ;; *) echo $name ;; esac
  done
}

versions() {
  for name in $(installed); do echo "$name $(field "$name" Version) $(field "$name" db:Status-Status)"; done
}

# $1: directory, $2: KiB
require_space() {
  free=$(df -k --output=avail "$1" | tail -n 1)
  [ "$free" -ge "$2" ] ||
    finish refused "not enough disk space: $1 has $((free / 1024)) MiB free, the upgrade needs $(($2 / 1024)) MiB"
}

# Packs what is installed, because its package files may be gone. Reserves the space that a rollback needs.
keep_previous() {
  mkdir -m 700 "$work/previous" && versions >"$work/previous/versions" || return 1
  for name in $(installed); do
    sh "$library/keep-package.sh" "$name" "$work/previous/$name.deb" zstd unedited || return 1
  done
  for name in shoal-agent shoal-controller; do
    if systemctl --quiet is-active $name; then echo $name || return 1; fi
  done >"$work/previous/running"
  fallocate --posix --length "${size}KiB" "$library/upgrade-reserve" &&
    fallocate --posix --length 16MiB "$work/reserve" && sync "$work/previous"/* "$work/previous"
}

# Runs a command that changes the packages. Restarts the programs if their packages didn't (policy-rc.d).
change_packages() {
  before=$(systemctl show --property=InvocationID --value shoal-agent shoal-controller)
  output=$(timeout --kill-after=10 600 "$@" 2>&1 </dev/null 9>&-)
  status=$?
  printf '%s\n' "$output"
  [ $status = 0 ] || return 1
  for name in $(cat "$work/previous/running"); do
    case $before in
      *"$(systemctl show --property=InvocationID --value "$name")"*) systemctl restart "$name" ;;
      *) systemctl start "$name" ;;
    esac
  done
  return 0
}

package_error() {
  printf '%s\n' "$output" | grep -E -m 1 -A 1 '^(E: |dpkg(-deb)?: (error|unrecoverable))' || echo "exit code $status"
}

# The programs that haven't confirmed. systemd empties their directories whenever they stop.
unconfirmed() {
  for name in $(cat "$work/previous/running"); do [ -e "/run/$name/confirmed-$id" ] || echo "$name"; done
}

# $1: the reason
roll_back() {
  free_space
  record rolling-back "$1"
  if [ "$(versions)" != "$(cat "$work/previous/versions")" ]; then
    if ! change_packages dpkg --force-confold --install "$work/previous"/*.deb; then
      # For example, dpkg is locked. This unit retries until it succeeds.
      systemctl --no-block start "$timer.service"
      exit 1
    fi
  fi
  finish rolled-back "$1"
}

judge() {
  case $(unconfirmed) in
    '') finish upgraded ;;
    *controller) roll_back "the new controller didn't start, or no agent could connect to it" ;;
    *) roll_back "the new agent didn't connect and pass its checks in time" ;;
  esac
}

upgrade() {
  [ "$id" != "$1" ] || exit 0
  case $phase in preparing | installing | trial | rolling-back) refuse "upgrade $id is still in progress" ;; esac
  id=$1 to=$2 seconds=$3 directory=$4 from=$2 size=0
  set --
  for name in $(installed); do
    version=$(field "$name" Version)
    dpkg --compare-versions "$version" le "$to" || finish refused "$name $version is newer than $to"
    if dpkg --compare-versions "$version" lt "$from"; then from=$version; fi
    [ "$(field "$name" db:Status-Status)" = installed ] ||
      finish refused "$name is only partly installed: run dpkg --configure -a"
    file=${name}_${to}_$(field "$name" Architecture).deb
    [ -f "$directory/$file" ] || finish refused "$file is missing: add it with shoal upgrade add"
    set -- "$@" "$directory/$file"
    size=$((size + $(field "$name" Installed-Size)))
  done
  [ "$from" != "$to" ] || finish refused "version $to is installed, but isn't running: restart Shoal on this host"
  rm -rf "$work/previous"
  [ "$directory" = "$work/download" ] || rm -rf "$work/download"
  # A new dependency may be missing in empty or outdated package lists, or be listed in a version that is gone.
  if ! planned=$(apt-get --simulate --no-install-recommends install "$@" 2>&1) ||
    printf '%s\n' "$planned" | grep '^Inst ' | grep -qv '^Inst shoal'; then
    timeout 120 apt-get --quiet update </dev/null 9>&-
  fi
  # For the packed old files, the unpacked new ones, and the reserve.
  require_space "$work" $((size * 3))
  require_space "$library" $((size * 3))
  cp "$0" "$work/upgrade.new" && mv "$work/upgrade.new" "$work/upgrade.sh" && arm "$seconds" && record preparing ||
    finish refused "the rollback timer couldn't be set up"
  problem=$(keep_previous 2>&1) && record installing ||
    finish refused "the installed packages couldn't be saved: $problem"
  change_packages apt-get --quiet --yes --no-remove --no-install-recommends -o DPkg::Lock::Timeout=300 \
    -o Dpkg::Options::=--force-confold -o Dpkg::Use-Pty=0 install "$@" || roll_back "apt failed: $(package_error)"
  record trial
  while [ "$seconds" -gt 0 ] && [ -n "$(unconfirmed)" ]; do
    if grep -qsx "$id" "$cancel"; then roll_back 'the upgrade of the cluster was rolled back'; fi
    sleep 1
    seconds=$((seconds - 1))
  done
  judge
}

refuse() {
  echo "Request refused: $1" >&2
  exit 2
}

# $1: the size of the list that precedes the packages on the socket. Answers there with JSON.
stage() {
  lock
  answer=$(timeout 300 /usr/bin/shoal upgrade receive "$1" --json 2>&1)
  printf 'Upload: %.2000s\n' "$(printf %s "$answer" | tr -s '\n ' ' ')"
  exec 9>&-
  # If a socket is closed with unread data, its peer may miss the answer.
  timeout 60 cat >/dev/null
  printf '%s\n' "$answer" >&0
  exit 0
}

# The controller isn't trusted. It can only send signed packages, choose a newer version that is staged, or undo its
# last upgrade.
serve() {
  # Unlike head, read takes nothing beyond the line.
  request=$(timeout 10 sh -c 'read -r line; printf %.200s "$line"' | tr -c 'A-Za-z0-9.+~ -' '?')
  token='[0-9a-f]{16}'
  printf '%s\n' "$request" |
    grep -Eqx "stage [1-9][0-9]{0,5}|install $token [0-9][A-Za-z0-9.+~-]* [1-9][0-9]{1,3}|roll-back $token" ||
    refuse 'expected "stage BYTES", "install ID VERSION SECONDS" or "roll-back ID"'
  # The words are checked, so they are split on purpose.
  set -- $request
  [ "$1" = stage ] && stage "$2"
  [ "$1" = install ] && exec sh "$0" "$@" "$staged"
  exec sh "$work/upgrade.sh" "$@"
}

case "${1:-} $#" in
  'serve 1') serve ;;
  'install 5')
    shift
    lock
    mkdir -p "$work"
    upgrade "$@"
    ;;
  'roll-back 2')
    echo "$2" >"$cancel"
    lock
    [ "$id $phase" != "$2 rolled-back" ] || exit 0
    [ "$id $phase $(field shoal Version)" = "$2 upgraded $to" ] || refuse "upgrade $2 isn't the installed one"
    [ -n "$(find "$work/previous/versions" -mtime -7)" ] || refuse "upgrade $2 is older than a week"
    arm 10
    roll_back 'the upgrade of the cluster was rolled back'
    ;;
  'recover 1')
    lock
    [ -e "$units/$timer.timer" ] || exit 0
    case $phase in
      preparing) finish refused 'the upgrade was interrupted before it changed anything' ;;
      installing) roll_back 'the installation was interrupted' ;;
      trial) judge ;;
      rolling-back) roll_back "$message" ;;
      *) finish "$phase" "$message" ;;
    esac
    ;;
  *) refuse 'unknown command' ;;
esac
