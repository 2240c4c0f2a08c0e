// The soak's clients: `node client-program.js ADDRESS`. Prints a line for each request, until its input ends.
import { request } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import type { Request } from './history.js';

/** Longer than the local proxy waits for a primary, ms. */
const timeoutMs = 25_000;
let orders = 0;

type Answer = Pick<Request, 'error' | 'node' | 'release' | 'primary'>;

function send(method: string, path: string): Promise<Answer> {
  return new Promise((resolve) => {
    const fail = ({ message }: Error): void => resolve({ error: message });
    const options = {
      host: process.argv[2],
      method,
      path,
      agent: false,
      signal: AbortSignal.timeout(timeoutMs),
    };
    const sent = request(options, (response) => {
      const read = (chunks: Buffer[]): void => {
        const [status, body] = [response.statusCode, chunks.join('')];
        resolve(
          status === 200
            ? JSON.parse(body)
            : { error: `${status} ${body.replace(/\s+/g, ' ').slice(0, 300)}` },
        );
      };
      response.toArray().then(read).catch(fail);
    });
    sent.on('error', fail).end();
  });
}

/** Each client has one request open at a time. Without a path, it writes. */
async function repeat(client: string, pauseMs: number, path?: string): Promise<never> {
  for (;;) {
    const sent = Date.now();
    const order = path === undefined ? ++orders : undefined;
    const answer = await send(path === undefined ? 'POST' : 'GET', path ?? `/order/${order}`);
    console.log(JSON.stringify({ client, order, sent, ended: Date.now(), ...answer }));
    await delay(pauseMs);
  }
}

process.stdin.on('end', () => process.exit()).resume();
await Promise.all([
  repeat('GET /', 150, '/'),
  repeat('GET /sale', 250, '/sale'),
  repeat('writer 1', 700),
  repeat('writer 2', 900),
]);
