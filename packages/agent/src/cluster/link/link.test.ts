import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { createServer as createTlsServer } from 'node:tls';
import { Backoff, CertificateAuthority, fromServiceError, ShoalError } from '@shoal/common';
import t, { type Test } from 'tap';
import { enrollmentClient, explainConnection } from '../../trust/enroll/channel.js';
import { Outbox } from './outbox.js';

const event = (text: string) => ({
  revision: 1,
  hash: 'h',
  service: 's',
  step: 'x',
  kind: 'output',
  text,
  atMs: 1,
});

t.test('waits double up to a limit, are randomized, and start over after a success', (t) => {
  const middle = new Backoff({}, () => 0.5);
  t.strictSame(
    Array.from({ length: 7 }, () => middle.next()),
    [1000, 2000, 4000, 8000, 16_000, 30_000, 30_000],
  );
  middle.reset();
  t.equal(middle.next(), 1000);
  t.equal(new Backoff({}, () => 0).next(), 500);
  t.equal(new Backoff({}, () => 1).next(), 1500);
  t.equal(new Backoff({}, () => 0.5).next(60_000), 75_000, 'the controller’s wait is randomized, too');
  t.end();
});

t.test('reports are merged, events stay in order, and one message contains everything', (t) => {
  const outbox = new Outbox();
  outbox.open({ instanceId: 'i' }, { full: true, runningRevision: 1 });
  outbox.stepEvent(event('a'));
  t.match(outbox.take(), { sequence: 1, hello: { instanceId: 'i' }, stepEvents: [] });
  outbox.report({ full: true, runningRevision: 2 });
  outbox.report({ full: true, runningRevision: 3 });
  outbox.stepEvent(event('b'));
  outbox.response({ checkResult: { id: '1' } });
  outbox.response({ checkResult: { id: '2' } });
  t.equal(outbox.take(), undefined, 'nothing more is sent before the welcome');
  outbox.welcomed();
  t.match(outbox.take(), {
    sequence: 2,
    hello: null,
    report: { runningRevision: 3 },
    stepEvents: [{ text: 'a' }, { text: 'b' }],
    checkResult: { id: '1' },
  });
  t.match(outbox.take(), {
    sequence: 3,
    hello: null,
    report: null,
    stepEvents: [],
    checkResult: { id: '2' },
  });
  t.equal(outbox.take(), undefined);
  outbox.stepEvent(event('c'));
  outbox.response({ membersResult: { id: '3', membersJson: '[]' } });
  outbox.open({ instanceId: 'i' }, { full: true });
  t.match(outbox.take(), { sequence: 1, hello: {}, stepEvents: [] });
  outbox.open({ instanceId: 'i' }, { full: true });
  t.match(outbox.take(), { sequence: 1, hello: {}, stepEvents: [] }, 'a second failed attempt loses nothing');
  outbox.welcomed();
  t.match(
    outbox.take(),
    { sequence: 2, stepEvents: [{ text: 'c' }], membersResult: null },
    'old answers are dropped',
  );
  t.end();
});

t.test('if too many events wait, the oldest are dropped and counted', (t) => {
  const outbox = new Outbox(3);
  for (const text of ['a', 'b', 'c', 'd', 'e']) outbox.stepEvent(event(text));
  t.strictSame(
    outbox.take()?.stepEvents?.map(({ text }) => text),
    ['[shoal] 2 earlier lines were dropped while the controller was unreachable', 'c', 'd', 'e'],
  );
  t.end();
});

t.test('connection errors contain a hint', async (t) => {
  const address = await listen(
    t,
    createServer((socket) => socket.destroy()),
  );
  const explain = (cause: string) => explainConnection(new ShoalError('unavailable', cause), address);
  for (const cause of [
    'self-signed certificate in certificate chain',
    'unable to verify the first certificate',
  ]) {
    t.match(await explain(cause), { code: 'permission_denied', message: /from another CA/, hint: /token/ });
  }
  const refused = 'connect ECONNREFUSED 10.0.0.1:9898';
  t.equal((await explain(refused)).message, refused);
  for (const cause of ['certificate has expired', 'certificate is not yet valid']) {
    t.match(await explain(cause), {
      message: /^this host's clock says .* UTC, and the certificate of 127\.0\.0\.1:\d+ isn't valid/,
      hint: /set-ntp/,
    });
  }
});

async function listen(t: Test, server: Server): Promise<string> {
  server.listen(0, '127.0.0.1');
  await once(server, 'listening');
  t.teardown(() => server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The explained error of an enrollment at this address. */
async function enrollingFails(
  address: string,
  { certificatePem }: CertificateAuthority,
): Promise<ShoalError> {
  const client = enrollmentClient(address, certificatePem);
  const failure = await new Promise((resolve) => {
    client.enroll({}, { deadline: Date.now() + 5000 }, resolve);
  });
  client.close();
  return explainConnection(fromServiceError(failure), address);
}

t.test("connections to the controller don't go through a company's proxy", async (t) => {
  const dialed = new Set<string>();
  const serverOf = (name: string): Server =>
    createServer((socket) => {
      dialed.add(name);
      socket.destroy();
    });
  const address = await listen(t, serverOf('controller'));
  const proxy = `http://${await listen(t, serverOf('proxy'))}`;
  t.intercept(process, 'env', { value: { ...process.env, http_proxy: proxy, grpc_proxy: proxy } });
  const ca = await CertificateAuthority.create({ clusterName: 'test', now: Date.now() });
  const error = await enrollingFails(address, ca);
  t.same([...dialed], ['controller']);
  t.notMatch(error.message, /undefined|null|: $/);
});

t.test('an error because of a slow clock contains both times', async (t) => {
  // The controller is seven hours ahead of this host.
  const now = Date.now() + 7 * 3_600_000;
  const ca = await CertificateAuthority.create({ clusterName: 'test', now });
  const { certificatePem, keyPem } = await ca.issueServer({ hosts: [], days: 1, now });
  const server = createTlsServer({ cert: certificatePem, key: keyPem, ALPNProtocols: ['h2'] });
  const address = await listen(t, server);
  t.match(await enrollingFails(address, ca), {
    message: /this host's clock says .+ UTC, but the certificate of .+ is valid from .+ UTC: .* 5 h behind/,
    hint: /set the clock/,
  });
});
