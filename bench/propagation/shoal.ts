import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { builtinBlueprintsDir, parseAddress } from '@shoal/common';
import { TestVendor } from '@shoal/common/testing';
import type { ControllerClient } from '../../packages/cli/src/client/client.js';
import { freePort } from '../shared/free-port.js';
import { exactProcessorSeconds, type ProcessSample, sampleProcess } from '../shared/processes.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));
const { connect } = (await import(
  `${root}packages/cli/dist/client/client.js`
)) as typeof import('../../packages/cli/src/client/client.js');

type Credentials = Parameters<typeof connect>[0];

/** A loopback address that no demo listens at. */
const address = '127.97.1.1';

/** A page and a gateway on every node, all of them changed at once; only the page's text differs from commit to commit. `others`: more services, on two nodes each. */
function specOf(body: string, endpoints: number, others: number): string {
  const paths = Array.from(
    { length: endpoints },
    (_, index) =>
      `        - { path: "/api/v1/resource-${index}/{id}", inputHeaders: [Authorization, X-Request-Id], backends: [{ urlPattern: "/internal/resource-${index}/{id}", hosts: ["http://10.20.${index % 250}.10:8080", "http://10.20.${index % 250}.11:8080"] }] }`,
  );
  const services = Array.from(
    { length: others },
    (_, index) =>
      `  app-${index}: { blueprint: app, nodes: [node-0-${index}, node-1-${index}], params: { packages: [dash], command: [dash], port: 9000 } }\n`,
  );
  return `cluster: bench
services:
${services.join('')}  page:
    blueprint: nginx
    nodes: all
    params: { port: 8000, body: "${body}" }
  gateway:
    blueprint: krakend
    nodes: all
    params:
      port: 8080
      endpoints:
${paths.join('\n')}
rollout: { strategy: all-at-once, gate: { observe: 0s } }
`;
}

/** A controller as users run it, but for the vendor that it trusts, in a process of its own. */
export class ControllerProcess {
  #child: ChildProcess;
  readonly #spawn: () => ChildProcess;
  readonly #credentials: Credentials;
  readonly #credentialsFile: string;
  readonly #endpoints: number;
  readonly #metrics: { readonly url: string; readonly token: string };
  readonly client: ControllerClient;
  /** host:port of its gRPC. */
  readonly address: string;

  private constructor(parts: {
    child: ChildProcess;
    spawn: () => ChildProcess;
    client: ControllerClient;
    credentials: Credentials;
    credentialsFile: string;
    endpoints: number;
    metrics: { url: string; token: string };
  }) {
    this.#child = parts.child;
    this.#spawn = parts.spawn;
    this.client = parts.client;
    this.#credentials = parts.credentials;
    this.#credentialsFile = parts.credentialsFile;
    this.address = parts.credentials.server;
    this.#endpoints = parts.endpoints;
    this.#metrics = parts.metrics;
  }

  /** `endpoints`: of the gateway that every node runs; they make the manifest long. `settings`: more YAML. `node`: runs it. */
  static async start(
    directory: string,
    endpoints: number,
    settings = '',
    node: string = process.execPath,
  ): Promise<ControllerProcess> {
    const config = join(directory, 'controller.yaml');
    const listen = `{ listen: "${address}:0" }`;
    const [httpPort, grpcPort] = await Promise.all([freePort(address), freePort(address)]);
    await writeFile(
      config,
      `cluster: { name: bench }\ndataDir: ${directory}/controller\nhttp: { listen: "${address}:${httpPort}", tls: "off" }\ngrpc: { listen: "${address}:${grpcPort}" }\ngossip: ${listen}\nlog: { level: warn }\n${settings}`,
    );
    const vendor = await TestVendor.create();
    const program = [join(import.meta.dirname, 'controller.js'), config, JSON.stringify(vendor.trust)];
    const extra = (process.env['SHOAL_BENCH_NODE_ARGS'] ?? '').split(' ').filter((word) => word !== '');
    const start = (): ChildProcess =>
      spawn(node, [...extra, ...program], {
        stdio: ['ignore', process.stderr, 'inherit'],
        env: { ...process.env, SHOAL_BLUEPRINTS: builtinBlueprintsDir() },
      });
    const child = start();
    try {
      const file = join(directory, 'controller/admin-credentials.json');
      const credentials = JSON.parse(await written(file, child)) as Credentials;
      const client = connect(credentials, { timeoutMs: 60_000 });
      // A thousand nodes are more than the free tier has.
      await client.call('license.install', { text: await vendor.issue() });
      const metrics = {
        url: `http://${address}:${httpPort}/metrics`,
        token: (await written(join(directory, 'controller/metrics-token'), child)).trim(),
      };
      return new ControllerProcess({
        child,
        spawn: start,
        client,
        credentials,
        credentialsFile: file,
        endpoints,
        metrics,
      });
    } catch (error) {
      child.kill('SIGKILL');
      throw error;
    }
  }

  /** Memory and processor time so far. */
  sample(): ProcessSample {
    return sampleProcess(this.#child.pid ?? 0);
  }

  /** Processor time so far, not rounded to clock ticks. */
  exactCpuSeconds(): number {
    return exactProcessorSeconds(this.#child.pid ?? 0);
  }

  /** Runs `shoal` against it. @throws Error if that fails */
  async command(words: readonly string[]): Promise<void> {
    const env = { ...process.env, SHOAL_CREDENTIALS: this.#credentialsFile };
    await promisify(execFile)(process.execPath, [`${root}bin/shoal.js`, ...words], { env, timeout: 120_000 });
  }

  /** The highest resident memory so far, bytes (proc(5), VmHWM). */
  peakBytes(): number {
    const status = readFileSync(`/proc/${this.#child.pid}/status`, 'utf8');
    return Number(/VmHWM:\s+(\d+) kB/.exec(status)?.[1]) * 1024;
  }

  /** Asks for the status on a new connection, as the command does. */
  async status(): Promise<void> {
    const client = connect(this.#credentials, { timeoutMs: 60_000 });
    await client.call('status.get', {}).finally(() => client.close());
  }

  /** The text of `/metrics`. */
  async metrics(): Promise<string> {
    const { url, token } = this.#metrics;
    const response = await fetch(url, {
      headers: { authorization: `Bearer ${token}` },
      signal: AbortSignal.timeout(60_000),
    });
    if (!response.ok) throw new Error(`${url} answers ${response.status}`);
    return response.text();
  }

  /** Whole manifests that it has offered so far, by its own metrics. */
  async wholeOffers(): Promise<number> {
    return Number(/^shoal_offers_total\{kind="full"\} (\d+)$/m.exec(await this.metrics())?.[1]);
  }

  /** Commits a page; the revision's number. */
  async commit(body: string, others = 0): Promise<number> {
    const spec = specOf(body, this.#endpoints, others);
    return (await this.client.call('spec.apply', { spec })).revision;
  }

  /** Waits until the revision's rollout has ended, without asking for more than that. @throws Error when it failed */
  async rolledOut(revision: number): Promise<void> {
    const end = Date.now() + 120_000;
    for (;;) {
      const { revisions } = await this.client.call('revision.list', { limit: 1 });
      const status = revisions[0]?.status;
      if (status === 'active') return;
      if ((status !== 'rolling-out' && status !== 'pending') || Date.now() > end) {
        const { message } = await this.client.call('rollout.get', { revision });
        throw new Error(`revision ${revision} is ${status}: ${message}`);
      }
      await delay(25);
    }
  }

  /** Stops the process and starts another one with the same data and addresses. Resolves when that listens. */
  async restart(): Promise<void> {
    await this.#end();
    this.#child = this.#spawn();
    while (!(await listens(this.address))) {
      if (this.#child.exitCode !== null)
        throw new Error(`the controller ended with code ${this.#child.exitCode}`);
      await delay(20);
    }
  }

  async stop(): Promise<void> {
    this.client.close();
    await this.#end();
  }

  async #end(): Promise<void> {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null) return;
    const ended = once(this.#child, 'exit');
    this.#child.kill('SIGTERM');
    // As its systemd unit does.
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), 30_000);
    await ended;
    clearTimeout(timer);
  }
}

function listens(endpoint: string): Promise<boolean> {
  const socket = createConnection(parseAddress(endpoint));
  return once(socket, 'connect')
    .then(
      () => true,
      () => false,
    )
    .finally(() => socket.destroy());
}

/** What the controller writes into this file as it starts. */
async function written(file: string, child: ChildProcess): Promise<string> {
  for (;;) {
    if (child.exitCode !== null) throw new Error(`the controller ended with code ${child.exitCode}`);
    const text = await readFile(file, 'utf8').catch(() => undefined);
    if (text !== undefined) return text;
    await delay(50);
  }
}
