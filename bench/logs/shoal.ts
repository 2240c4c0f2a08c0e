import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { OperationInput } from '@shoal/common';
import { ControllerProcess } from '../propagation/shoal.js';
import { enrollNodes } from '../shared/enroll-nodes.js';
import { type Found, type Measured, timed } from './peer.js';
import { searches } from './searches.js';
import { sendSpool, spoolText } from './send.js';

type Client = ControllerProcess['client'];

export interface MeasuredShoal extends Measured {
  /** Until all lines were acknowledged. */
  readonly intakeSeconds: number;
  /** Of all threads, until the lines were packed. */
  readonly cpuSeconds: number;
  readonly histogramSeconds: number;
  /** The slowest `shoal status` while lines arrived, and during the searches. */
  readonly slowestSeconds: { readonly intake: number; readonly search: number };
  readonly peakBytes: number;
}

/** A new controller gets each file from another node, and is then searched. */
export async function measureShoal(
  directory: string,
  text: { readonly files: readonly string[]; readonly lines: number; readonly startAt: number },
  progress: (text: string) => void,
): Promise<MeasuredShoal> {
  const controller = await ControllerProcess.start(directory, 0, 'retention: { logs: { bytes: 1000GiB } }\n');
  const { client, address } = controller;
  const logs = join(directory, 'controller/logs');
  try {
    const { token } = await client.call('token.create', { ttl: '1h', uses: text.files.length });
    const senders: (() => Promise<void>)[] = [];
    for await (const identity of enrollNodes(
      address,
      token,
      text.files.map((_, index) => `web-${index}`),
    )) {
      const spool = await spoolText(text.files[senders.length] ?? '', text.startAt);
      senders.push(() => sendSpool(address, identity, spool));
    }
    progress('the controller receives the lines ...');
    const before = controller.sample();
    const [intake, [intakeSeconds]] = await whileAsking(client, () =>
      timed(() => Promise.all(senders.map((send) => send()))),
    );
    await packed(logs, 512 * 1024);
    const cpuSeconds = controller.sample().cpuSeconds - before.cpuSeconds;
    progress('searches ...');
    const [search, found] = await whileAsking(client, () => searchAll(client));
    const [histogramSeconds, { counts }] = await timed(() =>
      client.call('log.histogram', { since: text.startAt }),
    );
    const counted = counts.reduce((sum, count) => sum + count, 0);
    if (counted !== text.lines) throw new Error(`the histogram has ${counted} of ${text.lines} lines`);
    return {
      intakeSeconds,
      cpuSeconds,
      bytes: filesIn(logs).reduce((sum, { size }) => sum + size, 0),
      found,
      histogramSeconds,
      slowestSeconds: { intake, search },
      peakBytes: controller.peakBytes(),
    };
  } finally {
    await controller.stop();
  }
}

function filesIn(directory: string): { name: string; size: number }[] {
  return readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => ({
    name,
    size: statSync(join(directory, name), { throwIfNoEntry: false })?.size ?? 0,
  }));
}

/** Waits until no segment of this size is left unpacked. */
async function packed(directory: string, bytes: number): Promise<void> {
  while (filesIn(directory).some(({ name, size }) => name.endsWith('.seg') && size >= bytes))
    await delay(250);
}

async function searchAll(client: Client): Promise<Found[]> {
  const found: Found[] = [];
  for (const { query } of searches) {
    const [seconds, lines] = await timed(() => countAll(client, { ...query, limit: 10_000 }));
    found.push({ seconds, lines });
  }
  return found;
}

async function countAll(client: Client, query: OperationInput<'log.search'>): Promise<number> {
  const { lines, next } = await client.call('log.search', query);
  return lines.length + (next === undefined ? 0 : await countAll(client, { ...query, before: next }));
}

/** Asks for the status ten times a second meanwhile. Returns the slowest answer's seconds, and the result. */
async function whileAsking<T>(client: Client, work: () => Promise<T>): Promise<[number, T]> {
  let isDone = false;
  let slowest = 0;
  const ask = async (): Promise<void> => {
    for (; !isDone; await delay(100))
      slowest = Math.max(slowest, (await timed(() => client.call('status.get', {})))[0]);
  };
  const working = work().finally(() => {
    isDone = true;
  });
  const [result] = await Promise.all([working, ask()]);
  return [slowest, result];
}
