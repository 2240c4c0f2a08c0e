import { type AddHostResult, type HostCheckView, type NodeView, ShoalError } from '@shoal/common';
import type { Connect, RunOptions, RunResult } from '../ssh/index.js';
import {
  identitiesScript,
  journalScript,
  readAgentScript,
  startScript,
  writeConfigScript,
} from './agent-scripts.js';
import { installHosts } from './install-hosts.js';
import type { AddCluster, AddEvent, InstallOptions } from './options.js';
import { cleanScript, copyScript, installScript, measureScript } from './package-scripts.js';

const offered = (name: string, digit: string) => ({
  name,
  version: '1',
  file: `${name}_1.deb`,
  bytes: 1,
  sha256: digit.repeat(64),
});

/** A host that knows what each script would do. The lab runs the scripts themselves. */
export class FakeHost {
  readonly installed: Set<string> = new Set();
  readonly scripts: string[] = [];
  copied: string[] = [];
  config = '';
  identities = '';
  journal = '';
  isActive = false;
  /** What the controller shows after the start; null: the agent doesn't join. */
  joinsAs: Partial<NodeView> | null = {};
  check: Partial<HostCheckView> = {};
  /** Replaces a script's result, or throws. */
  intercept: (script: string) => Partial<RunResult> | undefined = () => undefined;
}

/** Simulated hosts and their controller. */
export class World {
  readonly nodes: Map<string, Partial<NodeView>> = new Map();
  readonly tokens: { id: string; state: string }[] = [];
  readonly events: AddEvent[] = [];
  downloads = 0;
  connections = 0;
  mostConnections = 0;
  /** How many of the next calls find no controller. */
  outage = 0;
  readonly #hosts = new Map<string, FakeHost>();

  /** Creates the host at its first use. */
  host(name: string): FakeHost {
    const host = this.#hosts.get(name) ?? new FakeHost();
    this.#hosts.set(name, host);
    return host;
  }

  /** Adds all hosts. */
  add(options: Partial<InstallOptions> = {}): Promise<AddHostResult[]> {
    const system = { name: 'Debian 12', format: 'deb', architecture: 'amd64' };
    const checks = [...this.#hosts].map(
      ([name, { check, identities }]) =>
        ({
          name,
          site: 'default',
          ready: true,
          member: identities !== '' && this.nodes.has(name),
          system,
          controller: 'controller:9898',
          findings: [],
          ...check,
        }) as HostCheckView,
    );
    return installHosts({
      targets: checks.map(({ name }) => ({ name, host: name })),
      checks,
      connect: this.#connect,
      cluster: { call: this.#call.bind(this), watch: this.#watch.bind(this) } as AddCluster,
      onEvent: (event) => this.events.push(event),
      intervalMs: 1,
      ...options,
    });
  }

  /** The reasons that were reported for waiting. */
  get waits(): string[] {
    return this.events.flatMap((event) =>
      event.type === 'step' && event.state === 'waiting' ? event.text : [],
    );
  }

  readonly #connect: Connect = async (target) => {
    const host = this.host(target.name);
    this.connections += 1;
    this.mostConnections = Math.max(this.mostConnections, this.connections);
    const run = async (script: string, { args = [], onLine }: RunOptions = {}): Promise<RunResult> => {
      host.scripts.push(script);
      const given = host.intercept(script) ?? { stdout: this.#run(target.name, script, args) };
      const result = { code: 0, stdout: '', stderr: '', ...given };
      for (const line of result.stdout.split('\n')) onLine?.(line, 'stdout');
      return result;
    };
    return {
      target,
      run,
      close: async () => {
        this.connections -= 1;
      },
    };
  };

  #run(name: string, script: string, args: readonly string[]): string {
    const host = this.host(name);
    const changes: Record<string, () => void> = {
      [copyScript]: () => host.copied.push(`${args[1]}  ${args[0]}`),
      [cleanScript]: () => host.copied.splice(0),
      [installScript('deb')]: () => args.map((file) => host.installed.add(file.slice(2, file.indexOf('_')))),
      [writeConfigScript]: () => Object.assign(host, { config: args[0] }),
      [startScript]: () => this.#start(name, host),
    };
    changes[script]?.();
    const outputs: Record<string, string> = {
      [measureScript]: [...[...host.installed].map((one) => `installed ${one} 1`), ...host.copied].join('\n'),
      [readAgentScript]: `${host.isActive ? 'active enabled' : 'inactive disabled'}\n${host.config}`,
      [identitiesScript]: host.identities,
      [journalScript]: host.journal,
    };
    return outputs[script] ?? '';
  }

  #start(name: string, host: FakeHost): void {
    host.isActive = true;
    const token = this.tokens.find(
      ({ id, state }) => state !== 'revoked' && host.config.includes(`secret-${id}\n`),
    );
    if (host.joinsAs === null || token === undefined) return;
    token.state = 'used';
    host.identities = 'identity.json ours';
    const web = {
      service: 'web',
      health: 'healthy',
      process: 'running',
      detail: '',
      startedAt: 1,
      restarts: 0,
    };
    this.nodes.set(name, {
      connected: true,
      status: 'ok',
      failed: null,
      desired: { hash: 'h', revision: 1 },
      services: [web],
      ...host.joinsAs,
    });
  }

  async #call(operation: string, { name = '', id = '' }: Record<string, string>): Promise<unknown> {
    if (this.outage-- > 0) throw new ShoalError('unavailable', 'no controller');
    switch (operation) {
      case 'status.get':
        return { clusterId: 'ours', revision: { running: 1 } };
      case 'package.get':
        return {
          packages: [offered('shoal', 'a'), offered('shoal-agent', 'b')],
          dependencies: [offered('libatomic1', 'c')],
        };
      case 'token.create': {
        const next = String(this.tokens.length);
        this.tokens.push({ id: next, state: 'active' });
        return { id: next, token: `secret-${next}` };
      }
      case 'node.retry':
        return { retried: false };
      case 'token.list':
        return { tokens: this.tokens };
      case 'token.revoke':
        return Object.assign(this.tokens[Number(id)] ?? {}, { state: 'revoked' });
      default:
        if (!this.nodes.has(name)) throw new ShoalError('node-unknown', name);
        return this.nodes.get(name);
    }
  }

  async *#watch(operation: string): AsyncGenerator<unknown> {
    if (operation !== 'package.download') return;
    this.downloads += 1;
    yield { data: 'eA==' };
  }
}
