import { restoreDropin } from '../../host/nftables.js';
import type { Identity } from './identities.js';
import { bridgeTable, table } from './ruleset.js';

export const firewallDirectory = '/etc/shoal-firewall';
/** Loads the rules at boot. Stopping it removes them. */
export const firewallUnit = 'shoal-firewall.service';
export const loader: string = `${firewallDirectory}/load.sh`;
/** The loader's exit code if the rules are in force, but don't know the containers. */
export const containersUnknown = 3;

const rulesFile = `${firewallDirectory}/rules`;
const written = '# Written by Shoal. Changes are overwritten.';

/** nft turns the path of a control group into its id, which is new at each start of the unit. */
function loaderScript(identities: readonly Identity[]): string {
  const containers = identities.flatMap(({ mark, units = [] }) => units.map((unit) => ({ mark, unit })));
  const patterns = ["''", ...containers.map(({ unit }) => unit)].join(' | ');
  return `${written}
# Loads the firewall's rules. With the name of a unit that is starting, it only does so for a container.
case $1 in ${patterns}) ;; *) exit 0 ;; esac
exec 9< ${firewallDirectory} && flock 9 || exit
cd /sys/fs/cgroup || exit
[ -e cgroup.controllers ] && top= || top=unified/
identify() {
  level=1 slices=$top
  while [ $((level += 1)) -le 4 ]; do
    slices="$slices*.slice/"
    for path in $slices$2; do
      [ -d "$path" ] && printf 'add rule ${table} containers socket cgroupv2 level %s "%s" meta mark set %s goto service\\n' "$level" "$path" "$1"
    done
  done
}
rules() {
  cat ${rulesFile}
${containers.map(({ mark, unit }) => `  identify ${mark} '${unit}'\n`).join('')}}
# A container may stop meanwhile.
rules | nft -f /dev/stdin 2> /dev/null || rules | nft -f /dev/stdin || { nft -f ${rulesFile} && exit ${containersUnknown}; }
`;
}

const unitText = `${written}
[Unit]
Description=Firewall of the services (Shoal)
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target
After=local-fs.target nftables.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/bin/sh ${loader}
SuccessExitStatus=${containersUnknown}
ExecStop=-/usr/sbin/nft delete table ${table}
ExecStop=-/usr/sbin/nft delete table ${bridgeTable}

[Install]
WantedBy=multi-user.target
`;

/** systemd applies a directory such as `shoal-task-.service.d` to all units whose names begin like it. */
const identifyDropin = `${written}\n[Service]\nExecStartPre=-+/bin/sh ${loader} %n\n`;

/** The units and drop-ins, by path. They never change. */
export const unitFiles: ReadonlyMap<string, string> = new Map([
  [`/etc/systemd/system/${firewallUnit}`, unitText],
  ['/etc/systemd/system/nftables.service.d/shoal.firewall.conf', restoreDropin(firewallUnit, `sh ${loader}`)],
  ['/etc/systemd/system/shoal-container-.service.d/shoal.firewall.conf', identifyDropin],
  ['/etc/systemd/system/shoal-task-.service.d/shoal.firewall.conf', identifyDropin],
]);

/** The files that the loader needs, by path. */
export function ruleFiles(rules: string, identities: readonly Identity[]): ReadonlyMap<string, string> {
  return new Map([
    [rulesFile, rules],
    [loader, loaderScript(identities)],
  ]);
}
