import { once } from 'node:events';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { type AuditEntry, CertificateAuthority } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import type { SyslogSettings } from '../../../base/config/syslog-settings.js';
import { auditWrite } from '../audit.js';
import { change, openLog, refusal, type TestLog } from '../chain.test.support.js';
import { startRsyslog } from './rsyslog.test.support.js';

const skip = needs('rsyslog');
const host = `${await ownNetwork('127.68')}.1`;
const authority = await CertificateAuthority.create({ clusterName: 'logs', now: Date.now() });
const server = await authority.issueServer({ hosts: [host], days: 1 });
const client = await authority.issueOperator({ clusterId: 'c1', name: 'shoal', role: 'viewer', days: 1 });
const directory = t.testdir({
  empty: '',
  ca: authority.certificatePem,
  'server.crt': server.certificatePem,
  'server.key': server.keyPem,
  'client.crt': client.certificatePem.replaceAll('\n', '\r'),
  'client.key': client.keyPem,
});
const file = (name: string) => join(directory, name);
const tls = { caFile: file('ca'), certificateFile: file('client.crt'), keyFile: file('client.key') };
const tcpInput = `input(type="imtcp" address="${host}" port="5514")`;
const inputs = {
  udp: `module(load="imudp") input(type="imudp" address="${host}" port="5514")`,
  tcp: `module(load="imtcp") ${tcpInput}`,
  tls: `global(DefaultNetstreamDriverCAFile="${file('ca')}" DefaultNetstreamDriverCertFile="${file('server.crt')}"
      DefaultNetstreamDriverKeyFile="${file('server.key')}")
    module(load="imtcp" StreamDriver.Name="gtls" StreamDriver.Mode="1" StreamDriver.AuthMode="x509/certvalid")
    ${tcpInput}`,
};

const lines = () =>
  existsSync(file('received')) ? readFileSync(file('received'), 'utf8').split('\n').slice(0, -1) : [];
const received = (): AuditEntry[] => lines().map((line) => JSON.parse(line.slice(line.indexOf('{'))));
t.beforeEach(() => rmSync(file('received'), { force: true }));

function forward(t: Test, audit: TestLog, syslog: SyslogSettings) {
  const keeper = audit.keeper({ syslog });
  keeper.start();
  t.teardown(() => keeper.stop());
  const sent = (count: number) =>
    until(
      `${count} entries`,
      async () => (await keeper.status()).syslog?.pending === 0 && new Set(lines()).size === count,
    );
  return { keeper, sent, failure: () => until('a notice', () => keeper.notices()[0]?.text) };
}

for (const [protocol, input] of Object.entries(inputs)) {
  t.test(`rsyslog gets every entry over ${protocol}, across an outage and a restart`, { skip }, async (t) => {
    const settings = { url: `${protocol}://${host}:5514`, ...(protocol === 'tls' ? tls : {}) };
    const kill = startRsyslog(t, directory, input);
    const audit = await openLog();
    await audit.log.record(change(1, { input: { reason: '理由\n<0>1 \u001b[2J\u009b\0' } }));
    const first = forward(t, audit, settings);
    await first.sent(1);
    t.match(lines()[0], /^1 13 5 1970-01-01T00:00:00.001Z secret.set [ -~]+$/);
    t.same(received(), await audit.log.list(1));
    await kill();
    await audit.log.record(refusal(2));
    await audit.log.record(change(3, { input: 'ü'.repeat(20_000) }));
    const length = protocol === 'udp' ? 20 : 1200;
    await audit.store.transact({ writes: Array.from({ length }, () => auditWrite(change(4))) });
    t.match(await first.failure(), /can't be sent to syslog: .*ECONNREFUSED/);
    await first.keeper.stop();
    const second = forward(t, await openLog(audit.plain), settings);
    await second.failure();
    startRsyslog(t, directory, input);
    await second.sent(length + 3);
    t.equal(received().filter(({ sequence }) => sequence === 1).length, 1);
    t.match(
      received().find(({ sequence }) => sequence === 3),
      { input: { truncated: /^"ü+$/ } },
    );
    t.same(second.keeper.notices(), []);
  });
}

t.test('nothing is sent to a server that is not trusted', { skip }, async (t) => {
  startRsyslog(t, directory, inputs.tls);
  const audit = await openLog();
  await audit.log.record(change(1));
  const url = `tls://${host}:5514`;
  const { keeper } = forward(t, audit, { url });
  await until('distrust', () => /certificate/.test(keeper.notices()[0]?.text ?? ''));
  t.match(await forward(t, audit, { url, caFile: file('none') }).failure(), /ENOENT/);
  t.match(await forward(t, audit, { url, caFile: file('empty') }).failure(), /contains no certificate/);
  t.same(lines(), []);
});

t.test('a server that hangs up or never reads loses no entry and delays nothing', async (t) => {
  const sockets: Socket[] = [];
  const broken = createServer({ pauseOnConnect: true }, (socket) => {
    if (sockets.push(socket) === 1) socket.resetAndDestroy();
  });
  await once(broken.listen(5515, host), 'listening');
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    broken.close();
  });
  const audit = await openLog();
  await audit.log.record(change(1));
  const { keeper } = forward(t, audit, { url: `tcp://${host}:5515` });
  await until('the second attempt', () => sockets.length >= 2);
  await audit.log.record(change(2));
  await keeper.stop();
  t.equal((await keeper.status()).syslog?.pending, 2);
});
