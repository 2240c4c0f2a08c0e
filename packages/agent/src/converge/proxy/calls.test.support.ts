import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { Agent, createServer, type IncomingMessage, request, type ServerResponse } from 'node:http';
import type { Server, Socket } from 'node:net';
import { join } from 'node:path';
import { type ManifestCall, type MemberView, proxyPort } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { pino } from 'pino';
import type { Test } from 'tap';
import { systemClock } from '../../host/clock.js';
import { type RunCommand, runCommand } from '../../host/command.js';
import type { CallLink } from '../model/rendered.js';
import { callsUnit, linkOf } from './call-links.js';
import { CallProxies, type CallProxiesDeps } from './call-proxies.js';

const network = await ownNetwork('127.94');
let count = 0;

/** The port of all instances. */
export const port = 18_080;

export interface Instance {
  readonly host: string;
  member(tags?: Record<string, string>): MemberView;
  /** Closes its server and connections. */
  end(): void;
}

/** A node that runs `api`, with a server at its address. */
export async function instance(t: Test, server?: Server): Promise<Instance> {
  const host = `${network}.${++count}`;
  const sockets = new Set<Socket>();
  const end = (): void => {
    server?.close();
    for (const socket of sockets) socket.destroy();
  };
  server?.on('connection', (socket: Socket) => sockets.add(socket.on('error', () => {})));
  if (server) await once(server.listen(port, host), 'listening');
  t.teardown(end);
  const member = (tags = {}): MemberView => ({
    ...{ name: host, address: `${host}:9896`, state: 'alive', incarnation: 0, since: 0 },
    tags: { svc: 'api:h', ...tags },
  });
  return { host, member, end };
}

/** An HTTP server that answers with its name, unless `handle` returns true. */
export function named(
  name: string,
  handle?: (request: IncomingMessage, response: ServerResponse) => unknown,
): Server {
  return createServer((request, response) => void (handle?.(request, response) || response.end(name)));
}

type Options = Partial<Omit<ManifestCall, 'path'>>;

/** A caller on a node with the real HAProxy. Only systemd is replaced. */
export class Caller {
  readonly name: string = `caller-${network.replaceAll('.', '-')}-${++count}`;
  readonly agent: Agent = new Agent({ keepAlive: true });
  members: readonly MemberView[] = [];
  inForce: readonly CallLink[] = [];
  reloads = 0;
  proxies: CallProxies;
  readonly #directory: string;
  #stopping = new AbortController();
  #haproxy: ChildProcess | undefined;
  #log = '';
  #errors = '';

  constructor(t: Test) {
    this.#directory = t.testdir();
    this.proxies = this.#newProxies();
    t.teardown(async () => {
      if (!t.passing()) console.error(this.#errors.slice(-3000), this.#log.slice(-3000));
      this.agent.destroy();
      await this.stopAgent();
      await this.stopProxy();
    });
  }

  /** A caller whose change has put one link to these members in force. */
  static async start(t: Test, members: readonly MemberView[], options: Options = {}): Promise<Caller> {
    const caller = new Caller(t);
    caller.members = members;
    caller.inForce = [caller.link(options)];
    caller.proxies.start();
    await caller.proxies.add(caller.name, caller.inForce, []);
    await caller.startProxy();
    return caller;
  }

  link(options: Options = {}): CallLink {
    return linkOf(this, { path: [], service: 'api', port, ...options });
  }

  get address(): { host: string; port: number } {
    return { host: this.link().host, port: proxyPort };
  }

  /** Resolves when the proxy has these members. */
  async follow(...members: MemberView[]): Promise<void> {
    this.members = members;
    await this.proxies.add(this.name, [], []);
  }

  async startProxy(): Promise<void> {
    const config = join(this.#directory, callsUnit(this.name));
    this.#haproxy = spawn('haproxy', ['-W', '-db', '-f', 'haproxy.cfg'], { cwd: config });
    this.#haproxy.stdout?.on('data', (text) => (this.#log += text));
    this.#haproxy.stderr?.on('data', (text) => (this.#errors += text));
    await until('the proxy', () => this.#errors.includes('New worker'));
  }

  async stopProxy(): Promise<void> {
    this.#errors = '';
    if (this.#haproxy?.kill()) await once(this.#haproxy, 'exit');
  }

  /** Keeps its worker from running for so many milliseconds. */
  async freezeProxy(ms: number): Promise<void> {
    const worker = Number(/New worker[^(]*\((\d+)\)/.exec(this.#errors)?.[1]);
    process.kill(worker, 'SIGSTOP');
    await systemClock.sleep(ms);
    process.kill(worker, 'SIGCONT');
  }

  async stopAgent(): Promise<void> {
    this.#stopping.abort();
    await this.proxies.ended();
  }

  async restartAgent(): Promise<void> {
    await this.stopAgent();
    this.#stopping = new AbortController();
    this.proxies = this.#newProxies();
    await this.proxies.load();
    this.proxies.start();
  }

  /** Waits for this many lines of the log. */
  async lines(least: number): Promise<Record<string, string>[]> {
    const all = () => this.#log.split('\n').slice(0, -1);
    await until(`${least} lines in the log`, () => all().length >= least);
    return all().map((line) => JSON.parse(line));
  }

  /** Resolves with `STATUS BODY`, or the code of the error. */
  call(path = '/', options: Partial<Record<'method' | 'body' | 'host', string>> = {}): Promise<string> {
    const { method = 'GET', body = '', host = this.address.host } = options;
    return new Promise((resolve) => {
      const sent = request({ host, port: proxyPort, path, method, agent: this.agent }, async (response) => {
        const text = await response.toArray().then(Buffer.concat, () => 'cut');
        resolve(`${response.statusCode} ${text}`.trim());
      });
      sent.on('error', ({ code }: NodeJS.ErrnoException) => resolve(`${code}`)).end(body);
    });
  }

  /** How often each answer comes in so many calls. */
  async shares(times: number): Promise<Record<string, number>> {
    const shares: Record<string, number> = {};
    for (let left = times; left > 0; left--) {
      const answer = await this.call();
      shares[answer] = (shares[answer] ?? 0) + 1;
    }
    return shares;
  }

  #newProxies(): CallProxies {
    const run: RunCommand = (command, options) => {
      if (command[0] !== 'systemctl') return runCommand(command, options);
      this.reloads += 1;
      this.#haproxy?.kill('SIGUSR2');
      return runCommand(['true'], options);
    };
    const current = () => ({
      services: [{ name: this.name, process: { service: this.name }, calls: this.inForce }],
    });
    const state = Object.defineProperty({}, 'current', { get: current });
    return new CallProxies({
      host: { run, clock: systemClock, state },
      facts: () => ({ members: this.members, node: { name: 'self', site: 'here' }, facts: {} }),
      file: join(this.#directory, 'calls.json'),
      directoryOf: (unit: string) => join(this.#directory, unit),
      clusterCa: () => '',
      stopping: this.#stopping.signal,
      logger: pino({ level: 'silent' }),
      changed: () => {},
    } as unknown as CallProxiesDeps);
  }
}
