import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { connect as connectTcp, type Socket } from 'node:net';
import { text } from 'node:stream/consumers';
import { connect, createSecureContext, type SecureContext } from 'node:tls';
import type { LoginOptions } from './report.js';

/** A complete response. */
export interface Page {
  readonly status: number;
  readonly location: string;
  readonly body: string;
}

/** After this long, clients try the name's next address (RFC 8305). */
const nextAddressMs = 250;
const timeoutMs = 60_000;
let context: SecureContext | undefined;
let browsers = 0;

/** Keeps cookies. It opens a connection for each request, and never repeats one. */
export class Browser {
  readonly #options: LoginOptions;
  readonly #cookies = new Map<string, string>();
  #first = browsers++;

  constructor(options: LoginOptions) {
    this.#options = options;
  }

  /** GET, or POST with a form. */
  async open(path: string, form?: Readonly<Record<string, string>>): Promise<Page> {
    const { host, ca } = this.#options;
    context ??= createSecureContext({ ca });
    const socket = connect({ socket: await this.#connect(), servername: host, secureContext: context });
    // If the server's part of the handshake has already arrived, Node.js 26 would fail the request with "socket hang up".
    await once(socket, 'secureConnect', { signal: AbortSignal.timeout(timeoutMs) });
    const cookie = [...this.#cookies.values()].join('; ');
    const sent = request({
      createConnection: () => socket,
      method: form === undefined ? 'GET' : 'POST',
      path: path.replace(`https://${host}`, ''),
      headers: { host, cookie, 'content-type': 'application/x-www-form-urlencoded' },
      signal: AbortSignal.timeout(timeoutMs),
    }).end(form && new URLSearchParams(form).toString());
    const [answer] = (await once(sent, 'response').catch((error: Error) => {
      throw new Error(`${sent.method} ${sent.path.split('?')[0]}: ${error.message}`);
    })) as [IncomingMessage];
    for (const [pair = ''] of (answer.headers['set-cookie'] ?? []).map((line) => line.split(';')))
      this.#cookies.set(pair.split('=')[0] ?? '', pair);
    return {
      status: answer.statusCode ?? 0,
      location: answer.headers.location ?? '',
      body: await text(answer),
    };
  }

  async #connect(): Promise<Socket> {
    const { addresses } = this.#options;
    for (let tried = 1; ; tried += 1, this.#first += 1) {
      const isLast = tried >= addresses.length * 2;
      const socket = connectTcp({
        host: addresses[this.#first % addresses.length],
        port: 443,
        noDelay: true,
      });
      try {
        await once(socket, 'connect', { signal: AbortSignal.timeout(isLast ? timeoutMs : nextAddressMs) });
        return socket;
      } catch (error) {
        socket.destroy();
        if (isLast) throw error;
      }
    }
  }
}
