import { execFile, spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { until } from '@shoal/common/testing/until';
import { type CertificateFiles, createIssuer } from '../../base/etcd/certificates.test.support.js';

/** How to start pebble. */
export interface PebbleOptions {
  /** The only address that it listens on. Default: a random one of the loopback network. */
  readonly host?: string;
  /** For its own HTTPS port; it must be valid for `host`. Default: from a new CA. */
  readonly tls?: CertificateFiles;
  /** Further profiles, with their lifetimes in days. An order that names none gets any. */
  readonly profiles?: Readonly<Record<string, number>>;
  /** Where it asks for HTTP-01 answers. Default: 5002. */
  readonly httpPort?: number;
  /** Keys (base64url) by their IDs. With them, it requires external account binding. */
  readonly bindings?: Readonly<Record<string, string>>;
}

/** Let's Encrypt's ACME server for tests, with a DNS server in which every name points to `host` by default. */
export interface Pebble {
  readonly host: string;
  readonly directory: string;
  /** The files of its own HTTPS port. */
  readonly tls: CertificateFiles;
  /** The CA of its own HTTPS port, as PEM. */
  readonly directoryCa: string;
  /** The root of the certificates that it issues, as PEM. */
  readonly root: string;
  /** `host:port`. */
  readonly dnsServer: string;
  /** The URL of the DNS server's management API. */
  readonly dnsApi: string;
  /** Changes DNS: `dns('add-a', { host, addresses })`. */
  dns(action: string, body: object): Promise<void>;
  /** Writes a DNS hook that changes this DNS server. It appends its calls to `PATH.calls`. */
  writeHook(path: string): Promise<void>;
  /** Sets the renewal information for a certificate (PEM). */
  advise(certificate: string, answer: object): Promise<void>;
  /** Its log so far. */
  output(): string;
}

/** An address of the loopback network that no other test is likely to use. */
export function randomLoopback(): string {
  return `127.${randomInt(100, 250)}.${randomInt(256)}.${randomInt(1, 255)}`;
}

/** The paths of both programs. They are compiled at first use. */
export async function pebblePrograms(): Promise<{ pebble: string; dns: string }> {
  const script = join(import.meta.dirname, '../../../../../scripts/programs/pebble.mjs');
  return JSON.parse((await promisify(execFile)(process.execPath, [script])).stdout);
}

/**
 * Runs pebble until the test ends. Its random behavior is on: it rejects 5% of the nonces, reuses half of the
 * authorizations, and delays validations (by up to a second). It refuses the name `blocked.example`.
 */
export async function startPebble(
  t: { teardown(end: () => Promise<void>): void },
  options: PebbleOptions = {},
): Promise<Pebble> {
  const { host = randomLoopback() } = options;
  const programs = await pebblePrograms();
  const folder = await mkdtemp(join(tmpdir(), 'shoal-pebble-'));
  const tls = options.tls ?? createIssuer(folder)('pebble', 2, host);
  const directoryCa = await readFile(tls.caFile, 'utf8');
  const dnsServer = `${host}:8053`;
  const dnsApi = `http://${host}:8055`;
  await writeFile(join(folder, 'config'), JSON.stringify({ pebble: configOf(host, tls, options) }));
  const unused = ['http01', 'https01', 'tlsalpn01', 'doh', 'defaultIPv6'].map((flag) => `-${flag}=`);
  let output = '';
  const children = [
    [programs.dns, `-dnsserver=${dnsServer}`, `-management=${host}:8055`, `-defaultIPv4=${host}`, ...unused],
    [programs.pebble, `-config=${folder}/config`, `-dnsserver=${dnsServer}`, '-strict'],
  ].map((command) =>
    spawn('setpriv', ['--pdeathsig=KILL', ...command], {
      env: { PATH: process.env['PATH'], PEBBLE_VA_SLEEPTIME: '2' },
    }),
  );
  for (const stream of children.flatMap((child) => [child.stdout, child.stderr]))
    stream.on('data', (chunk) => {
      output += chunk;
    });
  t.teardown(async () => {
    for (const child of children) child.kill('SIGKILL');
    await rm(folder, { recursive: true, force: true });
  });
  const call = (path: string, body?: object) =>
    new Promise<string>((resolve, reject) => {
      const method = body === undefined ? 'GET' : 'POST';
      request(
        `https://${host}:${path}`,
        { method, ca: directoryCa, agent: false, headers: { 'user-agent': 'test' } },
        (answer) => resolve(text(answer)),
      )
        .on('error', reject)
        .end(JSON.stringify(body));
    });
  const dns = async (action: string, body: object) => {
    const answer = await fetch(`${dnsApi}/${action}`, { method: 'POST', body: JSON.stringify(body) });
    if (!answer.ok) throw new Error(`${action}: ${await answer.text()}`);
  };
  const [root] = await until(
    'pebble to answer',
    () => Promise.all([call('15000/roots/0'), call('14000/dir'), dns('set-default-ipv4', { ip: host })]),
    { retryErrors: true, intervalMs: 50 },
  );
  return {
    host,
    directory: `https://${host}:14000/dir`,
    tls,
    directoryCa,
    root,
    dnsServer,
    dnsApi,
    dns,
    writeHook: (path) => writeFile(path, hookFor(dnsApi), { mode: 0o755 }),
    async advise(certificate, answer) {
      const problem = await call('15000/set-renewal-info/', {
        certificate,
        ariResponse: JSON.stringify(answer),
      });
      if (problem !== '') throw new Error(problem);
    },
    output: () => output,
  };
}

function hookFor(dnsApi: string): string {
  return `#!/bin/sh
echo "$1 $2" >> "$0.calls"
[ "$1" = present ] && action=set-txt || action=clear-txt
exec curl --noproxy '*' -fsS -d "{\\"host\\": \\"$2\\", \\"value\\": \\"$3\\"}" ${dnsApi}/$action
`;
}

function configOf(
  host: string,
  tls: CertificateFiles,
  { httpPort = 5002, bindings, profiles }: PebbleOptions,
): object {
  return {
    listenAddress: `${host}:14000`,
    managementListenAddress: `${host}:15000`,
    certificate: tls.certificateFile,
    privateKey: tls.keyFile,
    httpPort,
    keyAlgorithm: 'ecdsa',
    domainBlocklist: ['blocked.example'],
    retryAfter: { authz: 1, order: 1 },
    profiles: Object.fromEntries(
      Object.entries({ default: 90, ...profiles }).map(([name, days]) => [
        name,
        { description: name, validityPeriod: days * 86_400 },
      ]),
    ),
    externalAccountBindingRequired: bindings !== undefined,
    externalAccountMACKeys: bindings,
  };
}
