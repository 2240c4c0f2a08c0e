import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { Agent, createServer, type ServerResponse } from 'node:http';
import { connect, type Socket } from 'node:net';
import { join } from 'node:path';
import type { Params } from '@shoal/common';
import { ask, type Reply } from '../../testing/backend.test.support.js';
import { member, startHost, type TestCase, type TestHost } from '../../testing/harness.test.support.js';
import { oneService } from '../../testing/one-service.test.support.js';
import { dataDirectory } from '../balancers.test.support.js';
import { listen } from './edge.test.support.js';

/** The blueprints that have all of the parameter `protection`. */
export const protecting = ['haproxy', 'nginx-lb', 'nginx'] as const;
type Blueprint = (typeof protecting)[number];

/** A real balancer or gateway before an application, which leaves `/held` unanswered. It trusts 127.0.0.1. */
export class Protected {
  /** The answers that the application holds back. */
  readonly held: ServerResponse[] = [];
  readonly host: TestHost;
  readonly #blueprint: Blueprint;
  readonly #address: string;
  #revision = 0;

  private constructor(blueprint: Blueprint, address: string, host: TestHost) {
    this.#blueprint = blueprint;
    this.#address = address;
    this.host = host;
  }

  static async start(t: TestCase, blueprint: Blueprint, address: string): Promise<Protected> {
    const members = [{ ...member('one', address), tags: { svc: 'app:h' } }];
    const host = await startHost(t, { dataDir: dataDirectory(t), address, members });
    const started = new Protected(blueprint, address, host);
    const application = createServer({ maxHeaderSize: 65_536 }, (request, response) => {
      if (request.url === '/held') started.held.push(response);
      else request.resume().on('end', () => response.end('served'));
    });
    await listen(t, application, address, 8081);
    return started;
  }

  /** Throws if the change fails. */
  async apply(protection: Params, more: Params = {}): Promise<void> {
    const pool = { service: 'app', backendPort: 8081 };
    const own = {
      haproxy: { ...pool, threads: 1, maxConnections: 500 },
      'nginx-lb': { ...pool, workerProcesses: '1' },
      nginx: { upstreams: [`${this.#address}:8081`], workerProcesses: '1' },
    }[this.#blueprint];
    const params = { listenOn: 'node', listenPort: 8080, trustedProxies: ['127.0.0.1'], protection };
    this.#revision += 1;
    const manifest = oneService('edge', this.#blueprint, this.#revision, { ...params, ...own, ...more });
    const quick = { interval: '100ms', healthyFor: '300ms' };
    const services = manifest.services.map((s) => ({ ...s, health: s.health && { ...s.health, ...quick } }));
    const { failedHash, failure } = await this.host.converge({ ...manifest, services });
    if (failedHash !== '') throw new Error(`${failure?.message}\n${failure?.output}`);
  }

  /** A client on loopback connects itself; any other comes through the trusted proxy. */
  ask(client: string, path = '/', headers: Record<string, string> = {}): Promise<Reply> {
    const url = `http://${this.#address}:8080${path}`;
    return client.startsWith('127.')
      ? ask(url, { headers, agent: new Agent({ localAddress: client }) })
      : ask(url, { headers: { 'x-forwarded-for': client, ...headers } });
  }

  /** The different answers to one request of each client, as `STATUS BODY`. */
  async answers(clients: readonly string[], path = '/'): Promise<string[]> {
    const seen = new Set<string>();
    for (const client of clients) {
      const { status, body } = await this.ask(client, path);
      seen.add(`${status} ${body.trim()}`);
    }
    return [...seen];
  }

  connect(from: string): Socket {
    return connect({ host: this.#address, port: 8080, localAddress: from }).on('error', () => {});
  }

  /** The lines of the access log. */
  logged(): Record<string, string>[] {
    const lines =
      this.#blueprint === 'haproxy'
        ? this.host.output
        : readFileSync(join(this.host.dataDir, 'services/edge/access.log'), 'utf8').split('\n');
    return lines.filter((line) => /^\{.*\}$/.test(line)).map((line) => JSON.parse(line));
  }

  /** The resident memory of the program's largest process, in MiB. */
  residentMiB(): number {
    const rows = execFileSync('ps', ['-eo', 'pid=,ppid=,rss=,args='], { encoding: 'utf8' })
      .split('\n')
      .map((line) => line.trim().split(/\s+/));
    const master = rows.find(
      (row) => /nginx|haproxy/.test(row[3] ?? '') && row.join().includes(this.host.dataDir),
    );
    const sizes = rows
      .filter((row) => row.slice(0, 2).includes(master?.[0] ?? ''))
      .map((row) => Number(row[2]));
    return Math.round(Math.max(...sizes) / 1024);
  }
}
