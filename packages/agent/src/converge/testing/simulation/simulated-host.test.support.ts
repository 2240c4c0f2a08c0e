import {
  createLogger,
  type GatePolicy,
  type Manifest,
  type ManifestService,
  type MemberView,
  manifestHash,
  type OfferPart,
  surgeTag,
  taskVerdict,
} from '@shoal/common';
import { systemClock } from '../../../host/clock.js';
import type { CommandOptions, CommandResult } from '../../../host/command.js';
import type { KeyPair } from '../../../trust/certificates/supply.js';
import { testPair } from '../../certificates/test-supply.test.support.js';
import type { ConvergeListener } from '../../context/listener.js';
import type { TaskController } from '../../context/task-controller.js';
import type { Converger } from '../../converger.js';
import { createConverger } from '../../create-converger.js';
import { manifestOf, member } from '../harness.test.support.js';
import { dataDir, Machine } from './machine.test.support.js';
import { never, VirtualProcess } from './virtual-process.test.support.js';

/** Something that an agent is about to do. */
export interface Action {
  /** Such as `restart db`. */
  readonly name: string;
  /** `result`: a command has had its effect. `record`: a write to the agent's own files. */
  readonly kind: 'command' | 'result' | 'file' | 'health' | 'announcement' | 'record';
}

const [issued, renewed] = [
  await testPair('site', ['site.example']),
  await testPair('site', ['site.example']),
];
const commandMs = 200;
const silent = createLogger({ name: 'test', level: 'silent' });

/** A real converger on a simulated machine, with a controller and two other members, in virtual time. */
export class SimulatedHost {
  readonly machine: Machine;
  readonly process: VirtualProcess;
  converger!: Converger;
  /** The tag `svc` of the other members. */
  peers: Record<string, string> = { two: 'db:h,app:h', three: 'db:h,app:h' };
  certificate: KeyPair = issued;
  /** All that were offered. */
  readonly manifests: Manifest[] = [];
  /** Of the last offer. */
  parts: readonly OfferPart[] = [];
  #gate: GatePolicy = {};
  readonly actions: Action[] = [];
  /** Actions and events with their times, for people. */
  readonly trace: string[] = [];
  /** What the agent has logged as errors. */
  readonly errors: string[] = [];
  /** Commands that have begun and not ended. */
  readonly running: Set<string> = new Set();
  /** Commands, `health SERVICE` and `drain SERVICE` don't end while they are in here. */
  readonly hanging: Set<string> = new Set();
  /** Returns whether the action fails. */
  onAction: (action: Action) => boolean = () => false;
  lastActionAt = 0;
  /** What the agent checks on nodes whose agent is offline. */
  checked: Parameters<ConvergeListener['backendPorts']> = [{}];
  /** What the controller knows of migrations, by the run's id. */
  readonly #runs = new Map<string, { version: string; result?: string }>();
  #announced: readonly string[] = [];
  #tags: Record<string, string> = {};

  /** `from`: begins with a copy of that host. */
  constructor(from?: SimulatedHost) {
    this.machine = from?.machine.copy() ?? new Machine();
    this.process = new VirtualProcess(this.machine.disk, from?.process.now ?? 1000, (call, path) => {
      const isOwn = path.startsWith(dataDir) || path.includes('/.');
      return this.#act(isOwn ? 'record' : 'file', `${call} ${path}`);
    });
    if (from === undefined) return;
    this.peers = { ...from.peers };
    this.manifests = [...from.manifests];
    this.parts = from.parts;
    this.#runs = structuredClone(from.#runs);
  }

  /** Starts an agent, and runs `script` in virtual time. Call it once. */
  play<T>(script: () => Promise<T>): Promise<T> {
    return this.process.during(async () => {
      this.#startAgent();
      await this.pass(1500);
      return script();
    });
  }

  /** Lets time pass until the condition holds. False: it didn't within `ms`. A killed agent is started again. */
  async until(condition: () => boolean, ms = 300_000): Promise<boolean> {
    for (const end = this.process.now + ms; this.process.now < end;) {
      await this.process.advance();
      this.machine.endTasks();
      if (this.process.isKilled) {
        this.process.respawn();
        this.#startAgent();
        // It takes requests only once it has started.
        await this.process.advance();
      } else if (condition()) return true;
    }
    return false;
  }

  async pass(ms: number): Promise<void> {
    setTimeout(() => {}, ms);
    await this.until(() => false, ms);
  }

  kill(): void {
    this.note('KILLED');
    this.process.isKilled = true;
  }

  /** Offers the next revision. */
  revise(...services: ManifestService[]): void {
    this.offer(manifestOf(this.manifests.length + 1, ...services));
  }

  /** Offers a service as a part of its own, beside the parts of the last offer. */
  release(service: ManifestService, more: Pick<OfferPart, 'revision' | 'gate'> = {}): void {
    const { services = [], revision = 0 } = this.manifests.at(-1) ?? {};
    const attempt = this.manifests.length + 1;
    const rest: OfferPart = { revision, attempt: attempt - 1, gate: { observeMs: 500 } };
    const others = (this.parts.length > 0 ? this.parts : [rest]).filter(
      (one) => !one.services?.includes(service.name),
    );
    const gate = { observeMs: 500, ...more.gate };
    const parts = [...others, { services: [service.name], revision: attempt, attempt, ...more, gate }];
    const entries = new Map([...services, service].map((one) => [one.name, one]));
    this.offer(manifestOf(Math.max(...parts.map((one) => Number(one.revision))), ...entries.values()), parts);
  }

  offer(manifest: Manifest, parts: readonly OfferPart[] = [], gate: GatePolicy = {}): void {
    this.parts = parts;
    this.#gate = gate;
    this.note(`OFFERED revision ${manifest.revision}`);
    this.manifests.push(manifest);
    this.#sendManifest();
  }

  renewCertificate(): void {
    this.note('RENEWED');
    this.certificate = renewed;
    this.#sendCertificate();
  }

  changePeers(peers: Record<string, string>): void {
    this.note(`PEERS ${JSON.stringify(peers)}`);
    Object.assign(this.peers, peers);
    this.converger.factsChanged();
  }

  get members(): MemberView[] {
    const others = Object.entries(this.peers).map(([name, svc], index) => ({
      ...member(name, `192.0.2.${index + 2}`),
      tags: { svc },
    }));
    return [{ ...member('one', '192.0.2.1'), tags: this.#tags }, ...others];
  }

  note(text: string): void {
    if (!this.process.isKilled) this.trace.push(`${(this.process.now / 1000).toFixed(1)} ${text}`);
  }

  #startAgent(): void {
    this.running.clear();
    this.lastActionAt = this.process.now;
    const node = { name: 'one', site: 'here', address: '192.0.2.1' };
    const error = ({ err }: { err?: Error }, text: string) =>
      this.errors.push(`${text}: ${err?.stack ?? err}`);
    this.converger = createConverger({
      dataDir,
      supervisor: 'systemd',
      facts: () => ({ node, facts: {}, members: this.members, lease: { tier: 'enterprise', limits: {} } }),
      logger: Object.assign(Object.create(silent), { error }),
      run: (words, options) => this.#run(words, options),
      probe: async ({ url }) => ({ healthy: this.#isHealthy(new URL(url)), detail: '' }),
      tasks: this.#tasks(),
      checkDrain: async ({ service }) => ({
        pending: this.hanging.has(`drain ${service}`) ? ['a load balancer still uses it'] : [],
        ...{ notVerified: [], silent: [], confirmed: false, balancers: [], ports: [], readTimeoutMs: 0 },
      }),
      listener: {
        reportChanged: () => this.#gossip(),
        stepEvent: ({ service, step, kind, text = '' }) => {
          if (kind !== 'unchanged') this.note(`  ${service} ${step} ${kind}: ${text.split('\n')[0]}`);
        },
        observedChanged: () => {},
        backendPorts: (...given) => {
          this.checked = given;
        },
        processOutput: () => {},
      },
    });
    const connect = (): void => {
      this.#sendCertificate();
      this.#sendManifest();
    };
    void this.converger.start().then(() => setTimeout(connect, 300));
  }

  #sendCertificate(): void {
    this.converger.supply({ pairs: [this.certificate], orders: [], ca: '', challenges: undefined });
  }

  #sendManifest(): void {
    const manifest = this.manifests.at(-1);
    const options = {
      attempt: this.manifests.length,
      gate: { observeMs: 500, ...this.#gate },
      parts: this.parts,
    };
    if (manifest) this.converger.offer(manifest, manifestHash(manifest), options);
  }

  #tasks(): TaskController {
    return {
      claim: async ({ id, version }) => {
        if (this.process.isKilled) return never();
        const has = (result: string) =>
          [...this.#runs.values()].some((run) => run.version === version && run.result === result);
        const verdict = has('succeeded') ? 'done' : 'run';
        if (verdict === 'run') this.#runs.set(id, { version });
        return taskVerdict(verdict);
      },
      report: async ({ id, result }) =>
        this.process.isKilled ? never() : Object.assign(this.#runs.get(id) ?? {}, { result }),
    };
  }

  #gossip(): void {
    if (this.process.isKilled) return;
    const { converger } = this;
    const [draining, surges, before] = [converger.draining(), converger.surges(), this.#announced];
    const now = [
      ...draining.map((name) => `drain ${name}`),
      ...[...surges.keys()].map((name) => `surge ${name}`),
    ];
    this.#announced = now;
    for (const name of now) if (!before.includes(name)) this.#act('announcement', name);
    for (const name of before) if (!now.includes(name)) this.#act('announcement', `end-${name}`);
    const svc = converger.inForce().services.map(({ name }) => `${name}:h`);
    const tags = { svc: svc.join(), drain: draining.join(), ...surgeTag(surges) };
    if (JSON.stringify(tags) === JSON.stringify(this.#tags)) return;
    this.#tags = tags;
    setTimeout(() => converger.factsChanged());
  }

  #act(kind: Action['kind'], name: string): boolean {
    if (this.process.isKilled) return false;
    if (kind !== 'record') this.lastActionAt = this.process.now;
    if (kind !== 'record' && kind !== 'result') this.note(name);
    this.actions.push({ kind, name });
    return this.onAction({ kind, name });
  }

  async #run(words: readonly string[], { onLine }: CommandOptions): Promise<CommandResult> {
    const ended = { signal: null, missing: false, timedOut: false, lines: [] };
    const command = this.machine.interpret(words);
    if ('code' in command) {
      for (const line of command.lines ?? []) onLine?.(line);
      return { ...ended, ...command };
    }
    const { action, apply, fail } = command;
    const fails = this.#act('command', action);
    if (this.process.isKilled) return never();
    this.running.add(action);
    while (this.hanging.has(action)) await systemClock.sleep(1000);
    (fails ? fail : apply)?.();
    await systemClock.sleep(commandMs);
    this.running.delete(action);
    this.#act('result', `end of ${action}`);
    // A task starts even if it will fail.
    return { ...ended, code: fails && action !== 'migrate app' ? 1 : 0 };
  }

  #isHealthy({ hostname, port }: URL): boolean {
    const name = port === '' ? hostname : `${hostname}-copy`;
    const unit = this.machine.units.get(name);
    if (unit?.state !== 'active') return false;
    unit.isHealthy ??= !this.#act('health', `health ${name}`) && unit.version !== 'bad';
    return unit.isHealthy && !this.hanging.has(`health ${name}`);
  }
}
