import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CertificateAuthority } from '@shoal/common';
import { type Outcome, retryAfterMs } from '@shoal/common/export';
import t from 'tap';
import {
  bulkAnswer,
  documentsOf,
  lineOf,
  origin,
  settingsOf,
  signal,
  startServer,
} from '../export.test.support.js';
import { pointsOf, snapshotOf } from '../snapshot.js';
import { elasticsearchLogs } from './elasticsearch.js';
import { otlpLogs, otlpMetrics } from './otlp.js';
import { post } from './post.js';
import { remoteWrite } from './remote-write.js';

const lines = [1, 2, 3, 4, 5].map((number) => lineOf(number));
const up = { name: 'up', help: '', type: 'gauge', values: [{ labels: {}, value: 1 }] };
const points = pointsOf(snapshotOf([up], { at: 1000, since: 0 }));
const request = { headers: {}, body: 'x', signal };

function verdict({ retry, dropped, isTooLarge }: Outcome<unknown>): string {
  if (isTooLarge) return 'split';
  if (retry?.length) return 'retry';
  return dropped ? 'drop' : 'sent';
}

t.test('each protocol has its own permanent errors', async (t) => {
  let status = 0;
  const { url, received } = await startServer(t, (response) =>
    response.writeHead(status, { location: '/elsewhere' }).end(bulkAnswer(lines.map(() => 201))),
  );
  const expected = {
    200: 'sent sent sent',
    307: 'retry retry retry',
    400: 'drop drop drop',
    401: 'retry retry retry',
    404: 'retry retry retry',
    413: 'split split split',
    429: 'retry retry retry',
    500: 'drop retry retry',
    503: 'retry retry retry',
  };
  for (const [code, verdicts] of Object.entries(expected)) {
    status = Number(code);
    const outcomes = [
      await otlpLogs(settingsOf({ otlp: `${url}/otlp/` }), origin)(lines, signal),
      await remoteWrite(settingsOf({ remoteWrite: `${url}/write?db=1` }), origin)(points, signal),
      await elasticsearchLogs(settingsOf({ elasticsearch: url }), origin)(lines, signal),
    ];
    t.equal(outcomes.map(verdict).join(' '), verdicts, code);
  }
  t.same(
    [...new Set(received.map((one) => one.url.replace(/\?filter_path.*/, '')))],
    ['/otlp/v1/logs', '/write?db=1', '/logs-shoal-default/_bulk'],
  );
});

t.test('samples that are too old for Prometheus are dropped, although it answers 500', async (t) => {
  const { url } = await startServer(t, (response) => response.writeHead(500).end('too old sample'));
  t.equal(verdict(await remoteWrite(settingsOf({ remoteWrite: url }), origin)(points, signal)), 'drop');
});

t.test('Retry-After is read as seconds or as a date', async (t) => {
  const headers = ['120', 'Thu, 01 Jan 1970 00:01:00 GMT', '99999999999', 'soon', '', undefined];
  t.same(
    headers.map((header) => retryAfterMs(header, 1000)),
    [120_000, 59_000, 3_600_000, 0, 0, 0],
  );
});

t.test("OTLP's partial success drops the rejected items", async (t) => {
  const partialSuccess = Buffer.from([0x0a, 7, 0x08, 2, 0x12, 3, ...Buffer.from('old')]);
  const { url } = await startServer(t, (response) => response.end(partialSuccess));
  const settings = settingsOf({ otlp: url });
  t.same(await otlpLogs(settings, origin)(lines, signal), { dropped: 2, reason: 'old' });
  t.same(await otlpMetrics(settings, origin)(points, signal), { dropped: 1, reason: 'old' });
});

t.test('each item of a bulk request has its own result, and keeps its id', async (t) => {
  const answers = [bulkAnswer([201, 409, 429, 400, 403]), '<html>'];
  const { url, received } = await startServer(t, (response) => response.end(answers.shift()));
  const send = elasticsearchLogs(settingsOf({ elasticsearch: url }), origin);
  const reason = 'the server answered 400: type_400: no';
  t.same(await send(lines, signal), { retry: [lines[2], lines[4]], dropped: 1, reason });
  t.same((await send(lines, signal)).retry, lines);
  const [first, second] = received.map((one) => documentsOf(one).map(({ id }) => id));
  t.same(first, second);
  t.equal(new Set(first).size, 5);
});

t.test("a line's fields add no fields to the index, and never have another type", async (t) => {
  const { url, received } = await startServer(t);
  const fields = { a: '1', 'a.b': '2', status: 'ok', client: 'unix:', level: 'warn' };
  await elasticsearchLogs(settingsOf({ elasticsearch: url }), origin)(
    [lineOf(1, { fields, line: 'half \ud83d' })],
    signal,
  );
  const { id: _id, ...document } = received.flatMap(documentsOf)[0] ?? { id: '' };
  t.same(document, {
    '@timestamp': '1970-01-01T00:00:01.001Z',
    message: 'half \ufffd',
    'host.name': 'a',
    'service.name': 'web',
    'log.level': 'warn',
    'shoal.cluster': 'shoal',
    'shoal.source': 'access',
    'shoal.fields': ['a=1', 'a.b=2', 'status=ok', 'client=unix:', 'level=warn'],
  });
});

t.test('secrets are read for each request, and stay out of errors', async (t) => {
  const dir = t.testdir({ secret: 'first\r\n', key: 'k3y' });
  const [file, key] = [join(dir, 'secret'), join(dir, 'key')];
  const { url, received } = await startServer(t, (response, { headers }) =>
    response.writeHead(401).end(`${headers.authorization} ${headers['x-key']}`),
  );
  const send = async (login: object) => {
    const settings = settingsOf({
      elasticsearch: url,
      headers: { 'X-Org': '7' },
      headerFiles: { 'X-Key': key },
      ...login,
    });
    return (await elasticsearchLogs(settings, origin)(lines, signal)).reason;
  };
  t.equal(await send({ tokenFile: file }), 'the server answered 401: Bearer [secret login] [secret login]');
  writeFileSync(file, 'second');
  await send({ apiKeyFile: file });
  t.equal(
    await send({ user: 'ann', passwordFile: file }),
    'the server answered 401: Basic [secret login] [secret login]',
  );
  t.same(
    received.map(({ headers }) => headers.authorization),
    ['Bearer first', 'ApiKey second', `Basic ${btoa('ann:second')}`],
  );
  t.match(received[0]?.headers, { 'x-org': '7', 'x-key': 'k3y' });
});

t.test('TLS uses the given CA and client certificate', async (t) => {
  const authority = await CertificateAuthority.create({ clusterName: 'logs', now: Date.now() });
  const server = await authority.issueServer({ hosts: ['127.0.0.1'], days: 1 });
  const client = await authority.issueOperator({ clusterId: 'c1', name: 'shoal', role: 'viewer', days: 1 });
  const ca = authority.certificatePem;
  const dir = t.testdir({ ca, crt: client.certificatePem, key: client.keyPem });
  const { url } = await startServer(t, undefined, {
    ca,
    cert: server.certificatePem,
    key: server.keyPem,
    requestCert: true,
  });
  const files = { certificateFile: join(dir, 'crt'), keyFile: join(dir, 'key') };
  t.match(await post(settingsOf({ otlp: url, ...files, caFile: join(dir, 'ca') }), request), { status: 200 });
  await t.rejects(post(settingsOf({ otlp: url, ...files }), request), /certificate/);
});

t.test('an answer that never ends is a failure', async (t) => {
  const { url } = await startServer(t, (response) => response.write('wait'));
  await t.rejects(post(settingsOf({ otlp: url }), { ...request, timeoutMs: 100 }), /no answer within 0.1 s/);
});
