import type { InboundPort } from '@shoal/common';
import { blockedPorts, firewallScript, parseFirewall } from '@shoal/hosts/firewall';
import t from 'tap';
import type { Host } from '../../machine/host.js';
import { createLab } from '../../machine/lab.js';
import { ensureFirewallLayers } from './security-layers.js';

// What Shoal reads from the rules of real firewalls, compared with what the kernel does to real packets.

t.setTimeout(900_000);
const layer = await ensureFirewallLayers();
const lab = await createLab({ hosts: ['server', 'peer'], layers: { server: layer, peer: layer } });
t.teardown(() => lab.destroy());
const [server, peer] = lab.hosts as [Host, Host];
const device = (await server.exec("ip -o -4 address show scope global | cut -d' ' -f2")).stdout.trim();
const stranger = peer.address.replace(/\d+$/, '200');
await server.exec(`ip address add fd00::1/64 dev ${device} nodad`);
await peer.exec(`ip address add fd00::2/64 dev ${device} nodad; ip address add ${stranger}/32 dev ${device}`);
for (const listener of [
  'TCP6-LISTEN:7001,reuseaddr',
  'UDP4-RECVFROM:7002',
  'IP4-RECVFROM:112',
  'TCP4-LISTEN:7003',
])
  await server.exec(['systemd-run', 'socat', '-u', `${listener},fork`, 'OPEN:/run/received,creat,append']);

const need = (protocol: InboundPort['protocol'], port: number, ...from: string[]): InboundPort => ({
  service: 'db',
  name: 'data',
  protocol,
  port,
  from,
  fromEach: from.length > 0,
});
const flows: Record<string, { need: InboundPort; to: string }> = {
  tcp: { need: need('tcp', 7001, peer.address), to: `TCP4:${server.address}:7001` },
  ipv6: { need: need('tcp', 7001, 'fd00::2'), to: 'TCP6:[fd00::1]:7001' },
  udp: { need: need('udp', 7002, peer.address), to: `UDP4-SENDTO:${server.address}:7002` },
  vrrp: { need: need('vrrp', 0, peer.address), to: `IP4-SENDTO:${server.address}:112` },
  public: { need: need('tcp', 7003), to: `TCP4:${server.address}:7003` },
};
const all = Object.keys(flows);
const send = (name: string, to: string) => `echo ${name} | timeout 1 socat -u - '${to}'`;

/** The flows whose packets don't arrive, once all others have. */
async function lost(expected: readonly string[]): Promise<string[]> {
  await server.write('/run/received', '');
  return lab.waitFor(
    async () => {
      await peer.exec(
        `${Object.entries(flows)
          .map(([name, { to }]) => `${send(name, to)} &`)
          .join(' ')} wait`,
      );
      const received = await server.read('/run/received');
      const missing = all.filter((name) => !received.includes(name));
      if (missing.some((name) => !expected.includes(name))) throw new Error(`lost: ${missing}`);
      return missing;
    },
    { what: 'packets' },
  );
}

async function findings() {
  const firewall = parseFirewall((await server.exec(['sh', '-c', firewallScript])).stdout);
  return Object.entries(flows).flatMap(([name, flow]) =>
    blockedPorts(firewall, [flow.need], server.address).map((found) => ({ name, ...found })),
  );
}

const nft = (
  rules: string,
  more = '',
) => `nft 'table inet filter { ${more} chain input { type filter hook input priority 0; policy drop;
  iif lo accept; ct state vmap { established: accept, related: accept, invalid: drop }; meta l4proto ipv6-icmp accept; ${rules}; }; }'`;
const ufw = 'ufw --force reset; ufw limit 22/tcp; ufw --force enable';
const firewalld = 'rm -f /etc/firewalld/zones/*; systemctl start firewalld; firewall-cmd --state';
const cases: [title: string, setup: string, blocked: string[]][] = [
  ['nftables with a policy', nft('tcp dport { 22, 7002-7005 } accept'), ['tcp', 'ipv6', 'udp', 'vrrp']],
  [
    'nftables with a named set and a limit',
    nft(
      'tcp dport @open accept; udp dport 7002 limit rate 99/second accept',
      'set open { type inet_service; elements = { 7001, 7003 }; };',
    ),
    ['vrrp'],
  ],
  [
    'nftables with chains by device',
    nft(
      `iifname vmap { ${device}: jump lan }`,
      `chain lan { ip saddr ${peer.address}/24 meta l4proto != udp accept; reject; };`,
    ),
    ['ipv6', 'udp'],
  ],
  ['nftables with a dormant table', nft('drop', 'flags dormant;'), []],
  [
    'iptables with a last rule',
    'iptables -A INPUT -p udp ! --dport 1:7000 -j ACCEPT; iptables -A INPUT -m comment --comment "not -j ACCEPT" -j REJECT',
    ['tcp', 'vrrp', 'public'],
  ],
  ['ufw as installed', ufw, all],
  [
    'ufw with rules that deny',
    `${ufw}; ufw deny proto tcp from ${peer.address} to any port 7001; ufw deny 7002; ufw allow in on ${device}`,
    ['tcp', 'udp'],
  ],
  ['ufw after it was disabled', `${ufw}; ufw disable`, []],
  ['firewalld as installed', firewalld, all],
  [
    'firewalld with a zone for the source',
    `${firewalld}; firewall-cmd --zone=work --add-source=${peer.address}; firewall-cmd --zone=work --add-port=7002-7003/tcp --add-port=7002/udp
    firewall-cmd --zone=work --add-rich-rule='rule port port=7002 protocol=udp drop'`,
    ['tcp', 'ipv6', 'udp', 'vrrp'],
  ],
];

for (const [title, setup, blocked] of cases)
  await t.test(title, async (t) => {
    await server.exec(`systemctl stop firewalld; ufw disable; nft flush ruleset; ${setup}`);
    const found = await findings();
    t.strictSame(
      found.map(({ name }) => name),
      blocked,
      'by the rules',
    );
    t.strictSame(await lost(blocked), blocked, 'by real packets');
    for (const { text, remedy } of found) {
      t.match(text, `${title.split(' ')[0]} blocks`);
      for (const command of remedy.split('\n').slice(1)) await server.exec(command);
    }
    if (blocked === all) {
      await server.exec(setup === ufw ? 'ufw reload' : 'firewall-cmd --reload');
      const { code } = await peer.exec(send('x', `TCP4:${server.address}:7001,bind=${stranger}`), {
        check: false,
      });
      t.not(code, 0, 'others stay out');
    }
    t.strictSame([await findings(), await lost([])], [[], []], 'the commands open the ports');
  });
