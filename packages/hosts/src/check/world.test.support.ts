import { text } from 'node:stream/consumers';
import {
  type HostCheckView,
  type HostFinding,
  type HostRequirementsView,
  type PlannedHostView,
  type ProbeOutcome,
  ShoalError,
} from '@shoal/common';
import type { Remote, RunOptions, Target } from '../ssh/index.js';
import { type CheckOptions, checkHosts } from './check-hosts.js';
import { factsScript } from './facts-script.js';

/** Scripted hosts `h1`, `h2`, ... and their cluster. Nothing is run or sent. */
export class World {
  /** Lines of a host's report, which replace those of a healthy host with the same key. */
  facts: Record<string, string> = {};
  planned: Partial<PlannedHostView> = {};
  requirements: Partial<HostRequirementsView> = {};
  /** How many more nodes the license allows. */
  room: number = Number.POSITIVE_INFINITY;
  unreachable: string[] = [];
  hasPerl = true;
  /** Answers to the questions `first` and `name`. */
  answers: Record<string, string> = { first: '0', name: '192.0.2.1' };
  path: (from: string, to: string, protocol: string) => ProbeOutcome = () => 'answered';
  /** The addresses that the cluster has probed. */
  probed: Set<string> = new Set();
  connections = 0;
  listeners = 0;

  check(count = 1, options: Partial<CheckOptions> = {}): Promise<HostCheckView[]> {
    return checkHosts({
      targets: Array.from({ length: count }, (_, index) => ({
        name: `h${index + 1}`,
        host: 'unused',
        site: `s${index % 2}`,
      })),
      connect: async (target) => this.#connect(target),
      cluster: {
        requirements: async ({ hosts }) => this.#requirements(hosts),
        probe: async ({ probes }) => ({
          results: probes.map(({ from, to }) => {
            this.probed.add(to);
            const name = `h${Buffer.from(to.split('.').map(Number)).readUInt16BE(2)}`;
            return { tcp: this.path(from, name, 'tcp'), udp: this.path(from, name, 'udp') };
          }),
        }),
      },
      ...options,
    });
  }

  #requirements(hosts: readonly { name: string }[]): HostRequirementsView {
    return {
      clusterId: 'ours',
      now: Date.now(),
      controllers: [['main.test:9898', '192.0.2.1:9898']],
      partners: [
        { name: 'controller', site: null, address: '192.0.2.1:9896', ping: 'AA==' },
        { name: 'node', site: 's0', address: '192.0.2.2:9896', ping: 'AA==' },
      ],
      packages: [
        { format: 'deb', architecture: 'amd64' },
        { format: 'rpm', architecture: 'arm64', missing: { message: 'No such package', hint: 'Add it' } },
      ],
      license: { name: 'the free tier', nodes: 10, sites: 1 },
      hosts: hosts.map(({ name }, index) => ({
        name,
        node: null,
        services: [],
        exceeds: index < this.room ? null : 'nodes',
        ...this.planned,
      })),
      ...this.requirements,
    };
  }

  #connect(target: Target): Remote {
    const { name } = target;
    if (this.unreachable.includes(name)) throw new ShoalError('internal', 'No route');
    this.connections += 1;
    return {
      target,
      run: async (script, options = {}) => {
        if (script.startsWith('perl')) return { code: await this.#listen(options), stdout: '', stderr: '' };
        const lines =
          script === factsScript
            ? this.#report(name)
            : (options.args ?? []).slice(2).map((question) => this.#answer(name, question));
        return { code: 0, stdout: lines.join('\n'), stderr: '' };
      },
      close: async () => {
        this.connections -= 1;
      },
    };
  }

  async #listen({ onLine, input }: RunOptions): Promise<number> {
    if (!this.hasPerl) return 127;
    this.listeners += 1;
    onLine?.('listening', 'stdout');
    await text(input as AsyncIterable<Uint8Array>);
    this.listeners -= 1;
    return 0;
  }

  #report(name: string): string[] {
    const own = this.facts[name]?.split('; ') ?? [];
    const healthy = `time ${Math.floor(Date.now() / 1000)}; os-name Debian; os-id debian; processor amd64; glibc 2.36; systemd yes`;
    const lines = [
      ...healthy.split('; '),
      `machine-id ${name}`,
      `boot ${name}`,
      'address 10.0.0.1',
      'disk /usr/lib/shoal 1 rw 1048576 9000 5000 9 9 /',
      `tcp ${socket('00000000', 22)}`,
    ];
    return [
      ...own,
      ...lines.filter((line) => !own.some((other) => other.split(' ')[0] === line.split(' ')[0])),
    ];
  }

  #answer(name: string, question: string): string {
    const [kind = '', id = ''] = question.split(' ');
    const answer = this.answers[kind] ?? this.path(name, id, kind);
    if (kind !== 'first' || !/^\d/.test(answer)) return `${kind} ${id} ${answer}`;
    const number = Number(name.slice(1));
    const address = Buffer.from([number, number >> 8, 0, 10])
      .toString('hex')
      .toUpperCase();
    return `first ${id} ${answer}\nroute ${id} ${socket(address, 1, '07')}`;
  }
}

/** A line of /proc/net/tcp or udp, with the inode 77. */
export function socket(address: string, port: number, state = '0A'): string {
  return `0: ${address}:${port.toString(16).toUpperCase().padStart(4, '0')} 0:0 ${state} 0:0 0:0 0 0 0 77`;
}

/** `HOST STATUS: TEXT` of each finding that isn't `ok`, or that has this status. */
export function lines(checks: readonly HostCheckView[], only?: HostFinding['status']): string[] {
  return checks.flatMap(({ name, findings }) =>
    findings
      .filter(({ status }) => (only === undefined ? status !== 'ok' : status === only))
      .map(({ status, text }) => `${name} ${status}: ${text}`),
  );
}
