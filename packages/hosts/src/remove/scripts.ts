import { settingsScript } from '../check/settings-script.js';

/** Defines `$format`, `has PACKAGE` (also if only its configuration is left), and `has_controller`. */
const prelude = `
format=deb
if grep -Eq '^ID(_LIKE)?=.*(rhel|fedora|centos)' /etc/os-release; then format=rpm; fi
has() {
  if [ $format = rpm ]; then rpm -q --quiet "$1"
  else dpkg-query -W -f '\${db:Status-Status}\\n' "$1" 2> /dev/null | grep -qv not-installed; fi
}
has_controller() { has shoal-controller || [ -d /var/lib/shoal/controller ]; }
`;

/** Prints `KEY VALUE` lines, and changes nothing. The identity's keys stay on the host. */
export const surveyScript: string = `${prelude}
${settingsScript}
echo "dataDir $data"
echo "supervisor $(setting supervisor)"
for file in identity.json identity.json.left enrolling.json removed.json; do
  [ -e "$data/$file" ] || continue
  grep -Eo '"(clusterId|node|expiresAt)": *"?[^",}]+' "$data/$file" | tr -d '" ' | tr : ' '
  break
done
[ -z "$(ls -A "$data" 2> /dev/null)" ] || echo data
[ -e /etc/shoal/local.yaml ] && ! grep -qs '^cluster:' /etc/shoal/agent.yaml && echo standalone
grep -qsF '"pools":{"' "$data/converge/state.json" && echo balancer
grep -qsF '"services":[{' "$data/converge/state.json" && echo services
systemctl --quiet is-active shoal-agent && echo running
has shoal-agent && echo installed
has_controller && echo controller
exit 0`;

/** Also ends an agent that is between two restarts. */
export const stopAgentScript = '! systemctl cat shoal-agent > /dev/null 2>&1 || systemctl stop shoal-agent';

/** Defines `purge PACKAGE...`, which waits for dpkg's lock. */
export const purgeFunction = `
# dpkg, unlike apt, never removes other packages. Its output is collected, so a lost connection can't end it.
purge() {
  for attempt in $(seq 150); do
    output=$(dpkg --purge --force-remove-reinstreq "$@" 2>&1) && return
    case $output in *'locked by another process'*) ;; *) break ;; esac
    [ "$attempt" -gt 1 ] || echo 'waiting for another apt or dpkg, for up to 5 minutes'
    sleep 2
  done
  echo "$output" >&2
  return 1
}
`;

/** Purges the packages, and deletes what an interrupted addition leaves. */
export const purgeScript: string = `${prelude}
set -e
work=/var/cache/shoal-install
${purgeFunction}
packages=
if has shoal-agent; then packages=shoal-agent; fi
if has shoal && ! has_controller; then packages="$packages shoal"; fi
if [ $format = rpm ]; then
  # rpm has no purge. The copy lets an interrupted removal continue.
  [ ! -e /usr/lib/shoal/purge-shoal-agent.sh ] || install -D /usr/lib/shoal/purge-shoal-agent.sh $work/purge
  [ -z "$packages" ] || rpm -e $packages >&2
  [ ! -e $work/purge ] || sh $work/purge >&2
elif [ -n "$packages" ]; then
  purge $packages
  if apt-get --simulate autoremove 2> /dev/null | grep -q '^Remv libatomic1 '; then purge libatomic1 || true; fi
fi
rm -rf $work
rm -f /etc/shoal/agent.yaml.new /etc/shoal/agent.yaml.before
rmdir /etc/shoal /var/lib/shoal 2> /dev/null || true
systemctl reset-failed shoal-agent 2> /dev/null || true
systemctl daemon-reload || true

# The console's keys. Each file is edited as its user, who could have made it a link.
key=' shoal-addition-[^ ]*$'
{ cat /etc/passwd; getent passwd "$SHOAL_SSH_USER"; } | while IFS=: read -r user _ _ _ _ home _; do
  file=$home/.ssh/authorized_keys
  if [ -f "$file" ] && grep -qs "$key" "$file"; then
    runuser -u "$user" -- sed -i --follow-symlinks "/$key/d" "$file"
  fi
done`;

/** Prints the paths that are still named after Shoal, except for a controller's. `$1`: the data directory. */
export const leftoversScript: string = `${prelude}
own='^/var/lib/shoal$'
has_controller && own='/shoal$|/shoal-(controller|upgrade)'
{
  find /etc /var/www /var/log -xdev -iname '*shoal*' -prune -print
  find /var/lib /var/cache /usr/lib /usr/share /usr/bin -maxdepth 1 -iname '*shoal*'
} 2> /dev/null | grep -Ev "$own"
find "$1" -mindepth 1 -maxdepth 1 2> /dev/null
exit 0`;
