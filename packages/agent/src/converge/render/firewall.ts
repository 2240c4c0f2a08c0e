import { isIPv4, isIPv6 } from 'node:net';
import {
  type ManifestFirewall,
  type ManifestService,
  runsOn,
  sha256,
  type TemplateMember,
} from '@shoal/common';
import type { EnrolledNodes } from '../../membership/enrolled.js';

type Step = ManifestService['steps'][number];

/** The id of the step that loads the rules. */
export const firewallLoadStep = 'firewall.load';

/** What the names of all `firewallUnit`s begin with. */
export const firewallUnitPrefix = 'shoal-firewall-';

/** The unit that loads a service's rules at boot. Stopping it removes them. */
export const firewallUnit = (service: string): string => `${firewallUnitPrefix}${service}.service`;

/**
 * The addresses that may connect. Those from the controller's list don't depend on the gossip, so no outage locks a
 * load balancer out. A node that the spec no longer names stays while it still runs one.
 */
export function admittedAddresses(
  { nodes, services }: Pick<ManifestFirewall, 'nodes' | 'services'>,
  members: readonly Pick<TemplateMember, 'name' | 'site' | 'host' | 'services'>[],
  enrolled: EnrolledNodes = new Map(),
): string[] {
  const isMeant = (node: { name: string; site: string }) => nodes.some((one) => runsOn({ nodes: one }, node));
  const listed = [...enrolled].map(([name, node]) => ({ name, ...node })).filter(isMeant);
  const living = members.filter((one) => isMeant(one) || services.some((name) => name in one.services));
  return [...new Set([...listed, ...living].map(({ host }) => host))].filter((host) => host !== '').sort();
}

/** Ports that only these addresses can connect to. */
export interface ClosedPorts {
  readonly ports: readonly number[];
  readonly addresses: readonly string[];
  /** Also the containers on this host can. */
  readonly admitsContainers?: true;
}

/**
 * Refuses new connections to these ports, except from this host and from their addresses. Those of a group can also use
 * the ports of later groups. It comes before destination NAT, so it also covers a container's published ports.
 */
function rulesOf(table: string, groups: readonly ClosedPorts[]): string {
  const accept = (family: string, all: readonly string[]): string[] =>
    all.length === 0 ? [] : [`${family} saddr { ${all.join(', ')} } accept`];
  const rules = [
    'type filter hook prerouting priority -150; policy accept;',
    'iif lo accept',
    ...groups.flatMap(({ ports, addresses, admitsContainers }) => [
      ...(admitsContainers ? ['iifname "podman*" accept', 'iifname "cni-podman*" accept'] : []),
      ...accept('ip', addresses.filter(isIPv4)),
      ...accept('ip6', addresses.filter(isIPv6)),
      `tcp dport { ${ports.join(', ')} } tcp flags & (syn | ack) == syn fib daddr type local reject with tcp reset`,
    ]),
  ];
  const chain = rules.map((rule) => `    ${rule}`).join('\n');
  // Replaces the table in one transaction, whether it exists or not.
  const head = `table inet ${table}\ndelete table inet ${table}\ntable inet ${table} {\n  chain prerouting {\n`;
  return `# Written by Shoal. Changes are overwritten.\n${head}${chain} comment "${sha256(chain).slice(0, 16)}"\n  }\n}\n`;
}

/** A drop-in for nftables.service that loads the rules at `path` again while `unit` is active. */
export function restoreDropin(unit: string, path: string): string {
  const restore = `-/bin/sh -c 'if systemctl -q is-active ${unit}; then nft -f ${path}; fi'`;
  return `# Written by Shoal. This unit deletes all rules when it starts, reloads or stops.
[Service]
ExecStartPost=${restore}
ExecReload=${restore}
ExecStopPost=${restore}
`;
}

/** The steps that close a service's ports, now and after a reboot. */
export function firewallSteps(service: string, groups: readonly ClosedPorts[]): Step[] {
  const [table, unit, path] = [
    `shoal_firewall_${service}`,
    firewallUnit(service),
    `/etc/shoal-firewall/${service}.nft`,
  ];
  const rules = rulesOf(table, groups);
  const [, digest = ''] = / comment "(\w+)"/.exec(rules) ?? [];
  const unitText = `# Written by Shoal. Changes are overwritten.
[Unit]
Description=Only load balancers reach ${service} (Shoal)
DefaultDependencies=no
Wants=network-pre.target
Before=network-pre.target
After=local-fs.target nftables.service

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=/usr/sbin/nft -f ${path}
ExecStop=-/usr/sbin/nft delete table inet ${table}

[Install]
WantedBy=multi-user.target
`;
  return [
    { id: 'firewall.package', type: 'package', name: 'nftables' },
    // Before the file, so that its undo finds the earlier one.
    {
      id: firewallLoadStep,
      type: 'exec',
      check: ['sh', '-c', 'nft list table inet "$0" | grep -q "$1"', table, digest],
      command: ['sh', '-c', 'printf %s "$RULES" | nft -f -'],
      undo: [
        'sh',
        '-c',
        'if [ -f "$1" ] && systemctl -q is-active "$2"; then nft -f "$1"; else nft delete table inet "$0" || true; fi',
        table,
        path,
        unit,
      ],
      environment: { RULES: rules },
    },
    { id: 'firewall.directory', type: 'directory', path: '/etc/shoal-firewall' },
    { id: 'firewall.rules', type: 'file', path, content: rules },
    { id: 'firewall.unit', type: 'file', path: `/etc/systemd/system/${unit}`, content: unitText },
    {
      id: 'firewall.restore',
      type: 'dropin',
      unit: 'nftables.service',
      name: `shoal-${service}`,
      content: restoreDropin(unit, path),
      notify: 'nothing',
    },
    { id: 'firewall.enable', type: 'unit', unit, enabled: true, state: 'started' },
  ];
}
