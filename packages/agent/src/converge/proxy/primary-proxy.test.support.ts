import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import type { ProxyTls } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import type { Test } from 'tap';
import { membersProgram } from './generated/members.js';
import { candidatesFile, findPrimary, haproxyConfig } from './haproxy-files.js';
import { tlsProgram } from './proxy-tls.js';

const network = await ownNetwork('127.93');
let hosts = 0;

/** A loopback address that no other test uses. */
export const nextHost = (): string => `${network}.${++hosts}`;

/** A node that the proxy asks. */
export interface Member {
  /** Its line in the file `members`. */
  readonly line: string;
  /** The status of its check. */
  check: number | 'silent';
  headers: Record<string, string>;
  /** How many checks it has received. */
  asked: number;
  readonly server: Server;
  readonly monitor: Server;
}

/** Starts a server that answers everything with its name. */
export async function startMember(
  t: Test,
  name: string,
  check: Member['check'],
  host: string = nextHost(),
): Promise<Member> {
  const server = createServer((socket) => socket.on('data', () => socket.write(name)).on('error', () => {}));
  const monitor = createHttpServer((_, response) => {
    member.asked += 1;
    if (member.check !== 'silent') response.writeHead(member.check, member.headers).end();
  });
  const [port = 0, checkPort = 0] = await Promise.all(
    [server, monitor].map(async (one) => {
      await once(one.listen(0, host), 'listening');
      t.teardown(() => one.close());
      return (one.address() as { port: number }).port;
    }),
  );
  const line = candidatesFile({ port, checkPort, checkPath: '/primary' }, [host]);
  const member: Member = { line, check, headers: {}, asked: 0, server, monitor };
  return member;
}

/** A real HAProxy, with its clients' port at 9893. */
export interface RunningProxy {
  readonly host: string;
  readonly child: ChildProcess;
  status(): Promise<number>;
  open(): Promise<Socket>;
  log(): string;
  /** Replaces one of its files. */
  write(name: string, text: string): void;
}

/** `tls`: it encrypts, and trusts this CA in PEM. */
export async function startProxy(
  t: Test,
  members: readonly Pick<Member, 'line'>[],
  tls?: ProxyTls & { readonly ca: string },
): Promise<RunningProxy> {
  const host = nextHost();
  const cwd = mkdtempSync(join(tmpdir(), 'shoal-proxy-'));
  const write = (name: string, text: string) => writeFileSync(join(cwd, name), text);
  const config = haproxyConfig({ tls: tls && { ...tls, socket: join(cwd, 'primary.sock') } });
  write('haproxy.cfg', config.replace('fd@3', `${host}:9893`).replace('fd@4', `${host}:9892`));
  if (tls) write(tlsProgram(tls).name, tlsProgram(tls).text);
  write('members.lua', membersProgram);
  write('find-primary.lua', findPrimary);
  write('ca.pem', tls?.ca ?? '');
  write('members', members.map(({ line }) => line).join(''));
  const child = spawn('haproxy', ['-db', '-f', 'haproxy.cfg'], { cwd });
  let log = '';
  for (const output of [child.stdout, child.stderr]) output.on('data', (text) => (log += text));
  t.teardown(() => {
    if (!t.passing()) console.error(log);
    child.kill();
    rmSync(cwd, { recursive: true });
  });
  const status = async () => (await fetch(`http://${host}:9892/`)).status;
  await until('the proxy', status, { retryErrors: true, timeoutMs: 30_000 });
  const open = async () => {
    // A check is valid for 10 ms.
    await pause(50);
    return connect(9893, host).on('error', () => {});
  };
  return { host, child, status, open, write, log: () => log };
}
