import { dirname } from 'node:path';
import { formatAddress } from '@shoal/common';
import { restoreDropin } from '../../host/nftables.js';
import { tunnelInterface } from '../../membership/own-address.js';
import { filterRules, filterTable, priorities, routingRules, routingTable } from './rules.js';
import type { NetworkSetup } from './setup.js';

/** With `tunnelFile`, it has all that the units need to work without the agent. Only root can enter it. */
export const networkDirectory = '/etc/shoal-network';
/** A script with the steps that the units and the agent take. */
export const controlFile: string = `${networkDirectory}/control`;
/** Ubuntu's AppArmor profile lets `wg` read no other folder. */
export const tunnelFile = '/etc/wireguard/shoal/tunnel.conf';
export const rulesUnit = 'shoal-network.service';
export const tunnelUnit = 'shoal-wireguard.service';

const head = '# Written by Shoal. Changes are overwritten.\n';
const units = '/etc/systemd/system';
/** Sorts after the files of distributions and of hardening guides. */
const sysctlFile = '/etc/sysctl.d/zz-shoal-network.conf';
const dropin = `${units}/nftables.service.d/shoal.network.conf`;

const rulesUnitText = `${head}[Unit]
Description=Routes and filters between nodes (Shoal)
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target
After=local-fs.target nftables.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=-/bin/sh ${controlFile} route
ExecStart=/bin/sh ${controlFile} filter

[Install]
WantedBy=multi-user.target
`;

const tunnelUnitText = `${head}[Unit]
Description=Tunnel between nodes (Shoal)
Wants=${rulesUnit}
After=${rulesUnit}
Before=network.target
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/sh ${controlFile} run
ExecStartPost=/bin/sh ${controlFile} connect
ExecStopPost=-/bin/sh ${controlFile} disconnect
TimeoutStartSec=20
Restart=always
RestartSec=1
OOMScoreAdjust=-900
NoNewPrivileges=yes
CapabilityBoundingSet=CAP_NET_ADMIN CAP_NET_BIND_SERVICE

[Install]
WantedBy=multi-user.target
`;

function control(setup: NetworkSetup): string {
  const { family, listenHost, mtu } = setup;
  const [ip, link] = [`ip -${family}`, tunnelInterface];
  const rules = routingRules(setup);
  return String.raw`${head}set -e
PATH=$PATH:/usr/sbin:/sbin
cd ${networkDirectory}

add_routes() { sed "s/.*/route replace $1 table ${routingTable} proto kernel/" peers | ${ip} -batch -; }
delete_rules() {
  for family in 4 6; do for priority in ${priorities.join(' ')}; do
    while ip -$family rule delete priority $priority 2> /dev/null; do :; done
  done; done
}
# Without the tunnel, a peer is unreachable.
update_peers() {
  add_routes 'unreachable & metric 2'
  ${ip} route show table ${routingTable} type unreachable 2> /dev/null | tr -s ' ' '\n' | grep -E '^[0-9a-f]*[.:]' |
    grep -vxFf peers | while read -r gone; do ${ip} route flush table ${routingTable} to "$gone"; done
}
# A strict reverse path filter drops the peers' ARP, whose way back leads into the tunnel. The higher value counts.
ipv4=/proc/sys/net/ipv4/conf
strict_devices() {
  for device in $(${ip} -o address show to ${listenHost} | grep ' inet ' | cut -d ' ' -f 2); do
    [ "$(sort $ipv4/all/rp_filter "$ipv4/$device/rp_filter" | tail -n 1)" != 1 ] || echo "$device"
  done
}
restore_filters() {
  [ ! -e loosened ] || while read -r device value; do echo "$value" > "$ipv4/$device/rp_filter" || true; done < loosened
  rm -f loosened ${sysctlFile}
}

case $1 in
  filter) nft -f rules.nft ;;
  peers) update_peers ;;
  route)
    update_peers
    delete_rules
    ${ip} -batch - << 'END'
${rules.map((rule) => `${rule}\n`).join('')}END
    ;;
  run)
    ip link add ${link} type wireguard 2> /dev/null && exec sleep infinity
    WG_PROCESS_FOREGROUND=1 exec wireguard-go ${link}
    ;;
  connect)
    until wg show ${link} listen-port > /dev/null 2>&1; do sleep 0.1; done
    # New connections take their source from the interface.
    if [ -z "$(ip address show dev ${link} to ${listenHost})" ]; then
      ip address flush dev ${link}
      ip address add ${listenHost} dev ${link}${family === 6 ? ' nodad' : ''}
    fi
    ip link set ${link} mtu ${mtu} up
    (echo 2 > /proc/sys/net/ipv4/conf/${link}/rp_filter) 2> /dev/null || true
    wg syncconf ${link} ${tunnelFile}
    add_routes '& dev ${link} metric 1'
    ;;
  loosen)
    for device in $(strict_devices); do
      value=$(cat "$ipv4/$device/rp_filter")
      echo 2 > "$ipv4/$device/rp_filter" || { echo "Set net.ipv4.conf.$device.rp_filter to 2"; exit 1; }
      echo "$device $value" >> loosened
      mkdir -p ${dirname(sysctlFile)}
      { echo ${link}; cut -d ' ' -f 1 loosened; } | sort -u | sed 's|.*|-net/ipv4/conf/&/rp_filter = 2|' > ${sysctlFile}
    done
    ;;
  restore) restore_filters ;;
  disconnect) ip link delete ${link} 2> /dev/null || true ;;
  check)
    nft list chain inet ${filterTable} "$2" > /dev/null
    [ "$(${ip} rule | grep -cE '^(${priorities.join('|')}):')" = ${rules.length} ]
    [ "$(${ip} route show table ${routingTable} 2> /dev/null | wc -l)" = $((2 * $(wc -l < peers))) ]
    [ -e ${tunnelFile} ] || exit 0
    systemctl --quiet is-active ${tunnelUnit}
    [ -z "$(strict_devices)" ]
    ;;
  remove)
    set +e
    nft delete table inet ${filterTable}
    delete_rules
    systemctl --quiet disable --now ${tunnelUnit} ${rulesUnit}
    ${ip} route flush table ${routingTable}
    restore_filters
    rm -rf ${dirname(tunnelFile)} ${units}/${tunnelUnit} ${units}/${rulesUnit} ${dropin} ${networkDirectory}
    cd / && systemctl daemon-reload
    exit 0
    ;;
esac
`;
}

function wireguardConfig({ peers, port }: NetworkSetup, privateKey: string): string {
  const sections = peers.flatMap(({ host, endpoint, key }) =>
    key
      ? `\n[Peer]\nPublicKey = ${key}\nAllowedIPs = ${host}\nEndpoint = ${formatAddress({ host: endpoint, port })}\n`
      : [],
  );
  return `${head}[Interface]\nPrivateKey = ${privateKey}\nListenPort = ${port}\n${sections.join('')}`;
}

/** The files of a setup, by path. `privateKey`: undefined without a tunnel. */
export function networkFiles(setup: NetworkSetup, privateKey: string | undefined): Map<string, string> {
  const rules = `${networkDirectory}/rules.nft`;
  const files = new Map([
    [`${networkDirectory}/peers`, setup.peers.map(({ host }) => `${host}\n`).join('')],
    [rules, filterRules(setup).text],
    [controlFile, control(setup)],
    [`${units}/${rulesUnit}`, rulesUnitText],
    [`${units}/${tunnelUnit}`, tunnelUnitText],
    [dropin, restoreDropin(rulesUnit, `nft -f ${rules}`)],
  ]);
  return privateKey === undefined ? files : files.set(tunnelFile, wireguardConfig(setup, privateKey));
}
