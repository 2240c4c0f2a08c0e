import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { type ManifestService, type PortDefinition, parseSockets } from '@shoal/common';
import { t } from 'tap';
import { parseControlGroup } from '../../supervise/control-group.js';
import { parseSocketUnits } from '../../supervise/systemctl.js';
import {
  fetchText,
  manifestOf,
  notesOf,
  startHost,
  type TestCase,
  toyService,
} from '../testing/harness.test.support.js';

const host = '127.40.0.1';

/** Another program that listens there, and answers 200 to everything. */
async function otherProgram(t: TestCase, port: number, listen: object = { host }): Promise<ChildProcess> {
  const script = `require('http').createServer((_, r) => r.end('other')).listen(${JSON.stringify({ port, ...listen })}, () => console.log('up'))`;
  const child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  t.teardown(() => child.kill());
  if (child.stdout !== null) await once(child.stdout, 'data');
  return child;
}

function toy(
  directory: string,
  port: number,
  {
    address = host,
    ...more
  }: { name?: string; body?: string; address?: string } & Partial<PortDefinition> = {},
): ManifestService {
  const { name = 'toy', body = 'one', ...port_ } = more;
  const service = toyService({ directory, port, name, body });
  return { ...service, ports: [{ name: 'http', port: String(port), address, ...port_ }] };
}

t.test(
  'a port that another process holds is named before anything changes, by attempt and dry run',
  async (t) => {
    const directory = t.testdir();
    const one = await startHost(t, { dataDir: join(directory, 'data') });
    const others = [
      { port: 18520, listen: { host }, address: host },
      { port: 18521, listen: { host: '0.0.0.0' }, address: host },
      { port: 18522, listen: { host: '::' }, address: '' },
    ];
    for (const { port, listen, address } of others) {
      const { pid } = await otherProgram(t, port, listen);
      const message = `Port ${port} is in use by node (pid ${pid}). Choose another port, or stop that service.`;
      const manifest = manifestOf(port, toy(directory, port, { address }));
      t.match((await one.converger.check(manifest)).at(-1), {
        service: 'toy',
        step: 'ports',
        problem: message,
      });
      const { failure } = await one.converge(manifest);
      t.match(failure, { service: 'toy', step: 'ports', message, untouched: true });
    }
    t.same(notesOf(directory), [], 'the service was never started');
  },
);

t.test('an address that the host lacks is named before anything changes', async (t) => {
  const directory = t.testdir();
  const one = await startHost(t, { dataDir: join(directory, 'data') });
  const manifest = manifestOf(1, toy(directory, 18535, { address: '203.0.113.7' }));
  const message = /^Port 18535 can't be opened at 203\.0\.113\.7, .* node\.listenAddress/;
  t.match((await one.converger.check(manifest)).at(-1), { step: 'ports', problem: message });
  t.match((await one.converge(manifest)).failure, { step: 'ports', message, untouched: true });
  t.same(notesOf(directory), [], 'the service was never started');
});

t.test('a floating address is not refused, nor is a service that listens already', async (t) => {
  const directory = t.testdir();
  const one = await startHost(t, { dataDir: join(directory, 'data') });
  const refusals = async (...services: ManifestService[]) =>
    (await one.converger.check(manifestOf(2, ...services))).filter(({ step }) => step === 'ports').length;
  const floating = toy(directory, 18536, { address: '203.0.113.7' });
  const other = toy(directory, 18537, { name: 'other' });
  t.equal(await refusals(floating, other), 1);
  t.equal(await refusals(floating, { ...other, drain: { guards: 'toy', handOver: ['true'] } }), 0);
  const content = 'net.ipv4.ip_nonlocal_bind = 1';
  const sysctl = { id: 'sysctl', type: 'file', path: join(directory, 'sysctl.conf'), content } as const;
  t.equal(await refusals({ ...floating, steps: [sysctl, ...floating.steps] }), 0);

  await one.converge(manifestOf(1, toy(directory, 18536)));
  t.equal(await refusals(floating), 0, 'it listens on all addresses');
  t.equal(await refusals(toy(directory, 18538, { address: '203.0.113.7' })), 1, 'but not at a new port');
});

t.test('what leaves room for the service is no conflict', async (t) => {
  const directory = t.testdir();
  const one = await startHost(t, { dataDir: join(directory, 'data') });
  await otherProgram(t, 18523, { host: '127.40.0.2' });
  await otherProgram(t, 18524, { host: '::', ipv6Only: true });
  const first = [toy(directory, 18523), toy(directory, 18524, { name: 'two', address: '' })];
  t.match(await one.converge(manifestOf(1, ...first)), { runningRevision: 1 }, 'another address; IPv6 alone');
  const changed = [
    toy(directory, 18523, { body: 'new' }),
    toy(directory, 18524, { name: 'three', address: '' }),
  ];
  t.same(
    (await one.converger.check(manifestOf(2, ...changed))).filter(({ problem }) => problem),
    [],
  );
  t.match(
    await one.converge(manifestOf(2, ...changed)),
    { runningRevision: 2 },
    'its own; one that is removed',
  );
  t.equal(await fetchText(`http://${host}:18523/`), 'new');
});

t.test('a port that another service of the node keeps, or gives up too late, is refused', async (t) => {
  const directory = t.testdir();
  const one = await startHost(t, { dataDir: join(directory, 'data') });
  const { ports: _, ...undeclared } = toy(directory, 18525, { name: 'old' });
  await one.converge(manifestOf(1, undeclared));
  const problems = async (...services: ManifestService[]) =>
    (await one.converger.check(manifestOf(2, ...services))).flatMap(({ problem = '' }) => problem || []);
  const added = toy(directory, 18525, { name: 'new' });
  const [kept] = await problems(undeclared, added);
  t.match(kept, /^Port 18525 is still in use by the service "old" \(node, pid \d+\) when "new" needs it\./);
  t.match(await problems(added, toy(directory, 18526, { name: 'old' })), [/ or change "old" first\.$/]);
  t.same(await problems(toy(directory, 18526, { name: 'old' }), added), [], 'it moves away before');
  t.match(await problems(toy(directory, 18527, { name: 'a' }), toy(directory, 18527, { name: 'b' })), [
    'Port 18527 is needed by two services, "a" and "b". Give one of them another port.',
  ]);
});

t.test('a service does not pass its gate while another process answers at its port', async (t) => {
  const directory = t.testdir();
  const one = await startHost(t, { dataDir: join(directory, 'data') });
  const service = toy(directory, 18528);
  // It takes the port only once the service is being started, and answers its health check.
  const marker = join(directory, 'taken');
  const other = `const { createServer } = require('http'); createServer((_, r) => r.end('other')).listen(18528, '${host}', () => require('fs').writeFileSync('${marker}', ''))`;
  const start = `require('child_process').spawn(process.execPath, ['-e', ${JSON.stringify(other)}], { detached: true, stdio: 'ignore' }).unref(); const wait = () => require('fs').existsSync('${marker}') || setTimeout(wait, 20); wait()`;
  const steps = [
    { type: 'exec', id: 'rival', command: ['{{ nodeBinary }}', '-e', start] },
    ...service.steps,
  ] as const;
  const idle = { ...service.process, command: ['{{ nodeBinary }}', '-e', 'setInterval(() => {}, 1000)'] };
  const { failure } = await one.converge(manifestOf(1, { ...service, steps, process: idle }));
  t.match(failure, { step: 'health', message: /^Port 18528 is in use by node \(pid \d+\)\./, undone: true });
  const pid = Number(/pid (\d+)/.exec(failure?.message ?? '')?.[1]);
  if (pid > 1) process.kill(pid);
});

t.test('sockets are read from /proc/net', (t) => {
  const tcp = `  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 0100007F:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000    33        0 273 1 000000002c80fd63 100 0 0 10 0
   1: 0100007F:1F90 0100007F:C350 01 00000000:00000000 00:00000000 00000000    33        0 274 1 000000002c80fd63 100 0 0 10 0
`;
  const socket = { protocol: 'tcp', address: '127.0.0.1', port: 8080, inode: '273', uid: 33 } as const;
  t.same(parseSockets(tcp, 'tcp', 'LE'), [socket]);
  t.same(parseSockets(tcp.replaceAll('0100007F', '7F000001'), 'tcp', 'BE'), [socket]);
  const line = (address: string, state: string) =>
    `0: ${address}:0035 ${'0'.repeat(32)}:0000 ${state} 0:0 00:0 0 0 0 9 1 0 100`;
  const addresses = [
    ['0'.repeat(32), '::'],
    ['000080FE00000000FF005450B6AD1DFE', 'fe80::5054:ff:fe1d:adb6'],
    ['0000000000000000FFFF00000100007F', '127.0.0.1'],
  ] as const;
  for (const [hex, address] of addresses) {
    t.match(parseSockets(line(hex, '0A'), 'tcp', 'LE'), [{ address, port: 53 }]);
  }
  t.match(parseSockets(line('0'.repeat(32), '07'), 'udp', 'LE'), [{ protocol: 'udp', inode: '9' }]);
  t.same(parseSockets('', 'tcp'), []);
  t.end();
});

t.test("systemd's words about sockets and control groups are read", (t) => {
  t.same(
    parseSocketUnits([
      '[::]:22   ssh.socket  ssh.service',
      'audit 1 systemd-journald-audit.socket systemd-journald.service',
      '',
    ]),
    [
      { listen: '[::]:22', unit: 'ssh.socket', activates: ['ssh.service'] },
      { listen: 'audit 1', unit: 'systemd-journald-audit.socket', activates: ['systemd-journald.service'] },
    ],
  );
  t.equal(parseControlGroup('0::/system.slice/nginx.service\n'), '/system.slice/nginx.service');
  t.equal(parseControlGroup('9:name=systemd:/a.service\n3:cpu:/\n0::/\n'), '/a.service');
  t.equal(parseControlGroup('9:name=systemd:/\n0::/\n'), '');
  t.end();
});
