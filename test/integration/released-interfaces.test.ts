import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { createProgram } from '@shoal/cli';
import { until } from '@shoal/common/testing/until';
import { Gossip, Keyring } from '@shoal/gossip';
import t from 'tap';
import { Agents } from '../agents.js';
import { controllerFor } from '../controller.js';
import { temporaryDirectory } from '../demo.js';
import { root } from '../runner/repository.js';
import { type ApiDocument, apiLines, type Schema, schemaLines } from './api-lines.js';
import { clientOf, logger, network, opened, releases } from './released-data.js';

// A program that follows the manual of the last release keeps working. That release made the lists in its folder.

const lastRelease = releases.at(-1) ?? releases[0];

async function textOf(name: string): Promise<string> {
  const content = await readFile(join(root, 'test/integration/released', lastRelease.commit, name));
  return String(name.endsWith('.gz') ? gunzipSync(content) : content);
}

const linesOf = async (name: string): Promise<string[]> => (await textOf(name)).trim().split('\n');

const missing = (from: Iterable<string>, present: ReadonlySet<string>): string[] =>
  [...from].filter((line) => !present.has(line));

t.test('every command and flag still exists', async (t) => {
  const present = new Set<string>();
  const add = (command: ReturnType<typeof createProgram>, path: string): void => {
    present.add(path);
    for (const argument of command.registeredArguments) {
      const name = argument.name();
      present.add(`${path} ${argument.required ? `<${name}>` : `[${name}]`}`);
    }
    for (const alias of command.aliases()) present.add(`${path} (${alias})`);
    for (const { flags } of command.options) present.add(`${path} ${flags}`);
    for (const one of command.commands) add(one, `${path} ${one.name()}`);
  };
  add(createProgram(), 'shoal');
  const known = await linesOf('commands.txt');
  t.ok(known.length > 200);
  t.same(missing(known, present), []);
});

t.test('the API still has all its operations and fields', async (t) => {
  const { get, logIn } = clientOf(await opened(t, lastRelease));
  await logIn('ann');
  const document = await get<ApiDocument>('/openapi.json');
  const before = apiLines(JSON.parse(await textOf('openapi.json.gz')) as ApiDocument);
  const now = apiLines(document);
  t.ok(before.accepted.size > 100 && before.answered.size > 300);
  t.same(missing(before.accepted, now.accepted), [], 'it still accepts the same input');
  t.same(missing(before.answered, now.answered), [], 'it still returns the same fields');
  const known = [...now.demanded].filter((line) =>
    before.accepted.has(line.split(' ').slice(0, 2).join(' ')),
  );
  // A new object may require its own fields, as long as it isn't required itself.
  const isInNewObject = (line: string): boolean => {
    const parent = line.slice(0, line.lastIndexOf('.'));
    return / \.\w+$/.test(parent) && ![...before.accepted].some((one) => one.startsWith(parent));
  };
  t.same(
    missing(
      known.filter((line) => !isInNewObject(line)),
      before.demanded,
    ),
    [],
    'it requires no additional input',
  );
});

t.test('every metric still exists, with its type', async (t) => {
  const directory = await temporaryDirectory(t);
  const { addresses, parts } = await controllerFor(t, { directory, network, logger });
  const { token } = await parts.tokens.create({ ttlMs: 600_000, uses: 1, createdBy: 'ann' });
  await new Agents(t, { directory, network, controller: addresses.grpc }).start(1, token);
  const bearer = (await readFile(join(directory, 'controller/metrics-token'), 'utf8')).trim();
  const pageOf = async (address: string): Promise<string> =>
    (await fetch(`http://${address}/metrics`, { headers: { authorization: `Bearer ${bearer}` } })).text();
  const agent = `${network}.11:9899`;
  await until('the agent to gossip', async () => /^\w+_members_alive 2/m.test(await pageOf(agent)), {
    intervalMs: 200,
  });
  const pages = `${await pageOf(agent)}\n${await pageOf(addresses.http)}`;
  const present = new Set(pages.match(/(?<=^# TYPE ).*/gm));
  t.same(missing(await linesOf('metrics.txt'), present), []);
});

/** Breaks that have a step in the changelog. KrakenD's Community Edition reads this encoding as JSON. */
const withdrawn = /\.backends\[\]\.encoding = "yaml"$/;

t.test('configuration files still have all their keys', async (t) => {
  const schemas: Record<string, Schema> = JSON.parse(await textOf('schemas.json.gz'));
  t.equal(Object.keys(schemas).length, 4);
  for (const [name, schema] of Object.entries(schemas)) {
    const before = schemaLines(name, schema);
    const now = JSON.parse(await readFile(join(root, 'docs/schemas', name), 'utf8'));
    t.ok(before.size > 20);
    const lost = missing(before, schemaLines(name, now)).filter((line) => !withdrawn.test(line));
    t.same(lost, [], name);
  }
});

t.test('@shoal/gossip still has all its exports, also types and methods', async (t) => {
  const present = new Set<string>();
  for (const entry of ['@shoal/gossip', '@shoal/gossip/sim']) {
    const declared = await readFile(new URL(import.meta.resolve(entry).replace(/js$/, 'd.ts')), 'utf8');
    for (const [name] of declared.matchAll(/\w+(?=,| \})/g)) present.add(`${entry} type ${name}`);
    for (const name of Object.keys(await import(entry))) present.add(`${entry} value ${name}`);
  }
  for (const { name, prototype } of [Gossip, Keyring])
    for (const member of Object.getOwnPropertyNames(prototype)) present.add(`${name}.${member}`);
  t.same(missing(await linesOf('exports.txt'), present), []);
});
