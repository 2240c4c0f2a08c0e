import type { Logger } from '@shoal/common';
import type { AgentStop } from '../context/agent-stop.js';
import type { HostAccess } from '../context/host-access.js';
import { disruptionOf } from '../drain/instances.js';
import type { TemplateFacts } from '../model/facts.js';
import type { RenderedService } from '../model/rendered.js';
import type { RenderedInForce } from '../render/rendered-in-force.js';
import { backfillHostsLines } from '../steps/hosts-lines.js';
import type { Workers } from '../workers/workers.js';
import type { TrackedDrift } from './drift-ledger.js';
import type { DriftRecord } from './drift-record.js';
import type { DriftRepair } from './drift-repair.js';
import { mayRepairNow } from './repair-turn.js';

export interface DriftWatchOptions {
  readonly host: HostAccess;
  readonly drift: DriftRecord;
  readonly repair: DriftRepair;
  readonly inForce: RenderedInForce;
  readonly workers: Workers;
  readonly facts: () => TemplateFacts;
  readonly stop: AgentStop;
  readonly logger: Logger;
}

/**
 * How often every step is checked, in milliseconds, even if nothing seems to have changed: user names, for
 * example, may come from a directory service.
 */
const thoroughMs = 300_000;

/**
 * Checks regularly whether the services in force have drifted, and has them repaired if their policy says so.
 */
export class DriftWatch {
  readonly #options: DriftWatchOptions;
  /** By service with the policy `repair`: its other nodes, including those that were lost since the agent started. */
  readonly #expected = new Map<string, readonly string[]>();
  #thoroughAt = 0;
  #looking: Promise<void> = Promise.resolve();

  constructor(options: DriftWatchOptions) {
    this.#options = options;
  }

  /** Checks immediately, and then regularly until the agent stops. */
  start(): void {
    this.#looking = this.#run();
  }

  /** Resolves when the last check has ended. Call this when the agent is stopping. */
  async ended(): Promise<void> {
    await this.#looking;
  }

  async #run(): Promise<void> {
    const { host, drift, stop, logger } = this.#options;
    while (!stop.stopping.aborted) {
      try {
        await this.#look();
      } catch (thrown) {
        logger.warn({ err: thrown }, 'checking for drift failed');
      }
      await host.clock.sleep(drift.nextInMs, stop.stopping);
    }
  }

  async #look(): Promise<void> {
    const { host, drift, repair, inForce, workers, stop } = this.#options;
    const before = new Map(host.state.current.services.map(({ name }) => [name, workers.of(name).quiet]));
    // An attempt may cause differences.
    const isQuiet = (name: string): boolean =>
      before.get(name) !== undefined && before.get(name) === workers.of(name).quiet;
    const now = host.clock.now();
    const thorough = now - this.#thoroughAt >= thoroughMs;
    if (thorough) this.#thoroughAt = now;
    const { suspected } = drift;
    const checked = (await inForce.services()).filter(({ name }) => isQuiet(name));
    await backfillHostsLines(host.state, checked);
    const found = await drift.find(checked, thorough ? 'all' : suspected);
    // The agent cuts off checks while it stops.
    if (stop.stopping.aborted) return;
    const services = checked.filter(({ name }) => isQuiet(name));
    drift.remember(
      found.filter(({ service }) => isQuiet(service)),
      services,
    );
    this.#noteNodes();
    const due = drift.due();
    for (const service of services) {
      const steps = due.filter((step) => step.service === service.name);
      if (steps.length > 0 && this.#mayRepair(service, steps)) repair.byPolicy(service.name, steps);
    }
    drift.publish();
  }

  #noteNodes(): void {
    const { host, facts } = this.#options;
    for (const { name: service, drift } of host.state.current.manifest?.services ?? []) {
      if (drift !== 'repair') continue;
      const { node, members, enrolled } = facts();
      const expected = this.#expected.get(service)?.filter((name) => enrolled?.has(name) ?? true);
      const { others } = disruptionOf({ service, node: node.name, members, expected }, 'drained');
      this.#expected.set(
        service,
        others.map((other) => other.node),
      );
    }
  }

  /** If not, the next check asks again. */
  #mayRepair(service: RenderedService, drifts: readonly TrackedDrift[]): boolean {
    const { host, facts } = this.#options;
    const { node, members } = facts();
    const since = Math.min(...drifts.map((drift) => drift.since));
    const steps = drifts.map(({ step }) => step);
    const definition = host.state.current.manifest?.services.find(({ name }) => name === service.name);
    const view = { node: node.name, members, definition, expected: this.#expected.get(service.name) };
    return mayRepairNow({ ...view, service, steps, since, now: host.clock.now() });
  }
}
