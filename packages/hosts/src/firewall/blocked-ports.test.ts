import { gossipInbound, type InboundPort } from '@shoal/common';
import t from 'tap';
import { blockedPorts } from './blocked-ports.js';
import { parseFirewall } from './read-firewall.js';

// The lab compares real firewalls with real packets, in systems-firewall-rules.test.ts.

const need: InboundPort = {
  service: 'db',
  name: 'etcd',
  protocol: 'tcp',
  port: 2479,
  from: ['10.0.0.2'],
  fromEach: true,
};
const devices = '2: eth0    inet 10.0.0.1/24\n3: eth1    inet 192.0.2.1/24\n';

/** For a ufw with this rule. */
function commands(rule: string, needs = [need]): string[] {
  const table = `*filter\n:INPUT DROP\n:ufw-user-input -\n-A INPUT -j ufw-user-input\n-A ufw-user-input ${rule}\nCOMMIT\n`;
  return blockedPorts(parseFirewall(`${devices}\f${table}\f\f`), needs, '10.0.0.1').flatMap(({ remedy }) =>
    remedy.split('\n').slice(1),
  );
}
const from = (source: string) => `ufw allow proto tcp from ${source} to any port 2479`;

t.test('a rule that may accept the packet prevents a finding', async (t) => {
  for (const rule of [
    '-m set --match-set friends src -j ACCEPT',
    '-d 10.0.0.99/32 -j ACCEPT',
    '-j NFQUEUE --queue-num 1',
  ])
    t.strictSame(commands(rule), [], rule);
  t.strictSame(commands('-i eth1 -j ACCEPT', [{ ...need, from: ['10.9.9.9'] }]), [], 'a routed source');
  t.strictSame(
    commands('-s 198.51.100.7/32 -j ACCEPT', [{ ...need, fromEach: false }]),
    [],
    'unknown clients',
  );
});

t.test('a rule for other packets does not', async (t) => {
  for (const rule of ['-i eth1', '! -s 10.0.0.0/8', '-p udp -m set --match-set friends src'])
    t.strictSame(commands(`${rule} -j ACCEPT`), [from('10.0.0.2')], rule);
});

t.test('commands name only the addresses that are locked out', async (t) => {
  const sources = ['10.0.0.1', '10.0.0.2', '10.0.0.3', '$(reboot)'];
  t.strictSame(commands('-s 10.0.0.2/32 -j ACCEPT', [{ ...need, from: sources }]), [from('10.0.0.3')]);
});

t.test('many sources become their network, unless it is public', async (t) => {
  const many = (prefix: string) => [
    { ...need, from: Array.from({ length: 9 }, (_, at) => `${prefix}.1${at}`) },
  ];
  t.strictSame(commands('', many('10.0.0')), [from('10.0.0.0/24')]);
  t.equal(commands('', many('192.0.2')).length, 9);
  t.strictSame(commands('', gossipInbound(9896, ['192.0.2.2'])), [
    'ufw allow 9896/tcp',
    'ufw allow 9896/udp',
  ]);
});

t.test('a command has at most the 15 ports that ufw takes', async (t) => {
  const needs = Array.from({ length: 16 }, (_, at) => ({ ...need, port: need.port - at }));
  t.strictSame(commands('', needs).slice(1), [from('10.0.0.2')]);
});

t.test('missing or cut-off rules give no finding', async (t) => {
  for (const output of ['', '\f\f\f', '\f*filter\n:INPUT DROP\n\f\f{"nftables": ['])
    t.strictSame(parseFirewall(output).inputs, []);
});
