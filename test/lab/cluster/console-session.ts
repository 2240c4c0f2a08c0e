import { type ChildProcess, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { ClusterEvent } from '@shoal/common';
import type { Host } from '../machine/host.js';

/** An event received by the console, with its time of arrival (ms since the epoch). */
export interface ArrivedEvent {
  readonly at: number;
  readonly event: ClusterEvent;
}

/** The events that the console has received since it was opened. */
export interface EventFeed {
  readonly events: readonly ArrivedEvent[];
  stop(): void;
}

const origin = 'http://127.0.0.1:9897';
const cookies = '/root/console-cookies';

/** Uses the controller's HTTP API like the console in a browser, with a user's session. */
export class ConsoleSession {
  readonly #controller: Host;

  constructor(controller: Host) {
    this.#controller = controller;
  }

  /** Creates the first user and logs in. Default `link`: the one in the controller's journal. */
  async firstRun(link?: string): Promise<void> {
    const journal = await this.#controller.exec(
      'journalctl -u shoal-controller -o cat | grep -o "first-run?token=[A-Za-z0-9_-]*"',
    );
    const token = (link ?? journal.stdout).trim().split('\n').at(-1)?.split('=').at(-1) ?? '';
    const body = JSON.stringify({ token, name: 'operator', password: 'a long enough password' });
    const headers = ['-H', 'content-type: application/json', '-H', 'x-shoal-csrf: 1'];
    const post = ['curl', '-sS', '--fail-with-body', '-c', cookies, ...headers, '-d', '@-'];
    await this.#controller.exec([...post, `${origin}/api/v1/first-run`], { input: body });
  }

  /** The response to a GET request, such as `get('logs?node=web-1')`. */
  async get<T>(path: string): Promise<T> {
    const command = ['curl', '-sS', '--fail-with-body', '-b', cookies, `${origin}/api/v1/${path}`];
    return JSON.parse((await this.#controller.exec(command)).stdout) as T;
  }

  /** Opens the stream of events; it ends with `stop()`, or with the controller. */
  watch(): EventFeed {
    const [command = '', ...enter] = this.#controller.enter();
    const child: ChildProcess = spawn(
      command,
      [...enter, 'curl', '-sSN', '-b', cookies, `${origin}/api/v1/events`],
      {
        stdio: ['ignore', 'pipe', 'ignore'],
      },
    );
    const events: ArrivedEvent[] = [];
    if (child.stdout !== null) {
      createInterface({ input: child.stdout }).on('line', (line) => {
        if (!line.startsWith('data: ')) return;
        events.push({ at: Date.now(), event: JSON.parse(line.slice(6)) as ClusterEvent });
      });
    }
    return { events, stop: () => child.kill('SIGKILL') };
  }
}
