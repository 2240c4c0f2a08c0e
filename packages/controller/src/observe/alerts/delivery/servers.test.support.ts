import { createServer, type IncomingHttpHeaders } from 'node:http';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import type { Test } from 'tap';

const host = '127.0.0.1';

function listen(t: Test, server: Server): Promise<string> {
  t.teardown(() => new Promise((resolve) => server.close(resolve)));
  return new Promise((resolve) => {
    server.listen(0, host, () => resolve(`${host}:${(server.address() as AddressInfo).port}`));
  });
}

export interface ReceivedRequest {
  readonly path: string;
  readonly headers: IncomingHttpHeaders;
  readonly body: unknown;
}

export interface WebServer {
  readonly requests: readonly ReceivedRequest[];
  /** The status of its responses; 0: it never responds. */
  readonly answer: { status: number };
  /** host:port */
  readonly address: string;
}

/** An HTTP server that accepts everything at first. */
export async function startWebServer(t: Test): Promise<WebServer> {
  const requests: ReceivedRequest[] = [];
  const answer = { status: 200 };
  const server = createServer((request, response) => {
    const parts: Buffer[] = [];
    request.on('data', (part: Buffer) => parts.push(part));
    request.on('end', () => {
      const text = Buffer.concat(parts).toString();
      requests.push({
        path: request.url ?? '',
        headers: request.headers,
        body: text === '' ? undefined : JSON.parse(text),
      });
      if (answer.status === 0) return;
      response.writeHead(answer.status, { location: '/elsewhere' }).end('a page');
    });
  });
  t.teardown(() => server.closeAllConnections());
  return { requests, answer, address: await listen(t, server) };
}

export interface MailServer {
  /** What it received. */
  readonly lines: readonly string[];
  /** host:port */
  readonly address: string;
}

/** An address where nothing listens any more, host:port. */
export async function closedAddress(): Promise<string> {
  const server = createTcpServer();
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  const { port } = server.address() as AddressInfo;
  await new Promise((resolve) => server.close(resolve));
  return `${host}:${port}`;
}

/** A mail server without encryption. `offers`: extensions that it announces. */
export async function startMailServer(t: Test, offers: readonly string[] = []): Promise<MailServer> {
  const lines: string[] = [];
  const server = createTcpServer((socket) => {
    let isContent = false;
    let rest = '';
    socket.on('error', () => {});
    socket.write('220 mail\r\n');
    socket.on('data', (data) => {
      const all = `${rest}${data}`.split('\r\n');
      rest = all.pop() ?? '';
      for (const line of all) {
        lines.push(line);
        if (isContent) {
          isContent = line !== '.';
          if (!isContent) socket.write('250 stored\r\n');
        } else if (line.startsWith('EHLO')) {
          const words = ['mail', ...offers];
          const last = words.length - 1;
          socket.write(words.map((word, i) => `250${i === last ? ' ' : '-'}${word}\r\n`).join(''));
        } else if (line === 'DATA') {
          isContent = true;
          socket.write('354 go on\r\n');
        } else if (line === 'QUIT') socket.end('221 bye\r\n');
        else socket.write(line === 'STARTTLS' ? '502 unknown\r\n' : '250 ok\r\n');
      }
    });
  });
  return { lines, address: await listen(t, server) };
}
