import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { OperationOutput } from '@shoal/common';
import { loggedIn } from '@shoal/controller/testing/callers';
import { type Cell, cells } from '@shoal/controller/testing/two-sites';
import type { Test } from 'tap';
import { type LargeCluster, largeCluster, type Size } from './cluster.js';
import { lateRequests } from './requests.js';

const tests = fileURLToPath(new URL('../../../test/dist/integration', import.meta.url));
const { cases } = (await import(
  `${tests}/rights-cases.js`
)) as typeof import('../../test/integration/rights-cases.js');
const { restTransport } = (await import(
  `${tests}/rights-transports.js`
)) as typeof import('../../test/integration/rights-transports.js');
const { documentedRows } = (await import(
  `${tests}/rights-table.js`
)) as typeof import('../../test/integration/rights-table.js');

/** What a request costs, with the work that it starts. */
export interface Cost {
  readonly processorMs: number;
  /** The longest time in which the event loop didn't turn. */
  readonly blockedMs: number;
  readonly isRefused: boolean;
}

function usedMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** Waits until the work that a request has started is done: less than 10 ms of processor time in 100 ms. */
async function quiet(): Promise<void> {
  for (let before = Number.NEGATIVE_INFINITY; usedMs() - before >= 10; await pause(100)) before = usedMs();
}

/** The costs of each operation's requests, in the order in which they were sent. */
export async function measureOperations(size: Size, trials: number): Promise<Map<string, Cost[]>> {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-bench-'));
  const stops: (() => unknown)[] = [];
  try {
    const world = await largeCluster(standInTest(directory, stops), size, join(directory, 'backups'));
    return await askAll(world, size, trials, directory);
  } finally {
    for (const stop of stops.reverse()) await stop();
    rmSync(directory, { recursive: true });
  }
}

/** What the tests' helpers need of a test: a directory, and a place for what must be stopped. */
export function standInTest(directory: string, stops: (() => unknown)[]): Test {
  const testdir = (files: object): string => writeTree(directory, files);
  return { testdir, teardown: stops.push.bind(stops) } as unknown as Test;
}

function writeTree(path: string, content: object | string): string {
  if (typeof content === 'string') writeFileSync(path, content);
  else {
    mkdirSync(path, { recursive: true });
    for (const [name, inner] of Object.entries(content)) writeTree(join(path, name), inner);
  }
  return path;
}

async function askAll(
  world: LargeCluster,
  { revisions }: Size,
  trials: number,
  directory: string,
): Promise<Map<string, Cost[]>> {
  const rows = new Map(documentedRows().map((row) => [row.name, row]));
  const headers = { 'x-shoal-csrf': '1', cookie: '' };
  const logIn = async () => {
    headers.cookie = `shoal_session=${(await loggedIn(world.controller, 'boss', { role: 'admin' })).cookie}`;
  };
  const ask = (name: string, input: Record<string, unknown>, isEnough?: () => boolean) => {
    const transport = restTransport(world.controller.addresses.http, headers);
    const row = rows.get(name) as never;
    return transport.ask({ row, input, ...(isEnough && { isEnough }) }).finally(transport.close);
  };
  await logIn();
  const { operations } = (await ask('operations.list', {})).outputs[0] as OperationOutput<'operations.list'>;
  const isStream = (name: string) => operations.some((one) => one.name === name && one.stream);
  // Where the request of the rights tests would be refused, or would miss the large parts.
  const large = (trial: number): Record<string, object> => ({
    'revision.diff': { from: revisions - 1, to: revisions },
    'spec.restore': { revision: revisions },
    'service.scale': { name: 'counted', count: 2 - (trial % 2) },
  });
  const costs = new Map<string, Cost[]>();
  for (const [name, { input: given, aim, logsOut, reports }] of Object.entries(cases)) {
    for (let trial = 0; trial < trials; trial += 1) {
      const aimed = given ?? (await aim?.(cells[0] as Cell, world));
      const spec = typeof aimed?.['spec'] === 'string' && { spec: world.enlarge(aimed['spec']) };
      if (reports) await world.report();
      const input = { ...aimed, ...spec, ...large(trial)[name] };
      const cost = await costOf(() => ask(name, input, isStream(name) ? () => true : undefined));
      costs.set(name, [...(costs.get(name) ?? []), cost]);
      if (logsOut) await logIn();
    }
  }
  const call = async (name: string, input = {}) => {
    const { outputs, error } = await ask(name, input, isStream(name) ? () => false : undefined);
    if (error !== undefined) throw new Error(`${name} was refused: ${error.message}`);
    return outputs.at(-1) as Record<string, unknown>;
  };
  for (const [name, prepare] of Object.entries(lateRequests(world, directory, call))) {
    costs.set(name, []);
    for (let trial = 0; trial < trials; trial += 1) {
      const input = await prepare(`new-${trial}`);
      await logIn();
      const cost = await costOf(() => call(name, input).then(() => ({})));
      costs.get(name)?.push(cost);
    }
  }
  return costs;
}

/** Time without the processor, as on a busy machine, doesn't count as blocked; nor does the work of other threads. */
async function costOf(request: () => Promise<{ readonly error?: unknown }>): Promise<Cost> {
  const look = () => ({ at: performance.now(), used: usedMs() });
  await quiet();
  const first = look();
  let [last, blockedMs] = [first, 0];
  const turn = () => {
    const next = look();
    blockedMs = Math.max(blockedMs, Math.min(next.at - last.at, next.used - last.used));
    last = next;
  };
  const timer = setInterval(turn, 10);
  const { error } = await request();
  await quiet();
  clearInterval(timer);
  turn();
  return { processorMs: last.used - first.used, blockedMs, isRefused: error !== undefined };
}
