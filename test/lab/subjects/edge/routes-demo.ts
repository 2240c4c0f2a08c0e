import { execFileSync } from 'node:child_process';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { connect, createServer, type Server } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls } from 'node:tls';
import type { Params, Spec } from '@shoal/common';
import type { Test } from 'tap';
import { stringify } from 'yaml';
import { type Outcome, prepareDemo, shoal, startDemo, temporaryDirectory } from '../../../demo.js';

/** The head of a request or an answer. Names are in lower case. */
export interface Head {
  readonly line: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
}

/** A request, byte for byte. */
export interface RawRequest {
  readonly method: string;
  readonly target: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The address that it comes from. */
  readonly client: string;
  /** The name in the TLS handshake; absent: HTTP. */
  readonly serverName?: string | undefined;
  readonly hasCertificate?: boolean;
}

/** A demo that has room for `haproxy` on node-1, `nginx-lb` on node-2, and the service `app` on node-3. */
export interface RoutesDemo {
  /** Files with a certificate and its key. That of the client has the name `robot`, and is its own authority. */
  readonly pem: { readonly server: string; readonly client: string };
  /** Both balancers with these parameters, on the ports 8080 and 8443. */
  spec(params: Params, appParams?: Params): Spec;
  /** Writes the spec to a file, and runs `shoal ARGS FILE`. */
  withSpec(spec: Spec, ...args: string[]): Promise<Outcome>;
  setSecret(name: string, value: string): Promise<void>;
  shoal(...args: string[]): Promise<Outcome>;
  /** Sends it on a new connection. The line is empty if there is no answer. */
  send(balancer: Balancer, request: RawRequest): Promise<Head>;
}

export const balancers = ['haproxy', 'nginx-lb'] as const;
export type Balancer = (typeof balancers)[number];

/** A member of pools. The test itself answers at its address. */
const app = `name: app
version: 1.0.0
description: A process that waits
parameters:
  release: { type: integer, default: 1, description: Another one restarts it }
steps:
  - { id: release, type: file, path: "{{ service.directory }}/release", content: "{{ params.release }}", notify: restart }
  - { id: run, type: service }
process: { command: [sleep, infinity] }
health: { url: "tcp://{{ node.address }}:9100", interval: 2s, healthyFor: 400ms }
`;

export function headerOf({ headers }: Head, name: string): string | undefined {
  return headers.find(([own]) => own === name)?.[1];
}

/** 0: there was no answer. */
export function statusOf({ line }: Head): number {
  return Number(line.split(' ')[1] ?? 0);
}

function headOf(text: string): Head {
  const [line = '', ...rest] = (text.split('\r\n\r\n')[0] ?? '').split('\r\n');
  const header = (one: string) =>
    [one.replace(/:.*/, '').toLowerCase(), one.replace(/^[^:]*:\s*/, '')] as const;
  return { line, headers: rest.map(header) };
}

/** A server that refuses nothing, unlike Node's own. `answer` returns a status, and perhaps lines of headers after it. */
export async function serve(
  t: Test,
  host: string,
  port: number,
  answer: (request: Head) => string,
): Promise<Server> {
  const server = createServer((socket) => {
    let text = '';
    socket.on('error', () => {}).setEncoding('latin1');
    socket.on('data', (chunk: string) => {
      text += chunk;
      if (!text.includes('\r\n\r\n') || socket.writableEnded) return;
      const [status, ...headers] = answer(headOf(text)).split('\n');
      socket.end(
        [`HTTP/1.1 ${status} -`, ...headers, 'Content-Length: 0', 'Connection: close', '\r\n'].join('\r\n'),
      );
    });
  });
  await new Promise<void>((resolve) => server.listen(port, host, resolve));
  t.teardown(() => void server.close());
  return server;
}

/** Starts the demo without services. */
export async function startRoutesDemo(t: Test, network: string): Promise<RoutesDemo> {
  const cwd = await temporaryDirectory(t);
  const blueprints = join(cwd, 'blueprints');
  await mkdir(join(blueprints, 'app'), { recursive: true });
  await writeFile(join(blueprints, 'app/blueprint.yaml'), app);
  const issue = async (name: string): Promise<string> => {
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -subj /CN=${name} -days 90`;
    await writeFile(join(cwd, `${name}.pem`), execFileSync('openssl', request.split(' '), { stdio: 'pipe' }));
    return join(cwd, `${name}.pem`);
  };
  const pem = { server: await issue('members.example'), client: await issue('robot') };
  const identity = await readFile(pem.client);
  await prepareDemo(cwd, { network, blueprints, spec: 'cluster: demo\nservices: {}\n' });
  // On a busy machine, health checks would fill the queue of a port that gets requests.
  await serve(t, `${network}.3`, 9100, () => '200');
  // The demo waits for an answer from each node.
  const welcomes = await Promise.all(
    [1, 2, 3].map((node) => serve(t, `${network}.${node}`, 8080, () => '200')),
  );
  await startDemo(t, cwd, network);
  for (const server of welcomes) server.close();
  return {
    pem,
    spec(params, appParams = {}) {
      const all = { listenOn: 'node', listenPort: 8080, tlsPort: 8443, ...params };
      return {
        cluster: 'demo',
        services: {
          app: { blueprint: 'app', nodes: ['node-3'], params: appParams },
          haproxy: { blueprint: 'haproxy', nodes: ['node-1'], needs: ['app'], params: all },
          'nginx-lb': { blueprint: 'nginx-lb', nodes: ['node-2'], needs: ['app'], params: all },
        },
      };
    },
    async withSpec(spec, ...args) {
      await writeFile(join(cwd, 'spec.yaml'), stringify(spec));
      return await shoal(cwd, ...args, 'spec.yaml');
    },
    async setSecret(name, value) {
      await writeFile(join(cwd, 'secret'), value);
      await shoal(cwd, 'secret', 'set', name, '--file', 'secret');
    },
    shoal: (...args) => shoal(cwd, ...args),
    send: (balancer, request) => send(`${network}.${balancers.indexOf(balancer) + 1}`, request, identity),
  };
}

function send(host: string, request: RawRequest, identity: Buffer): Promise<Head> {
  const { method, target, headers, client, serverName, hasCertificate } = request;
  const plain = connect({ host, port: serverName === undefined ? 8080 : 8443, localAddress: client });
  const own = hasCertificate ? { cert: identity, key: identity } : {};
  const socket =
    serverName === undefined
      ? plain
      : connectTls({ socket: plain, servername: serverName, rejectUnauthorized: false, ...own });
  const lines = Object.entries({ ...headers, connection: 'close' }).map(
    ([name, value]) => `${name}: ${value}`,
  );
  socket.write([`${method} ${target} HTTP/1.1`, ...lines, '\r\n'].join('\r\n'), 'latin1');
  return new Promise((resolve) => {
    let text = '';
    socket.setEncoding('latin1').setTimeout(20_000, () => socket.destroy());
    socket.on('data', (chunk: string) => (text += chunk));
    socket.on('error', () => {}).on('close', () => resolve(headOf(text)));
  });
}
