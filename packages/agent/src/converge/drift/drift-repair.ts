import { type Logger, ShoalError } from '@shoal/common';
import type { Attempts } from '../attempt/attempts.js';
import type { AttemptBegin } from '../attempt/journal.js';
import type { HostAccess } from '../context/host-access.js';
import type { ConvergeLoop } from '../loop/converge-loop.js';
import type { Outcome, RepairOutcome } from '../model/outcome.js';
import type { RenderedService } from '../model/rendered.js';
import type { ConvergeState } from '../model/state.js';
import type { RenderedInForce } from '../render/rendered-in-force.js';
import { type FoundDrift, keyOf, type StepName } from './drift-finder.js';
import type { DriftRecord } from './drift-record.js';

export interface DriftRepairOptions {
  readonly host: HostAccess;
  readonly drift: DriftRecord;
  readonly inForce: RenderedInForce;
  readonly loop: ConvergeLoop;
  readonly attempts: Attempts;
  readonly logger: Logger;
}

/** Repairs drifted steps with attempts, after everything that is already waiting. */
export class DriftRepair {
  readonly #options: DriftRepairOptions;

  constructor(options: DriftRepairOptions) {
    this.#options = options;
  }

  /** Repairs the drifted steps of a service (empty: of all) once, for an operator. */
  async forOperator(service: string): Promise<RepairOutcome> {
    const { inForce } = this.#options;
    let drifted: readonly FoundDrift[] = [];
    await this.#options.loop.runJob(async () => {
      const services = await inForce.services();
      if (service !== '' && !services.some(({ name }) => name === service)) {
        throw new ShoalError('drift-service-unknown', `this node has no service "${service}"`);
      }
      const found = await this.#find(services, 'all');
      drifted = found.filter((step) => service === '' || step.service === service);
      return undefined;
    });
    const repaired: StepName[] = [];
    let failure: RepairOutcome['failure'] = null;
    for (const steps of byService(drifted)) {
      const outcome = await this.#options.loop.runJob((superseded) =>
        this.#repair(steps, 'operator', superseded),
      );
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
  byPolicy(due: readonly StepName[]): void {
    this.#options.loop.enqueue(async (superseded) => {
      const wanted = new Set(due.map(keyOf));
      // Somebody or another attempt may have fixed it meanwhile.
      const found = await this.#find(await this.#options.inForce.services(), wanted);
      const steps = found.filter((step) => wanted.has(keyOf(step)));
      return this.#repair(steps, 'policy', superseded);
    });
  }

  async #find(
    services: readonly RenderedService[],
    forced: ReadonlySet<string> | 'all',
  ): Promise<readonly FoundDrift[]> {
    const { drift } = this.#options;
    const found = await drift.find(services, forced);
    drift.remember(found, services);
    return found;
  }

  async #repair(
    steps: readonly StepName[],
    by: 'policy' | 'operator',
    superseded: AbortSignal,
  ): Promise<Outcome | undefined> {
    const { host, drift, attempts, logger } = this.#options;
    drift.ledger.repairing(steps);
    drift.publish();
    if (steps.length === 0) return undefined;
    const names = steps.map(keyOf);
    logger.info({ steps: names, by }, 'repairing drift');
    const outcome = await attempts.begin(repairOf(steps, host.state.current), superseded);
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
  steps: readonly StepName[],
  { manifest, running }: ConvergeState,
): Omit<AttemptBegin, 'id'> {
  if (manifest === null || running === null) throw new ShoalError('internal', 'nothing is in force');
  const drifted: Record<string, string[]> = {};
  for (const { service, step } of steps) drifted[service] = [...(drifted[service] ?? []), step];
  return { purpose: 'repair', ...running, manifest, drifted };
}

/** Services are repaired separately, so that a failure affects only one. */
export function byService<S extends StepName>(steps: readonly S[]): readonly (readonly S[])[] {
  const services = [...new Set(steps.map(({ service }) => service))];
  return services.map((name) => steps.filter(({ service }) => service === name));
}
