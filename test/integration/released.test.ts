import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { createProgram } from '@shoal/cli';
import { createLogger } from '@shoal/common';
import { type RunningController, startController } from '@shoal/controller';
import { allLines, filesIn, openLogs } from '@shoal/controller/testing/logs';
import t, { type Test } from 'tap';
import { temporaryDirectory } from '../demo.js';
import { type ApiDocument, apiLines } from './api-lines.js';

// What version 0.1.0 (commit 096d33e) promised. Files in released/ are as that version made them, and are
// never changed.

const released = join(import.meta.dirname, '../../integration/released');
const network = '127.62.0';

const missing = (from: Iterable<string>, present: ReadonlySet<string>): string[] =>
  [...from].filter((line) => !present.has(line));

/** A controller on the data that version 0.1.0 left, after three revisions. */
async function opened(t: Test): Promise<RunningController> {
  const directory = await temporaryDirectory(t);
  await promisify(execFile)('tar', ['-xzf', join(released, 'controller.tar.gz'), '-C', directory]);
  const controller = await startController({
    env: {},
    config: {
      cluster: { name: 'demo' },
      dataDir: join(directory, 'controller'),
      http: { listen: `${network}.1:0` },
      grpc: { listen: `${network}.1:0` },
      gossip: { listen: `${network}.1:9896` },
      retention: {
        audit: { age: '36500d', bytes: '1GiB' },
        logs: { age: '36500d', bytes: '1GiB' },
        stats: { age: '36500d', bytes: '1GiB' },
      },
    },
    logger: createLogger({ name: 'test', level: 'silent' }),
  });
  t.teardown(() => controller.stop());
  return controller;
}

t.test('released audit entries are imported into the chain', async (t) => {
  const { auditKeeper } = (await opened(t)).parts;
  const { problems, imported } = await auditKeeper.verify();
  t.same(problems, []);
  t.ok(imported >= 3);
});

t.test('released log lines are found by words and fields, also after they were packed', async (t) => {
  const directory = await temporaryDirectory(t);
  await promisify(execFile)('tar', ['-xzf', join(released, 'controller.tar.gz'), '-C', directory]);
  const dir = join(directory, 'controller/logs');
  const written = (await readFile(join(dir, 'node-3/0000000001.seg'), 'utf8'))
    .split('\n')
    .filter((line) => line.startsWith('['))
    .map((line) => JSON.parse(line) as [number, number, string, string, string, Record<string, string>?])
    .filter(([, , , , line, fields]) => line.includes('curl') && fields?.['status'] === '200');
  const storage = await openLogs(t, dir);
  await storage.retain();
  t.same([filesIn(dir, '.pack').length, filesIn(dir, '.seg').length], [3, 0]);
  const lines = await allLines(storage, { node: 'node-3', search: 'curl status=200' });
  t.ok(lines.length > 0);
  t.same(
    lines.map(({ at, service, source, line, fields }) => [at, service, source, line, fields]),
    written.map(([, ...stored]) => stored),
  );
});

t.test('every command and flag still exists', async (t) => {
  const present = new Set<string>();
  const add = (command: ReturnType<typeof createProgram>, path: string): void => {
    present.add(path);
    for (const argument of command.registeredArguments) {
      const name = argument.name();
      present.add(`${path} ${argument.required ? `<${name}>` : `[${name}]`}`);
    }
    for (const { flags } of command.options) present.add(`${path} ${flags}`);
    for (const one of command.commands) add(one, `${path} ${one.name()}`);
  };
  add(createProgram(), 'shoal');
  const known = (await readFile(join(released, 'commands.txt'), 'utf8')).trim().split('\n');
  t.ok(known.length > 200);
  t.same(missing(known, present), []);
});

t.test('stored data still opens, and the API still has all its fields', async (t) => {
  const { addresses } = await opened(t);
  const url = `http://${addresses.http}/api/v1`;
  const headers = { 'content-type': 'application/json', 'x-shoal-csrf': '1' };
  const body = JSON.stringify({ name: 'ann', password: 'correct horse battery' });
  const session = await fetch(`${url}/login`, { method: 'POST', headers, body });
  t.equal(session.status, 200, 'the user logs in');
  const cookie = session.headers.get('set-cookie')?.split(';')[0] ?? '';
  const get = async <T>(path: string): Promise<T> =>
    (await (await fetch(`${url}${path}`, { headers: { cookie } })).json()) as T;

  const { revisions } = await get<{ revisions: unknown[] }>('/revisions');
  t.match(revisions, [
    { number: 3, reason: 'third', author: 'admin', status: 'active' },
    { number: 2, reason: 'second', status: 'superseded' },
    { number: 1, reason: 'demo', status: 'superseded' },
  ]);
  const { spec } = await get<{ spec: string }>('/revision?number=3');
  t.match(spec, 'params: { text: { secret: note-text } }');
  const { blueprints } = await get<{ blueprints: { name: string; version: string }[] }>('/blueprints');
  t.ok(blueprints.some(({ name, version }) => name === 'note' && version === '1.2.3'));
  const note = { name: 'note-text', version: 'f035e11dfe156682' };
  t.match(await get('/secrets'), { secrets: [note] });
  t.match(await get('/nodes/node-2'), { site: 'demo', drainAsked: ['*'], running: { revision: 3 } });
  const logs = await get<unknown>('/logs?node=node-3&limit=100');
  t.match(JSON.stringify(logs), /curl/);
  // This includes decrypting the secret.
  const planned = await fetch(`${url}/spec/plan`, {
    method: 'POST',
    headers: { ...headers, cookie },
    body: JSON.stringify({ spec }),
  });
  t.match(await planned.json(), { nodes: [{}, {}, {}] });

  const removed = await fetch(`${url}/spec/apply`, {
    method: 'POST',
    headers: { ...headers, cookie },
    body: JSON.stringify({ spec: 'cluster: demo\nservices: {}\n' }),
  });
  t.match(
    await removed.json(),
    { revision: 4, warnings: [/removes the service/] },
    'pipelines need no confirmation',
  );

  const document = await get<ApiDocument>('/openapi.json');
  const before = apiLines(JSON.parse(await readFile(join(released, 'openapi.json'), 'utf8')) as ApiDocument);
  const now = apiLines(document);
  t.ok(before.accepted.size > 100 && before.answered.size > 300);
  t.same(missing(before.accepted, now.accepted), [], 'it still accepts the same input');
  t.same(missing(before.answered, now.answered), [], 'it still returns the same fields');
  const known = [...now.demanded].filter((line) =>
    before.accepted.has(line.split(' ').slice(0, 2).join(' ')),
  );
  t.same(missing(known, before.demanded), [], 'it requires no additional input');
});
