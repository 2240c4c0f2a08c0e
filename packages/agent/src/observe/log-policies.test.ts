import { once } from 'node:events';
import { appendFileSync, existsSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { createLogger, createRedactor, type LogPolicy } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import t, { type Test } from 'tap';
import { expandRecord, type SpooledLine, type SpooledLog } from './blocks/spooled-lines.js';
import { savedLogPositions } from './export/export-spool.js';
import { LogExports } from './export/log-exports.js';
import { LogCollector } from './log-collector.js';
import { Spool } from './spool/spool.js';
import { CountedPositions } from './traffic/counted-positions.js';
import { Traffic } from './traffic/traffic.js';

const logger = createLogger({ name: 'test', level: 'silent' });
const throttle = { delayMs: 0, charge: <T>(work: () => T): T => work() };
const password = 'correct-horse';
const redactor = createRedactor([{ name: 'key', value: password }]);
const fields = { parser: 'json', traffic: { status: 'status', seconds: 'duration' } } as const;
const range = (from: number, to: number): number[] =>
  Array.from({ length: to - from }, (_, index) => from + index);
const lineOf = (id: number, more: object = {}): string =>
  JSON.stringify({ status: 200, duration: 0.01, path: `/${id}`, id, ...more });
const idsIn = (text: string): number[] => [...text.matchAll(/"id":(\d+)/g)].map(([, id]) => Number(id));

/** The logs of the services `web` and `other` on a node whose controller takes everything. */
async function startNode(t: Test, { maxBytes = 1e8, isStdout = false } = {}) {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-'));
  const [traffic, counted] = [new Traffic(), new CountedPositions()];
  const open = async () => {
    const spool = await Spool.open<SpooledLog>({
      directory: join(directory, 'logs'),
      maxBytes: 1e8,
      syncIntervalMs: 10,
      logger,
    });
    const origin = () => ({ node: 'gw-1', cluster: { id: 'id', name: 'harbor' } });
    const exports = await LogExports.open({
      directory,
      maxBytes,
      main: spool,
      logger,
      origin,
      throttle,
      reveal: () => `${password}\n`,
    });
    const collector = new LogCollector({
      spool,
      exports,
      logger,
      traffic,
      counted,
      throttle,
      redactor: () => redactor,
    });
    return { spool, exports, collector };
  };
  let parts = await open();
  const close = async () => {
    await parts.collector.stop();
    await parts.spool.close();
  };
  t.teardown(() => close().then(() => rmSync(directory, { recursive: true })));
  const observed = (service: string) => ({
    service,
    metrics: [],
    logs: [
      { source: 'access', ...fields, ...(isStdout ? { stdout: true } : { file: join(directory, service) }) },
    ],
  });
  const use = (policy: LogPolicy) =>
    parts.collector.update([
      { ...observed('web'), logPolicy: { ...policy, secrets: [] } },
      observed('other'),
    ]);
  for (const service of ['web', 'other']) writeFileSync(join(directory, service), '');
  await use({});
  if (!isStdout) await until('both files to be open', () => parts.spool.positions.size >= 2);
  const stored: SpooledLine[] = [];
  const requests = () => traffic.window('web', Date.now() - 300_000, Date.now() + 1000)?.requests ?? 0;
  return {
    directory,
    stored,
    use,
    requests,
    problem: () => parts.exports.problems().get('web'),
    write(lines: readonly string[], service = 'web') {
      if (isStdout) for (const line of lines) parts.collector.processOutput(service, line);
      else appendFileSync(join(directory, service), `${lines.join('\n')}\n`);
    },
    async restart(policy: LogPolicy) {
      await close();
      parts = await open();
      await use(policy);
    },
    /** The ids that the controller has, once it has these. */
    async storedIds(...awaited: number[]) {
      const ids = () => stored.flatMap(({ l }) => idsIn(l));
      await until(`the lines ${awaited.slice(0, 3)}`, async () => {
        stored.push(
          ...(await parts.spool.read(stored.length)).flatMap(expandRecord).map(({ payload }) => payload),
        );
        const known = new Set(ids());
        return awaited.every((id) => known.has(id));
      });
      return ids();
    },
  };
}

/** Answers with `status`, and repeats the request's login in errors. */
async function startReceiver(t: Test) {
  const state = { status: 200, text: '', last: undefined as IncomingMessage | undefined };
  const server = createServer(async (request, response) => {
    const body = gunzipSync(await buffer(request));
    state.last = request;
    if (state.status === 200) state.text += body.toString('latin1');
    response
      .writeHead(state.status)
      .end(state.status === 200 ? '' : `refused ${request.headers.authorization}`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const otlp = {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    token: { secret: 'key' },
  };
  const idsUpTo = async (last: number) => {
    await until(`line ${last} at the collector`, () => idsIn(state.text).includes(last));
    return idsIn(state.text);
  };
  return { state, otlp, idsUpTo };
}

const linesOf = (from: number, to: number): string[] => range(from, to).map((id) => lineOf(id));

for (const isStdout of [false, true]) {
  const from = isStdout ? 'output' : 'a file';

  t.test(`sampling ${from} keeps errors, slow requests and other lines, and counts all`, async (t) => {
    const node = await startNode(t, { isStdout });
    await node.use({ sample: { share: '0%' } });
    const notable = [
      { status: 404 },
      { duration: 1.5 },
      { held: 3 },
      { retries: '+1' },
      { upstreamStatus: '502, 200' },
    ];
    node.write([...linesOf(10, 5010), ...notable.map((more, id) => lineOf(id, more)), 'no request, "id":5']);
    t.same(await node.storedIds(5), range(0, 6));
    t.equal(node.requests(), 5005);
    t.same(node.stored[0]?.f, { shoal_sampled: '0%' });

    await node.use({ sample: { share: '10%', statusFrom: 500, slowerThan: '2s' } });
    node.write([
      ...range(10, 5010).map((id) => lineOf(id, { status: 404, duration: 1.5 })),
      lineOf(6, { status: 500 }),
    ]);
    const { length } = await node.storedIds(6);
    t.ok(length > 350 && length < 670, `${length} of 5000 is about a tenth`);
  });

  t.test(`each line of ${from} arrives once while its destination changes`, async (t) => {
    const { state, otlp, idsUpTo } = await startReceiver(t);
    const node = await startNode(t, { isStdout });
    let written = 0;
    const writing = setInterval(() => node.write([lineOf(written++)]), 5);
    t.teardown(() => clearInterval(writing));
    for (let round = 0; round < 2; round += 1) {
      await node.use({ otlp });
      await idsUpTo(written);
      await node.use({});
      await node.storedIds(written);
    }
    clearInterval(writing);
    const exported = idsIn(state.text);
    const stored = await node.storedIds(...range(0, written).filter((id) => !exported.includes(id)));
    t.same(
      [...exported, ...stored].sort((a, b) => a - b),
      range(0, written),
    );
    t.equal(node.requests(), written);
  });
}

t.test("lines that sampling left out aren't read again after a restart", async (t) => {
  const node = await startNode(t);
  await node.use({ sample: { share: '0%' } });
  node.write([lineOf(0, { status: 500 }), ...linesOf(10, 20)]);
  await node.storedIds(0);
  await node.restart({ sample: { share: '0%' } });
  node.write(linesOf(20, 27));
  await until('the requests to be counted', () => node.requests() === 7);
  await node.restart({});
  node.write([lineOf(1)]);
  t.same(await node.storedIds(1), [0, 1]);
});

t.test('a collector gets its headers, and lines without secrets', async (t) => {
  const { state, otlp, idsUpTo } = await startReceiver(t);
  const node = await startNode(t);
  await node.use({
    otlp: { ...otlp, url: `${otlp.url}/in/v1/logs`, headers: { 'X-Team': 'shop', 'X-Key': otlp.token } },
  });
  node.write([lineOf(0, { path: `/?key=${password}` })]);
  await idsUpTo(0);
  t.equal(state.last?.url, '/in/v1/logs');
  t.has(state.last?.headers, { authorization: `Bearer ${password}`, 'x-team': 'shop', 'x-key': password });
  t.match(state.text, '/?key=[secret key]');
  t.notMatch(state.text, password);

  state.status = 400;
  node.write([lineOf(1)]);
  t.equal(
    await until('the problem', node.problem),
    'the collector rejected log lines in the last hour: the server answered 400: refused Bearer [secret key]',
  );
});

t.test(
  'a collector that is down holds up neither counting nor other services, and gets all lines later',
  async (t) => {
    const { state, otlp, idsUpTo } = await startReceiver(t);
    const node = await startNode(t, { maxBytes: 60_000 });
    state.status = 503;
    await node.use({ otlp });
    node.write(linesOf(0, 20_000));
    await until('the spool to be full', () =>
      node.problem()?.includes('spool is full: the server answered 503'),
    );
    await until('the requests to be counted', () => node.requests() === 20_000);
    node.write([lineOf(7)], 'other');
    t.same(await node.storedIds(7), [7]);
    await node.restart({ otlp });
    state.status = 200;
    t.equal((await idsUpTo(19_999)).join(), range(0, 20_000).join());
    t.equal(node.requests(), 0, 'none is counted again');
    t.equal(node.problem(), undefined);
    const offsets = [...((await savedLogPositions(node.directory))?.values() ?? [])].flatMap(Object.values);
    t.ok(
      offsets.includes(statSync(join(node.directory, 'web')).size),
      'trimming without an agent knows what was read',
    );
  },
);

t.test('lines that wait for a collector go to the controller when the setting is removed', async (t) => {
  const { state, otlp } = await startReceiver(t);
  const node = await startNode(t, { maxBytes: 60_000 });
  state.status = 401;
  await node.use({ otlp });
  node.write(linesOf(0, 20_000));
  await until('the spool to be full', () => node.problem()?.includes('spool is full'));
  await node.use({});
  await node.storedIds(...range(0, 20_000));
  t.same([node.requests(), node.problem()], [20_000, undefined]);
  await node.restart({});
  node.write([lineOf(20_000)]);
  t.equal((await node.storedIds(20_000)).length, 20_001);
  t.notOk(existsSync(join(node.directory, 'otlp-web')), 'the empty spool is deleted');
});
