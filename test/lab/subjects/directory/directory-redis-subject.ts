import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CommandResult } from '../../machine/command.js';
import type { DirectoryLab, Operations, Subject } from './directory-lab.js';

const client = join(import.meta.dirname, '../../../../lab/subjects/directory/directory-redis-load.py');
const kinds = ['sentinel', 'stunnel', 'haproxy'] as const;

/** A line of `redis-cache status --json`. */
interface Row {
  readonly node: string;
  readonly role: string | null;
  readonly knownSentinels: number | null;
}

/** The sum of all clients, and what each kind saw. */
export interface RedisOperations extends Operations {
  readonly byClient: Readonly<Record<(typeof kinds)[number], Operations & { readonly errors: string[] }>>;
}

/** The service `cache`. The host `app` gets `cache-client`, and HAProxy as `cache-lb`. */
export interface RedisSubject extends Subject {
  /** `params`: more parameters, as YAML without braces. */
  spec(nodes: readonly string[], params?: string): ReturnType<Subject['spec']>;
  loadDuring(work: () => Promise<unknown>, survivors: readonly string[]): Promise<RedisOperations>;
  /** The primary's node, according to the first of these nodes. */
  primary(nodes: readonly string[]): Promise<string>;
  /** Runs `redis-cache ARGS` on a node. */
  command(node: string, ...args: string[]): Promise<CommandResult>;
  /** Runs a Redis command as the application, through stunnel. */
  call(...words: string[]): Promise<unknown>;
}

/** Redis with three kinds of client: with Sentinel, through stunnel, and through HAProxy. */
export function redisSubject({ cluster, app }: DirectoryLab): RedisSubject {
  const { lab } = cluster;
  let runs = 0;
  let isPrepared = false;
  const command: RedisSubject['command'] = (node, ...args) =>
    lab.host(node).exec(['redis-cache', ...args], { check: false, timeoutMs: 120_000 });
  const until = <T>(what: string, find: () => Promise<T | undefined>) =>
    lab.waitFor(find, { what, timeoutMs: 120_000, intervalMs: 1000 });

  /** No command shows a secret, so the application's password is taken from a node. */
  async function prepare(): Promise<void> {
    if (isPrepared) return;
    const script = 'cat /etc/shoal-redis/cache/passwords.json';
    const nodes = cluster.nodes.filter(({ running }) => running);
    const files = await Promise.all(nodes.map((node) => node.exec(script, { check: false })));
    const { passwords } = JSON.parse(files.find(({ code }) => code === 0)?.stdout ?? '') as {
      passwords: [string];
    };
    await app.write('/root/redis-password', passwords[0], 0o600);
    await app.write('/root/redis-load.py', readFileSync(client, 'utf8'));
    isPrepared = true;
  }

  async function call(...words: string[]): Promise<unknown> {
    await prepare();
    return JSON.parse((await app.exec(['python3', '/root/redis-load.py', 'call', ...words])).stdout);
  }

  const primary: RedisSubject['primary'] = ([asked = '']) =>
    until('a primary of Redis', async () => {
      const rows = JSON.parse((await command(asked, 'status', '--json')).stdout) as Row[];
      return rows.find(({ role }) => role === 'primary')?.node;
    });

  return {
    name: 'cache',
    command,
    call,
    primary,

    spec: (nodes, params = '') => ({
      secrets: ['cache-password'],
      certificates: [
        'cache: { hosts: [redis.internal] }',
        'cache-client: { hosts: [redis-client.internal] }',
      ],
      services: `cache:
  blueprint: redis
  nodes: [${nodes.join(', ')}]
  params: { certificate: { certificate: cache }, password: { secret: cache-password }, backupDirectory: /mnt/backups, ${params} }
cache-client:
  blueprint: redis-client
  nodes: [app]
  params: { service: cache, certificate: { certificate: cache-client } }
cache-lb:
  blueprint: haproxy
  nodes: [app]
  params:
    backends:
      cache: { service: cache, port: 6379, checkPort: 8379, checkPath: /primary, primaryOnly: true }
    tcp: [{ listenPort: 6380, backend: cache }]
`,
    }),

    async settled(nodes) {
      await until('Redis to be up to date, and its Sentinels to know just these nodes', async () => {
        const { code, stdout, stderr } = await command(nodes[0] ?? '', 'status', '--json');
        const rows = code === 0 ? (JSON.parse(stdout) as Row[]) : [];
        const known = rows.filter((row) => nodes.includes(row.node) && row.knownSentinels === nodes.length);
        if (known.length !== nodes.length || rows.length !== nodes.length) throw new Error(stdout + stderr);
        return true;
      });
    },

    async silence(nodes) {
      const leader = await primary(nodes);
      const node = nodes.findLast((name) => name !== leader) ?? '';
      // It keeps answering and its link stays up, but it applies nothing.
      await command(node, 'cli', 'client', 'pause', '600000', 'write');
      return { node, resume: async () => void (await command(node, 'cli', 'client', 'unpause')) };
    },

    async loadDuring(work) {
      await prepare();
      const prefix = `load${++runs}`;
      const script = `echo $$ > /root/redis-load.pid; exec python3 /root/redis-load.py load ${prefix}`;
      const running = app.exec(script, { timeoutMs: 1_200_000 });
      const counts = async () =>
        (await call('MGET', ...kinds.map((kind) => `${prefix}:${kind}`))) as unknown[];
      async function progress(): Promise<void> {
        const before = await until('Redis', counts);
        await until('writes of each Redis client', async () =>
          (await counts()).every((count, index) => Number(count) > Number(before[index])),
        );
      }
      try {
        await progress();
        await work();
        await progress();
      } finally {
        await app.exec('kill "$(cat /root/redis-load.pid)"');
      }
      const byClient = JSON.parse((await running).stdout) as RedisOperations['byClient'];
      const sum = (key: keyof Operations): number =>
        kinds.reduce((total, kind) => total + byClient[kind][key], 0);
      return {
        confirmed: sum('confirmed'),
        failed: sum('failed'),
        retried: sum('retried'),
        lost: sum('lost'),
        longestGap: Math.max(...kinds.map((kind) => byClient[kind].longestGap)),
        byClient,
      };
    },
  };
}
