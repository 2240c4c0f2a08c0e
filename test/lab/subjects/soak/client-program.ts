// The soak's clients: `node client-program.js ADDRESS`. Prints a line for each request, until its input ends.
import { execFile } from 'node:child_process';
import { request } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { type Client, clients } from './clients.js';
import type { Request } from './history.js';

/** Longer than the local proxy waits for a primary, ms. */
const timeoutMs = 25_000;
let orders = 0;

type Answer = Pick<Request, 'error' | 'node' | 'release' | 'pid' | 'primary'>;

function answerOf(status: number | undefined, body: string): Answer {
  return status === 200
    ? JSON.parse(body)
    : { error: `${status} ${body.replace(/\s+/g, ' ').slice(0, 300)}` };
}

function sendHttp1(method: string, path: string, host?: string): Promise<Answer> {
  return new Promise((resolve) => {
    const fail = ({ message }: Error): void => resolve({ error: message });
    const options = {
      host: process.argv[2],
      method,
      path,
      headers: host ? { host } : {},
      agent: false,
      signal: AbortSignal.timeout(timeoutMs),
    };
    const sent = request(options, (response) => {
      const read = (chunks: Buffer[]): void => resolve(answerOf(response.statusCode, chunks.join('')));
      response.toArray().then(read).catch(fail);
    });
    sent.on('error', fail).end();
  });
}

/** Like a browser, curl sends a request again if it is told that the first one wasn't processed. */
async function sendHttp2(method: string, path: string): Promise<Answer> {
  const options = ['-sSk', '--http2', '--noproxy', '*', '-m', `${timeoutMs / 1000}`, '-X', method];
  const args = [
    ...options,
    '-w',
    '%{stderr}%{http_version} %{http_code}',
    `https://${process.argv[2]}${path}`,
  ];
  try {
    const { stdout, stderr } = await promisify(execFile)('curl', args);
    const [version, status] = stderr.split(' ');
    return version === '2' ? answerOf(Number(status), stdout) : { error: `answered by HTTP/${version}` };
  } catch (error) {
    return { error: /curl: .*/.exec(String(error))?.[0] ?? String(error) };
  }
}

/** Each client has one request open at a time. */
async function repeat({ name, method, path, pauseMs, isHttp2, host }: Client): Promise<never> {
  const send: typeof sendHttp1 = isHttp2 ? sendHttp2 : sendHttp1;
  for (;;) {
    const sent = Date.now();
    const order = method === 'POST' ? ++orders : undefined;
    const answer = await send(method, `${path}${order ?? ''}`, host);
    console.log(JSON.stringify({ client: name, order, sent, ended: Date.now(), ...answer }));
    await delay(pauseMs);
  }
}

process.stdin.on('end', () => process.exit()).resume();
await Promise.all(clients.map(repeat));
