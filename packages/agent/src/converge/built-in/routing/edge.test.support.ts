import { writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createSecureServer, type ServerOptions } from 'node:https';
import { connect, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { GatePolicy, MemberView, Params } from '@shoal/common';
import { until } from '@shoal/common/testing/until';
import { ask, type Reply } from '../../testing/backend.test.support.js';
import { member, startHost, type TestCase, type TestHost } from '../../testing/harness.test.support.js';
import { type Balancer, certificate, dataDirectory, fewer, manifest } from '../balancers.test.support.js';

/** What an application received. */
export interface Received {
  /** The application's name. */
  readonly by: string;
  readonly method: string;
  readonly url: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** Listens until the test ends. */
export async function listen(t: TestCase, server: Server, address: string, port: number): Promise<void> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => sockets.add(socket.on('error', () => {})));
  await new Promise<void>((resolve) => server.listen(port, address, resolve));
  t.teardown(() => {
    for (const socket of sockets) socket.destroy();
    server.close();
  });
}

/** An application that answers with what it received, and echoes on upgraded connections. Returns its requests. */
export async function application(
  t: TestCase,
  by: string,
  [address, port]: readonly [string, number],
  tls?: ServerOptions,
): Promise<Received[]> {
  const requests: Received[] = [];
  const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const { method = '', url = '', headers } = request;
    requests.push({ by, method, url, headers, body: await text(request) });
    response.end(JSON.stringify(requests.at(-1)));
  };
  const server = tls === undefined ? createServer(answer) : createSecureServer(tls, answer);
  server.on('upgrade', (request, socket) => {
    const lines = [
      'HTTP/1.1 101 Switching Protocols',
      'Connection: upgrade',
      'Upgrade: websocket',
      'Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=',
    ];
    socket.write([...lines, '', `${by} ${request.url}\n`].join('\r\n'));
    socket.pipe(socket);
  });
  await listen(t, server, address, port);
  return requests;
}

/** The path of a new file with a self-signed certificate and its key. */
export function certificateFile(t: TestCase, name: string): string {
  const made = certificate(t, name);
  const path = join(dataDirectory(t), `${name}.pem`);
  writeFileSync(path, made.certificate + made.key);
  return path;
}

/** Sends text on a new connection. Returns all that arrives until it matches `end`, or the connection closes. */
export function exchange(socket: Socket, sent: string, end: RegExp = /\n$/): Promise<string> {
  return new Promise((resolve) => {
    let received = '';
    socket.on('error', () => {}).on('close', () => resolve(received));
    socket.setEncoding('utf8').on('data', (chunk: string) => {
      received += chunk;
      if (end.test(received)) socket.destroy();
    });
    socket.write(sent);
  });
}

/** A real load balancer on the ports 8080 and 8443 of a loopback address. */
export class Edge {
  readonly host: TestHost;
  readonly address: string;
  readonly #balancer: Balancer;
  #revision = 0;

  private constructor(balancer: Balancer, address: string, host: TestHost) {
    this.#balancer = balancer;
    this.address = address;
    this.host = host;
  }

  static async start(
    t: TestCase,
    balancer: Balancer,
    address: string,
    members: readonly MemberView[] = [],
  ): Promise<Edge> {
    const all = [member('lb', address), ...members];
    const host = await startHost(t, { dataDir: dataDirectory(t), address, members: all });
    // As on a real node, the configuration then has the rules for releases.
    host.health = { address: `${address}:9899`, isExposed: false, drainWaitMs: 0 };
    return new Edge(balancer, address, host);
  }

  /** Throws if the change fails. Without `service`, there are only sites. */
  async apply(params: Params, gate?: GatePolicy): Promise<void> {
    const base = { service: '', port: 0, listenOn: 'node', listenPort: 8080, tlsPort: 8443 };
    const all = { ...base, ...fewer[this.#balancer], ...params };
    this.#revision += 1;
    const { failedHash, failure } = await this.host.converge(
      manifest(this.#balancer, this.#revision, all),
      false,
      gate,
    );
    if (failedHash !== '') throw new Error(`${failure?.message}\n${failure?.output}`);
  }

  /** Sends a request to this load balancer, whatever the URL's host is. The path stays as it is written. */
  ask(url: string, options: Parameters<typeof ask>[1] = {}): Promise<Reply> {
    const [, scheme, host = '', path = '/'] = /^(https?):\/\/([^/]+)(\/.*)?$/.exec(url) ?? [];
    const target = `${scheme}://${this.address}:${scheme === 'https' ? 8443 : 8080}`;
    return ask(target, { path, ...options, headers: { host, ...options.headers } });
  }

  /** Waits until a request gets this status: after a reload, old workers may still answer. */
  async answers(status: number, url: string, options: Parameters<typeof ask>[1] = {}): Promise<void> {
    await until(`${status} from ${url}`, async () => (await this.ask(url, options)).status === status);
  }

  /** Sends text to the port for HTTP, and returns all that arrives until the connection closes. */
  exchange(sent: string): Promise<string> {
    return exchange(this.connect(8080), sent, /(?!)/);
  }

  /** What the application received. Throws if none answered. */
  async received(url: string, options: Parameters<typeof ask>[1] = {}): Promise<Received> {
    const { status, body } = await this.ask(url, options);
    if (status !== 200) throw new Error(`${url}: ${status} ${body}`);
    return JSON.parse(body) as Received;
  }

  /** How many of `count` requests each application answered. */
  async shares(
    url: string,
    count: number,
    options: Parameters<typeof ask>[1] = {},
  ): Promise<Record<string, number>> {
    const shares: Record<string, number> = {};
    for (let sent = 0; sent < count; sent++) {
      const { by } = await this.received(url, options);
      shares[by] = (shares[by] ?? 0) + 1;
    }
    return shares;
  }

  /** A new connection. `from`: the client's address. */
  connect(port: number, from = '127.0.0.1'): Socket {
    return connect({ host: this.address, port, localAddress: from });
  }
}
