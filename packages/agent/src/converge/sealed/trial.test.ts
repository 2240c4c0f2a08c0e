import { once } from 'node:events';
import { createServer } from 'node:http';
import { gateRules } from '@shoal/common';
import t, { type Test } from 'tap';
import type { Clock } from '../../host/clock.js';
import type { Program, SealedProgram } from './sealed-copy.js';
import { tryMigration } from './trial.js';

/** How a program behaves in the copy. `statuses`: before and after the migration. */
interface Behavior {
  readonly statuses?: readonly [number, number];
  readonly failure?: string;
  readonly reachesOut?: boolean;
  readonly output?: string;
}

async function trial(t: Test, behaviors: Partial<Record<'old' | 'migration' | 'next', Behavior>>) {
  const directory = t.testdir();
  let [isMigrated, started, elapsed] = [false, 0, 0];
  const start = async ({ unit }: Program): Promise<SealedProgram> => {
    const {
      statuses = [200, 200],
      failure,
      reachesOut = false,
      output = '',
    } = behaviors[unit as 'old'] ?? {};
    isMigrated ||= unit === 'migration';
    const socket = `\0${directory.slice(-60)}${process.pid}-${++started}`;
    const server = createServer((_, response) =>
      response.writeHead(statuses[isMigrated ? 1 : 0]).end('page'),
    );
    await once(server.listen(socket), 'listening');
    t.teardown(() => void server.close());
    return {
      socket,
      ...(failure && { failure }),
      reachedOut: async () => reachesOut,
      output: async () => output,
      stop: async () => {},
    };
  };
  const clock = {
    elapsed: () => elapsed,
    sleep: async (ms: number) => {
      elapsed += ms;
    },
  } as unknown as Clock;
  const requests = [
    {
      question: { origin: 'http://shop:1', host: '', path: '/' },
      before: { status: 200, ms: 1 },
      isPending: false,
    },
  ];
  const rehearsal = {
    requests,
    excluded: [],
    rules: gateRules({}),
    clock,
    signal: new AbortController().signal,
  };
  const programs = { old: { unit: 'old' }, migration: { unit: 'migration' }, next: { unit: 'next' } };
  return tryMigration({ start }, { ...programs, rehearsal, report: () => {} }).then(
    ({ outcome, text }) => `${outcome}: ${text}`,
    (error: Error) => `${error.name}: ${error.message}`,
  );
}

const fails = { failure: 'it failed' };
const breaks = { statuses: [200, 500] } as const;
const outside = { reachesOut: true };

for (const [name, behaviors, expected] of [
  ['a good migration passes', {}, /^passed: .*the old and the new release then served 1 request$/],
  ['one that fails stops', { migration: fails }, /^failed: it failed/],
  ['one that breaks the new release stops', { next: breaks, old: breaks }, /^failed: the new release .*500/],
  ['one that breaks only the old release says so', { old: breaks }, /^old-broken: GET \/.*500, 200 before/],
  ["one that needs the outside isn't tried", { migration: { ...fails, ...outside } }, /^NotTried: .*outside/],
  [
    "one that fills its copy isn't tried",
    { migration: { ...fails, output: 'No space left on device' } },
    /^NotTried/,
  ],
  [
    'an application that always reaches out has no excuse',
    { old: outside, migration: { ...fails, ...outside } },
    /^failed/,
  ],
  [
    'unless its error is about the network',
    { old: outside, migration: { ...fails, ...outside, output: 'Network is unreachable' } },
    /^NotTried/,
  ],
  [
    "releases aren't judged if the old one needs the outside",
    { old: fails, next: fails },
    /^passed: .*weren't tried/,
  ],
  [
    "a new release that needs the outside isn't judged",
    { next: { ...fails, ...outside } },
    /^passed: .*the new release wasn't tried/,
  ],
] as const)
  t.test(name, async (t) => t.match(await trial(t, behaviors), expected));
