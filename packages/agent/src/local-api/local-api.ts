import { chmod, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { errorStatus, type Logger, ShoalError } from '@shoal/common';
import { closeServer } from './close-server.js';

/** A request to the local API. `closed` aborts when the caller is gone. */
export interface LocalRequest {
  readonly query: URLSearchParams;
  readonly body: unknown;
  readonly closed: AbortSignal;
}

/** Answers by method and path, such as `GET /status`. They can throw ShoalError. */
export type LocalRoutes = Readonly<Record<string, (request: LocalRequest) => unknown>>;

export interface LocalApiOptions {
  readonly dataDir: string;
  readonly logger: Logger;
  readonly routes: LocalRoutes;
}

/** Longest path of a Unix socket, bytes: sun_path in unix(7) without the final zero. */
const longestPath = 107;
const largestBody = 1024 * 1024;

/**
 * The agent's HTTP API for administrators of the host, on `<dataDir>/agent.sock`. Only the agent's
 * user can open it.
 */
export class LocalApi {
  readonly #options: LocalApiOptions;
  readonly path: string;
  #server: Server | undefined;

  constructor(options: LocalApiOptions) {
    this.#options = options;
    this.path = join(options.dataDir, 'agent.sock');
  }

  /**
   * Listens. If the socket's path is too long, that is logged and there is no local API; everything else
   * still works.
   */
  async start(): Promise<void> {
    if (Buffer.byteLength(this.path) > longestPath) {
      const hint = `choose a shorter dataDir: the path of a socket is limited to ${longestPath} bytes`;
      this.#options.logger.warn(
        { path: this.path, hint },
        'no local API: the path of its socket is too long',
      );
      return;
    }
    // The data directory is locked, so an existing socket is from a dead process.
    await rm(this.path, { force: true });
    const server = createServer((request, response) => void this.#answer(request, response));
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject);
      server.listen(this.path, resolve);
    });
    await chmod(this.path, 0o600);
    this.#server = server;
  }

  async stop(): Promise<void> {
    const server = this.#server;
    this.#server = undefined;
    if (server !== undefined) await closeServer(server);
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { routes } = this.#options;
    const [path, query] = (request.url ?? '').split('?', 2);
    const route = routes[`${request.method} ${path}`];
    if (route === undefined) {
      const known = Object.keys(routes);
      const status = known.some((one) => one.endsWith(` ${path}`)) ? 405 : 404;
      return send(response, status, { error: `no such route; available are ${known.join(', ')}` });
    }
    const closed = new AbortController();
    response.on('close', () => closed.abort());
    try {
      const body = await bodyOf(request);
      send(response, 200, await route({ query: new URLSearchParams(query), body, closed: closed.signal }));
    } catch (thrown) {
      const { code, message, reason, hint } = ShoalError.from(thrown);
      send(response, errorStatus[code].http, { error: message, reason, hint });
    }
  }
}

async function bodyOf(request: IncomingMessage): Promise<unknown> {
  let text = '';
  for await (const chunk of request.setEncoding('utf8')) if (text.length <= largestBody) text += chunk;
  try {
    return text === '' ? undefined : JSON.parse(text);
  } catch {
    throw new ShoalError('argument-invalid', 'Expected at most 1 MiB of JSON');
  }
}

function send(response: ServerResponse, status: number, body: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json' });
  response.end(`${JSON.stringify(body)}\n`);
}
