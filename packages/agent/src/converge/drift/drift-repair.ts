import { type Logger, ShoalError } from '@shoal/common';
import type { Attempts } from '../attempt/attempts.js';
import type { AttemptBegin } from '../attempt/journal.js';
import type { HostAccess } from '../context/host-access.js';
import type { Outcome, RepairOutcome } from '../model/outcome.js';
import type { ConvergeState } from '../model/state.js';
import type { RenderedInForce } from '../render/rendered-in-force.js';
import type { Job } from '../workers/service-worker.js';
import type { Workers } from '../workers/workers.js';
import { type FoundDrift, keyOf, type StepName } from './drift-finder.js';
import type { DriftRecord } from './drift-record.js';

export interface DriftRepairOptions {
  readonly host: HostAccess;
  readonly drift: DriftRecord;
  readonly inForce: RenderedInForce;
  readonly workers: Workers;
  readonly attempts: Attempts;
  readonly logger: Logger;
}

/** Repairs drifted steps with attempts, each after its service's earlier changes. */
export class DriftRepair {
  readonly #options: DriftRepairOptions;

  constructor(options: DriftRepairOptions) {
    this.#options = options;
  }

  /** Repairs the drifted steps of a service (empty: of all) once, for an operator. */
  async forOperator(service: string): Promise<RepairOutcome> {
    const { host, workers } = this.#options;
    const names = host.state.current.services
      .map(({ name }) => name)
      .filter((name) => [name, ''].includes(service));
    if (service !== '' && names.length === 0)
      throw new ShoalError('drift-service-unknown', `this node has no service "${service}"`);
    const repaired: StepName[] = [];
    let failure: RepairOutcome['failure'] = null;
    for (const name of names) {
      let steps: readonly StepName[] = [];
      const outcome = await workers.of(name).run(async (superseded) => {
        steps = await this.#find(name, 'all');
        return this.#repair(name, steps, 'operator', superseded);
      });
      if (outcome?.kind === 'interrupted') throw new ShoalError('agent-stopping', 'the agent is stopping');
      if (outcome?.kind === 'superseded') {
        throw new ShoalError(
          'repair-superseded',
          'the repair was stopped because another revision was requested',
        );
      }
      if (outcome?.kind === 'failed') failure ??= outcome.failure;
      else repaired.push(...steps.map(({ service, step }) => ({ service, step })));
    }
    return { repaired, failure };
  }

  /** Repairs these steps according to their service's policy. */
  byPolicy(service: string, due: readonly StepName[]): void {
    const { workers, logger } = this.#options;
    const wanted = new Set(due.map(keyOf));
    const repair: Job = async (superseded) => {
      // Somebody or another attempt may have fixed it meanwhile.
      const steps = (await this.#find(service, wanted)).filter((step) => wanted.has(keyOf(step)));
      return this.#repair(service, steps, 'policy', superseded);
    };
    void workers
      .of(service)
      .run(repair)
      .catch((err: unknown) => logger.error({ err, service }, 'the repair failed unexpectedly'));
  }

  async #find(service: string, forced: ReadonlySet<string> | 'all'): Promise<readonly FoundDrift[]> {
    const { drift, inForce } = this.#options;
    const services = (await inForce.services()).filter(({ name }) => name === service);
    const found = await drift.find(services, forced);
    drift.remember(found, services);
    return found;
  }

  async #repair(
    name: string,
    steps: readonly StepName[],
    by: 'policy' | 'operator',
    superseded: AbortSignal,
  ): Promise<Outcome | undefined> {
    const { host, drift, attempts, logger } = this.#options;
    drift.ledger.repairing(steps, true);
    drift.publish();
    if (steps.length === 0) return undefined;
    const names = steps.map(keyOf);
    logger.info({ steps: names, by }, 'repairing drift');
    const outcome = await attempts.begin(repairOf(name, steps, host.state.current), superseded);
    drift.ledger.repairing(steps, false);
    if (outcome.kind === 'done') drift.ledger.repaired(steps, by, host.clock.now());
    if (outcome.kind === 'failed') {
      logger.warn({ steps: names }, 'the drift could not be repaired');
      const { service, step, message } = outcome.failure;
      drift.ledger.failed(steps, `${service}/${step}: ${message}`, host.clock.now());
    }
    drift.publish();
    return outcome;
  }
}

function repairOf(
  service: string,
  steps: readonly StepName[],
  { manifest, running }: ConvergeState,
): Omit<AttemptBegin, 'id'> {
  if (manifest === null || running === null) throw new ShoalError('internal', 'nothing is in force');
  const drifted = { [service]: steps.map(({ step }) => step) };
  return { purpose: 'repair', service, ...running, manifest, drifted };
}
