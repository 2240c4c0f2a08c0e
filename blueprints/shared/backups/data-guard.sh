# Written by Shoal. Changes are overwritten.
# Keeps a service from starting without its data. A directory that its program has emptied is still the same directory.
# One on a new or unmounted disk isn't.
#   check: fails if data is gone; needs no root.  lost: prints those directories.
#   record: checks, and notes the present directories.  is-recorded: whether that is done.
#   hold: stops the service for a restore.  accept: notes the present directories without a check.
# Each line of "paths" is "directory PATH" or "volume NAME"; "folder PATH" only has to exist. "home PATH" and "data-home
# PATH" are only recorded once they have files, and a new host needs those of the latter.
# "settings" has service, unit, mode, had_data and has_backups.
set -eu
here=${0%/*}
. "$here/settings"
record=$here/record
tab=$(printf '\t')

identity() { TZ=UTC stat -L -c '%i %w' "$1"; }
device() { stat -L -c %d "$1" 2> /dev/null; }
has_files() { [ -n "$(find -H "$1" -name lost+found -prune -o '(' -type f -o -type l ')' -print -quit 2> /dev/null)" ]; }

# Each boot empties some directories.
is_lasting() {
  [ -d "$1" ] || return 1
  case $1/ in /tmp/* | /var/tmp/*) return 1 ;; esac
  case $(stat -f -c %T "$1") in tmpfs | ramfs) return 1 ;; esac
}

# Below a missing mount, there may be files from before the disk was added.
is_mounted() {
  for place in $(awk '!/^[ \t]*#/ && $2 ~ /^\/./ && $3 != "none" && $4 !~ /bind/ { print $2 }' /etc/fstab 2> /dev/null); do
    case $(realpath -m "$1")/ in "${place%/}"/*) [ "$(device "$place")" != "$(device "$place/..")" ] || return 1 ;; esac
  done
}

lost() {
  [ -e "$record" ] || return 0
  while IFS=$tab read -r known path entry; do
    grep -qxF -- "$entry" "$here/paths" || continue
    if [ -d "$path" ]; then
      [ "$known" != - ] && [ "$known" != "$(identity "$path")" ] || continue
      ! { has_files "$path" && is_mounted "$path"; } || continue
    fi
    printf '%s\n' "$path"
  done < "$record"
}

refuse() {
  if $has_backups; then restore="To restore the newest backup, run \"shoal service set $service offSite.restore=newest\"."; else restore='It has no backups.'; fi
  [ "$mode" != newest ] || restore='No backup has that data.'
  printf '%s\n' "$service doesn't start, because $1. $restore To start empty, run \"shoal service set $service offSite.restore=never\"" >&2
  exit 1
}

check() {
  [ "$mode" != never ] || return 0
  [ ! -e "$here/restoring" ] || { echo "$service doesn't start, because the restore of its data isn't finished" >&2; exit 1; }
  first=$(lost | head -n 1)
  [ -z "$first" ] || refuse "its data in $first is gone. If that is on a disk, mount it"
}

volume_path() {
  known=$(awk -F "$tab" -v entry="volume $1" '$3 == entry { print $2 }' "$record" 2> /dev/null || true)
  [ -n "$known" ] && [ -d "$known" ] || {
    podman volume exists "$1" || podman volume create "$1" > /dev/null
    known=$(podman volume inspect --format '{''{.Mountpoint}''}' "$1")
    mkdir -p "$known"
  }
  printf '%s\n' "$known"
}

# Prints the record. With "true", each directory must have files.
present() {
  while read -r kind name; do
    path=$name
    case $kind in
    volume) path=$(volume_path "$name") ;;
    home) has_files "$path" || continue ;;
    data-home) has_files "$path" || $1 || continue ;;
    esac
    if $1 && [ "$kind" != folder ] && { [ ! -e "$path" ] || is_lasting "$path"; } && ! has_files "$path"; then
      refuse "it had data on another host, and $path is empty here. You can copy the files there"
    fi
    is_lasting "$path" || continue
    known=$(identity "$path")
    [ "$kind" != folder ] || [ "$(device "$path")" != "$(device "$path/..")" ] || known=-
    printf '%s\t%s\t%s\n' "$known" "$path" "$kind $name"
  done < "$here/paths"
}

save() {
  text=$(present "$1") || exit
  [ ! -e "$record" ] || [ "$text" != "$(cat "$record")" ] || return 0
  printf '%s' "$text" | awk 1 > "$record.$$"
  chmod 644 "$record.$$"
  sync "$record.$$"
  mv "$record.$$" "$record"
}

is_recorded() {
  [ -e "$record" ] && [ ! -e "$here/restoring" ] && [ -z "$(lost)" ] || return 1
  while read -r kind name; do
    [ "$kind" = volume ] || { [ "${kind#data-}" != home ] && is_lasting "$name"; } || continue
    cut -f 3 "$record" | grep -qxF -- "$kind $name" || return 1
  done < "$here/paths"
}

# A running program would keep the directory that is gone. The last step of the change starts it again.
stop() { ! systemctl is-active --quiet "$unit" || systemctl stop "$unit"; }
accept() { save false; rm -f "$here/restoring"; }

case $1 in
check) check ;;
lost) lost ;;
is-recorded) is_recorded ;;
hold) touch "$here/restoring"; sync "$here"; stop ;;
accept) accept ;;
record)
  check
  if [ "$mode" = never ]; then
    [ -z "$(lost)" ] || stop
    accept
  elif [ -e "$record" ]; then save false; else save "$had_data"; fi
  ;;
esac
