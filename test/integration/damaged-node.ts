import assert from 'node:assert';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { get } from 'node:http';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { AgentStatus } from '@shoal/agent';
import { createLogger } from '@shoal/common';
import { ownNetwork } from '@shoal/common/testing/own-network';
import { until } from '@shoal/common/testing/until';
import { type RunningController, startController } from '@shoal/controller';
import type { Test } from 'tap';
import { Agents } from '../agents.js';
import { ended, shoal, startAgent, temporaryDirectory } from '../demo.js';

const blueprints = {
  app: `description: Notes each start, and waits in its change while the file "hold" exists
parameters:
  port: { type: integer, description: Its port }
  text: { type: string, default: none, description: A text }
steps:
  - { id: config, type: file, path: "{{ service.directory }}/app.conf", content: "{{ params.text }}", mode: "0600", notify: restart }
  - { id: hold, type: exec, command: [sh, -c, 'while [ -e "$0" ]; do sleep 0.1; done', "{{ service.directory }}/hold"] }
  - { id: run, type: service }
process:
  command:
    - "{{ nodeBinary }}"
    - -e
    - |
      fs.appendFileSync('starts', process.pid + ' ');
      const status = fs.readFileSync('app.conf', 'utf8') === 'broken' ? 500 : 200;
      http.createServer((_, answer) => answer.writeHead(status).end()).listen({{ params.port }}, '{{ node.address }}');
      setInterval(() => fs.existsSync('starts') || process.exit(), 1000)
health: { url: "http://{{ node.address }}:{{ params.port }}/", healthyFor: 200ms, interval: 1s, timeout: 20s, deadline: 30s }`,
  pool: `description: Lists the nodes that serve app
parameters:
  certificate: { type: string, description: A certificate }
steps:
  - { id: tls, type: file, path: "{{ service.directory }}/tls", content: "{{ params.certificate }}" }
  - id: nodes
    type: file
    path: "{{ service.directory }}/nodes"
    content: "{% assign pool = members | serving: 'app', 8080 %}{% for one in pool %}{{ one.name }} {% endfor %}"
process: {}`,
};

/** A cluster whose node n1 has an agent in its own process, so that its services outlive it when it is killed. */
export class DamagedNode {
  readonly directory: string;
  readonly network: string;
  /** The other nodes. */
  readonly agents: Agents;
  controller: RunningController | undefined;
  token = '';
  #agent: ChildProcess | undefined;

  private constructor(t: Test, directory: string, network: string) {
    this.directory = directory;
    this.network = network;
    this.agents = new Agents(t, { directory, network, controller: `${network}.1:9898` });
    // A test that bails out has no teardown.
    process.once('exit', () => this.#agent?.kill());
    t.teardown(() => Promise.all([this.kill('SIGTERM'), this.stopController()]));
  }

  static async create(t: Test): Promise<DamagedNode> {
    const scene = new DamagedNode(t, await temporaryDirectory(t), await ownNetwork('127.186'));
    for (const [name, text] of Object.entries(blueprints)) {
      const folder = join(scene.directory, 'blueprints', name);
      mkdirSync(folder, { recursive: true });
      writeFileSync(join(folder, 'blueprint.yaml'), `name: ${name}\nversion: 1.0.0\n${text}\n`);
    }
    await scene.startController();
    scene.token = (await scene.shoal('token', 'create', '--uses', '9')).trim();
    await scene.start();
    await until('n1', () => scene.controller?.parts.nodes.views()[0]?.connected);
    return scene;
  }

  async startController(): Promise<void> {
    const { directory, network } = this;
    this.controller ??= await startController({
      env: {},
      config: {
        dataDir: join(directory, 'controller'),
        blueprints: [join(directory, 'blueprints')],
        http: { listen: `${network}.1:0` },
        grpc: { listen: `${network}.1:9898` },
        gossip: { listen: `${network}.1:9896` },
      },
      logger: createLogger({ name: 'controller', level: 'silent' }),
    });
  }

  async stopController(): Promise<void> {
    await this.controller?.stop();
    this.controller = undefined;
  }

  async start(): Promise<void> {
    const { directory, network, token } = this;
    const config = {
      dataDir: this.path(''),
      node: { name: 'n1' },
      cluster: { controller: `${network}.1:9898`, token },
      gossip: { listen: `${network}.11:9896` },
      metrics: { listen: `${network}.11:9899` },
      supervisor: 'process',
    };
    writeFileSync(join(directory, 'n1.yaml'), JSON.stringify(config));
    const { child, started } = startAgent(directory, 'n1.yaml');
    this.#agent = child;
    await started;
  }

  async kill(signal: NodeJS.Signals = 'SIGKILL'): Promise<void> {
    if (this.#agent?.kill(signal)) await ended(this.#agent);
  }

  /** Resolves with the output, and rejects if the command fails. */
  async shoal(...args: string[]): Promise<string> {
    const credentials = args.includes('--local')
      ? []
      : ['--credentials', 'controller/admin-credentials.json'];
    const { code, stdout, stderr } = await shoal(this.directory, ...args, ...credentials);
    assert(code === 0 || args[0] === 'status', stdout + stderr);
    return stdout;
  }

  /** `text`: the configuration of `app` on n1. */
  apply(text: unknown, ...flags: string[]): Promise<string> {
    const services = {
      app: { blueprint: 'app', nodes: 'all', params: { port: 8080 }, perNode: { n1: { text } } },
      idle: { blueprint: 'app', nodes: ['n1'], params: { port: 8081 } },
      pool: { blueprint: 'pool', nodes: 'all', params: { certificate: { certificate: 'own' } } },
    };
    const spec = { cluster: 'shoal', rollout: { gate: { observe: '0s' }, watch: '0s' }, services };
    writeFileSync(join(this.directory, 'spec.yaml'), JSON.stringify(spec));
    return this.shoal('apply', 'spec.yaml', ...flags);
  }

  /** A file in the data directory of n1. */
  path(name: string): string {
    return join(this.directory, 'n1', name);
  }

  read(name: string): string {
    return readFileSync(this.path(name), 'latin1');
  }

  write(name: string, text: string): void {
    writeFileSync(this.path(name), text, 'latin1');
  }

  async status(): Promise<AgentStatus> {
    const [answer] = await once(
      get({ socketPath: this.path('agent.sock'), path: '/status', agent: false }),
      'response',
    );
    return (await json(answer)) as AgentStatus;
  }

  /** Waits until n1 has all that the controller can give it. */
  async recovered(): Promise<void> {
    const isWell = async () => {
      const { cluster, lease, report, problems } = await this.status();
      const isSupplied = lease.expiresAt !== null && report.supply?.certificates?.length === 1;
      const isConnected =
        cluster?.link === 'connected' && this.controller?.parts.nodes.view('n1').status === 'ok';
      return isConnected && isSupplied && problems.length === 0 && report.state === 'IDLE';
    };
    await until('n1 to recover', isWell, { intervalMs: 100 }).catch(async (error: Error) => {
      throw new Error(`${error.message}\n${await this.shoal('status', '--local', this.path(''))}`);
    });
  }

  /** Changes if a service of n1 starts or fails, or if a pool is written on n1 or n2. */
  async traces(): Promise<object> {
    const ask = async (place: string) =>
      (await fetch(`http://${this.network}.11:${place}`, { headers: { connection: 'close' } })).status;
    return {
      starts: ['app', 'idle'].map((name) => this.read(`services/${name}/starts`)),
      pools: ['n1', 'n2'].map((node) => statSync(join(this.directory, node, 'services/pool/nodes')).mtimeMs),
      answers: [await ask('8080/'), await ask('9899/health/app'), await ask('9899/health/idle')],
    };
  }
}
