import type { Drift, DriftPolicy, Logger } from '@shoal/common';
import type { AgentStop } from '../context/agent-stop.js';
import type { HostAccess } from '../context/host-access.js';
import type { ConvergeListener } from '../context/listener.js';
import type { Encryption } from '../model/encryption.js';
import type { Outcome, Purpose } from '../model/outcome.js';
import type { RenderedService } from '../model/rendered.js';
import { checkContext } from '../steps/check-context.js';
import { DriftFinder, type FoundDrift, keyOf } from './drift-finder.js';
import { DriftLedger, type TrackedDrift } from './drift-ledger.js';
import { DriftMemory } from './drift-memory.js';

export interface DriftRecordOptions {
  readonly host: HostAccess;
  readonly secrets: Encryption;
  readonly listener: ConvergeListener;
  readonly stop: AgentStop;
  readonly logger: Logger;
  /** Time between two checks, in milliseconds. */
  readonly intervalMs: number;
}

/** Drift is confirmed after this time, in milliseconds: editors and package managers need a moment. */
const longestConfirmMs = 2000;

/** Finds drift with the steps' own checks, and remembers it for the report, for repairs and on disk. */
export class DriftRecord {
  /** Receives the outcomes of repairs; `publish` reports them. */
  readonly ledger: DriftLedger;
  readonly #options: DriftRecordOptions;
  readonly #memory: DriftMemory;
  readonly #finder = new DriftFinder();
  readonly #confirmMs: number;
  #reported = '[]';
  #saving: Promise<void> = Promise.resolve();

  constructor(options: DriftRecordOptions) {
    this.#options = options;
    this.#memory = new DriftMemory(options.host.paths.drift, options.host.state, options.logger);
    this.#confirmMs = Math.min(longestConfirmMs, options.intervalMs);
    this.ledger = new DriftLedger(this.#confirmMs);
  }

  /** Restores the drift that an earlier agent found. */
  async open(): Promise<void> {
    this.ledger.restore(await this.#memory.load());
    this.#reported = JSON.stringify(this.report());
  }

  /** Resolves when everything is saved. */
  async close(): Promise<void> {
    await this.#saving;
  }

  report(): Drift[] {
    return this.ledger.report((service) => this.#policyOf(service));
  }

  /** Drift to repair now according to the services' policies. */
  due(): readonly TrackedDrift[] {
    return this.ledger.due((service) => this.#policyOf(service), this.#options.host.clock.now());
  }

  /** After an attempt, earlier results may be outdated. */
  attemptEnded(purpose: Purpose, outcome: Outcome, isApplied: (service: string) => boolean): void {
    this.#finder.reset();
    if (purpose === 'manifest' && outcome.kind === 'done') this.ledger.clear(isApplied);
  }

  /**
   * Checks the services. Steps that aren't in `forced` are skipped if nothing seems to have changed. Doesn't
   * remember the result.
   */
  async find(
    services: readonly RenderedService[],
    forced: ReadonlySet<string> | 'all',
  ): Promise<readonly FoundDrift[]> {
    const { host, stop, secrets } = this.#options;
    const found = await this.#finder.look(services, {
      contextOf: (service) => checkContext(service, host, stop.stopping),
      forced,
      now: () => host.clock.now(),
    });
    // Secrets are removed before texts are cut: a cut secret wouldn't be recognized.
    return found.map((drift) => ({ ...drift, difference: secrets.redactor.text(drift.difference) }));
  }

  /** Remembers what was found in these services. */
  remember(found: readonly FoundDrift[], services: readonly RenderedService[]): void {
    const names = new Set(services.map(({ name }) => name));
    this.ledger.saw(found, this.#options.host.clock.now(), names);
  }

  /** Drift that was seen once and has to be confirmed, by the keys of the steps. */
  get suspected(): ReadonlySet<string> {
    return new Set(this.ledger.suspected.map(keyOf));
  }

  /** Milliseconds until the next check. */
  get nextInMs(): number {
    return this.ledger.suspected.length > 0 ? this.#confirmMs : this.#options.intervalMs;
  }

  /** Saves what is known, and reports it if it has changed. */
  publish(): void {
    const { listener, stop } = this.#options;
    this.#saving = this.#memory.save(this.ledger.known);
    const report = JSON.stringify(this.report());
    if (report === this.#reported || stop.stopping.aborted) return;
    this.#reported = report;
    listener.reportChanged();
  }

  #policyOf(service: string): DriftPolicy {
    const { manifest } = this.#options.host.state.current;
    return manifest?.services.find(({ name }) => name === service)?.drift ?? 'report';
  }
}
