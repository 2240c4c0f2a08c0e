import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { randomInt, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import type { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { until } from '@shoal/common/testing/until';
import type { EtcdSettings } from '../config/store-settings.js';
import type { CertificateFiles } from './certificates.test.support.js';
import { EtcdClient } from './client.js';
import type { Fence } from './writer.js';

/** One process of etcd. */
export class EtcdMember {
  readonly #command: readonly string[];
  #process: ChildProcess | undefined;
  #output = '';

  constructor(command: readonly string[]) {
    this.#command = command;
  }

  /** Starts it with the data that it has. It answers once a majority is up. */
  async start(): Promise<void> {
    // setpriv ends it when the test's process ends, even by a crash.
    this.#process = spawn('setpriv', ['--pdeathsig=KILL', ...this.#command], {
      stdio: ['ignore', 'ignore', 'pipe'],
      env: { PATH: process.env['PATH'], ...(process.arch === 'arm64' && { ETCD_UNSUPPORTED_ARCH: 'arm64' }) },
    });
    this.#process.stderr?.on('data', (text) => {
      this.#output = `${this.#output}${text}`.slice(-2000);
    });
    for (const handle of [this.#process, this.#process.stderr as Socket]) handle.unref();
    await once(this.#process, 'spawn');
  }

  /** Throws if it has ended by itself. */
  check(): void {
    if (this.#process?.exitCode) throw new Error(`etcd (Debian: etcd-server) has ended: ${this.#output}`);
  }

  async kill(): Promise<void> {
    this.#process?.ref();
    if (this.#process?.kill('SIGKILL')) await once(this.#process, 'exit');
  }

  /** Its connections stay open, but it doesn't answer. */
  freeze(): void {
    this.#process?.kill('SIGSTOP');
  }

  thaw(): void {
    this.#process?.kill('SIGCONT');
  }
}

/** An etcd of a test's own. */
export interface TestEtcd {
  readonly endpoints: string[];
  readonly members: readonly EtcdMember[];
  /** Default: a new prefix. */
  settings(prefix?: string): EtcdSettings;
  /** A client that is closed with the test. Default: a new prefix, and always the same key. */
  client(settings?: EtcdSettings, key?: Uint8Array): Promise<EtcdClient>;
  /** Drops all history. */
  compact(): Promise<void>;
  /** Runs etcdctl and returns its output. */
  ctl(...args: string[]): Promise<string>;
}

/** How to start etcd. */
export interface TestEtcdOptions {
  /** Default: 1. */
  readonly members?: number;
  readonly flags?: readonly string[];
  /** Default: the `etcd` in PATH. */
  readonly program?: string;
  /** Creates the files with which etcd serves TLS on an address. Clients use the same ones by default. */
  readonly tls?: (host: string) => Promise<CertificateFiles>;
}

/** Starts etcd with its default limits, on a random loopback address, until the test ends. */
export async function startEtcd(
  t: { teardown(end: () => Promise<void>): void },
  options: TestEtcdOptions = {},
): Promise<TestEtcd> {
  const { members: count = 1, flags = [], program = 'etcd' } = options;
  const directory = await mkdtemp(join(tmpdir(), 'shoal-etcd-'));
  const host = `127.${randomInt(100, 250)}.${randomInt(256)}.${randomInt(1, 255)}`;
  const tls = await options.tls?.(host);
  const endpoints = Array.from(
    { length: count },
    (_, index) => `${tls ? 'https' : 'http'}://${host}:${23790 + index}`,
  );
  const peers = endpoints.map((_, index) => `http://${host}:${23800 + index}`);
  const members = endpoints.map(
    (url, index) =>
      new EtcdMember([
        program,
        `--name=m${index}`,
        `--data-dir=${directory}/m${index}`,
        `--listen-client-urls=${url}`,
        `--advertise-client-urls=${url}`,
        `--listen-peer-urls=${peers[index]}`,
        `--initial-advertise-peer-urls=${peers[index]}`,
        `--initial-cluster=${peers.map((peer, at) => `m${at}=${peer}`).join()}`,
        ...(count === 1 ? ['--heartbeat-interval=40', '--election-timeout=200'] : []),
        ...(tls
          ? [
              '--client-cert-auth',
              `--trusted-ca-file=${tls.caFile}`,
              `--cert-file=${tls.certificateFile}`,
              `--key-file=${tls.keyFile}`,
            ]
          : []),
        ...flags,
      ]),
  );
  const clients: EtcdClient[] = [];
  t.teardown(async () => {
    for (const client of clients) client.close();
    await Promise.all(members.map((member) => member.kill()));
    await rm(directory, { recursive: true, force: true });
  });
  const etcd: TestEtcd = {
    endpoints,
    members,
    settings: (prefix = `/${randomUUID()}/`) => ({ endpoints, prefix, ...tls }),
    async client(settings = etcd.settings(), key = Buffer.alloc(32, 1)) {
      const client = await EtcdClient.open(settings, key);
      clients.push(client);
      return client;
    },
    async compact() {
      const { header } = JSON.parse(await etcd.ctl('get', 'any', '--write-out=json'));
      await etcd.ctl('compact', '--physical', String(header.revision));
    },
    async ctl(...args) {
      const files = tls
        ? [`--cacert=${tls.caFile}`, `--cert=${tls.certificateFile}`, `--key=${tls.keyFile}`]
        : [];
      const all = [
        `--endpoints=${endpoints.join()}`,
        '--dial-timeout=60s',
        '--command-timeout=60s',
        ...files,
        ...args,
      ];
      return (await promisify(execFile)('etcdctl', all, { env: { PATH: process.env['PATH'] } })).stdout;
    },
  };
  await Promise.all(members.map((member) => member.start()));
  const probe = await etcd.client();
  await until('etcd to answer', () => {
    for (const member of members) member.check();
    return probe.list('', { timeoutMs: 2000 }).catch(() => false);
  });
  probe.close();
  return etcd;
}

/** Creates the key `leader` with a long lease. */
export async function takeFence(client: EtcdClient): Promise<Fence> {
  const lease = await client.grant(600);
  const { revision } = await client.txn({
    writes: [{ type: 'put', key: 'leader', value: Buffer.of(), lease }],
  });
  return { key: 'leader', createRevision: revision };
}
