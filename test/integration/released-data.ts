import { execFile } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { startAgent } from '@shoal/agent';
import { createLogger, type Logger } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { type RunningController, startController } from '@shoal/controller';
import { open } from 'lmdb';
import type { Test } from 'tap';
import { temporaryDirectory } from '../demo.js';
import { root } from '../runner/repository.js';

// What earlier releases stored. Files in released/COMMIT/ are as that release made them, and are
// never changed.

/** The data of each has the admin ann, three nodes and revisions, and a service with an uploaded blueprint. */
export const releases = [
  {
    version: '0.1.0',
    cluster: 'demo',
    site: 'demo',
    commit: '096d33e',
    author: 'admin',
    note: 'params: { text: { secret: note-text } }',
    secretVersion: 'f035e11dfe156682',
  },
  {
    version: '0.1.0',
    cluster: 'demo',
    site: 'demo',
    commit: 'ef3ba15e',
    author: 'ann',
    note: 'params: { text: { secret: note-text },',
    secretVersion: '8f031fddbe46235a',
    // The controller's clock continues from here, because tokens, bans, events and certificates expire.
    stoppedAt: 1798356819144,
  },
  {
    commit: '46fb25b1',
    version: '0.2.0',
    cluster: 'shoal',
    site: 'default',
    author: 'git:main',
    note: 'text: {secret: note-text}',
    secretVersion: 'e01579e128fb0784',
    stoppedAt: 1798729032397,
  },
  {
    commit: 'bb5e8e59',
    version: '0.3.0',
    cluster: 'shoal',
    site: 'default',
    author: 'admin',
    note: 'params: { text: { secret: note-text } }',
    secretVersion: '873e4f7149a1cb1b',
    stoppedAt: 1798911083349,
  },
  {
    commit: 'bc860c9f',
    version: '0.4.0',
    cluster: 'shoal',
    site: 'default',
    author: 'admin',
    note: 'params: { text: { secret: note-text } }',
    secretVersion: 'dfef58c020b0e0bd',
    stoppedAt: 1799162767281,
  },
] as const;
export type Release = (typeof releases)[number];

export const network: string = await ownNetwork('127.62');
export const logger: Logger = createLogger({ name: 'test', level: 'silent' });
const password = 'correct horse battery';

export const clockOf = (release: Release): (() => number) =>
  'stoppedAt' in release ? () => release.stoppedAt + Math.round(performance.now()) : Date.now;

/** Returns the folder into which it has extracted one of a release's archives. */
export async function extracted(t: Test, { commit }: Release, archive: string): Promise<string> {
  const directory = await temporaryDirectory(t);
  const file = join(root, 'test/integration/released', commit, archive);
  await promisify(execFile)('tar', ['-xzf', file, '-C', directory]);
  return directory;
}

/** The addresses of lab hosts may be somebody else's here, so the gossip gets our own. */
export async function moveToOwnNetwork(dataDir: string): Promise<void> {
  const store = open({ path: join(dataDir, 'store'), maxDbs: 4 });
  const data = store.openDB<Buffer>({ name: 'data', encoding: 'binary', keyEncoding: 'binary' });
  for (const { key, value } of [...data.getRange()]) {
    const text = value.toString('latin1');
    const moved = text.replaceAll(/10\.99\.\d+(?=\.\d+:9896)/g, network);
    if (moved !== text) data.putSync(key, Buffer.from(moved, 'latin1'));
  }
  await store.close();
}

/** Returns the data directory that a release left. */
export async function unpacked(t: Test, release: Release, archive = 'controller.tar.gz'): Promise<string> {
  const dataDir = join(await extracted(t, release, archive), 'controller');
  await moveToOwnNetwork(dataDir);
  return dataDir;
}

/** A controller on the data that a release left. */
export async function opened(
  t: Test,
  release: Release,
  dataDir?: string,
  now: () => number = clockOf(release),
): Promise<RunningController> {
  const controller = await startController({
    env: {},
    config: {
      cluster: { name: release.cluster },
      dataDir: dataDir ?? (await unpacked(t, release)),
      http: { listen: `${network}.1:0` },
      grpc: { listen: `${network}.1:0` },
      gossip: { listen: `${network}.1:9896` },
      blueprints: [join(root, 'examples/blueprints')],
      retention: {
        audit: { age: '36500d', bytes: '1GiB' },
        logs: { age: '36500d', bytes: '1GiB' },
        stats: { age: '36500d', bytes: '1GiB' },
      },
    },
    logger,
    now,
  });
  t.teardown(() => controller.stop());
  return controller;
}

/** Starts an agent on the files that `node-NUMBER` left in this folder. */
export async function resumeAgent(
  t: Test,
  { addresses }: RunningController,
  folder: string,
  number: number,
  start: (...sources: Parameters<typeof startAgent>) => Promise<{ stop(): Promise<void> }>,
): Promise<void> {
  const [name, host] = [`node-${number}`, `${network}.1${number}`];
  const file = join(folder, name, 'identity.json');
  const identity = JSON.parse(await readFile(file, 'utf8'));
  await writeFile(file, JSON.stringify({ ...identity, gossipSeeds: [], controller: undefined }));
  const agent = await start({
    env: {},
    flags: {
      'node.name': name,
      'node.site': identity.site,
      dataDir: join(folder, name),
      'cluster.controller': addresses.grpc,
      'gossip.listen': `${host}:9896`,
      'metrics.listen': `${host}:9899`,
      supervisor: 'process',
      'log.level': 'silent',
    },
  });
  t.teardown(() => agent.stop());
}

export interface RestClient {
  get<T>(path: string): Promise<T>;
  post(path: string, body: object): Promise<unknown>;
  /** Returns the status. */
  logIn(name: string, factor?: { code?: string }): Promise<number>;
}

/** Sends REST requests with these headers. After a login, it also sends the cookie. */
export function clientOf(
  { addresses }: RunningController,
  credentials: Record<string, string> = {},
): RestClient {
  const headers: Record<string, string> = {
    'content-type': 'application/json',
    'x-shoal-csrf': '1',
    ...credentials,
  };
  const send = (path: string, body?: object): Promise<Response> =>
    fetch(`http://${addresses.http}/api/v1${path}`, {
      headers,
      ...(body === undefined ? {} : { method: 'POST', body: JSON.stringify(body) }),
    });
  return {
    get: async <T>(path: string): Promise<T> => (await (await send(path)).json()) as T,
    post: async (path: string, body: object): Promise<unknown> => (await send(path, body)).json(),
    async logIn(name: string, factor: { code?: string } = {}): Promise<number> {
      const session = await send('/login', { name, password, ...factor });
      headers['cookie'] = session.headers.get('set-cookie')?.split(';')[0] ?? '';
      return session.status;
    },
  };
}
