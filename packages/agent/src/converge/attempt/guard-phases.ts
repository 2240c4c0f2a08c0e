import { guardsOf } from '../drain/guards.js';
import { listeningPort } from '../model/listening-ports.js';
import type { AttemptContext } from './attempt-context.js';
import { awaitDisruption } from './await-disruption.js';
import { type FutureService, predict } from './disruptive-steps.js';
import { drainService } from './drain.js';
import type { GatedService } from './gate.js';
import { handOver, handOverGuards } from './hand-over.js';
import { holdRequests } from './hold.js';
import type { RunPhase } from './plan.js';

/** What a change, a rollback or a removal leads to. */
export interface Target extends FutureService {
  readonly change: 'restart' | 'removal';
  /** For a rollback: the version that runs now. */
  readonly undone?: Pick<GatedService, 'health'>;
}

/** The phases that protect a service's clients before it is interrupted. They are the same for every trigger. */
export function guardPhases(target: Target, attempt: AttemptContext): RunPhase {
  const { name, drain, change, undone, port } = target;
  const { host } = attempt;
  return async ({ phase, step }, found) => {
    switch (phase) {
      case 'predict': {
        const { services } = host.state.current;
        const isInForce = services.some((one) => one.name === name && one.supervised);
        return found({
          ...(isInForce && (await predict(target, step, host))),
          changesPort: isInForce && port !== undefined && port !== listeningPort(host.state.current, name),
          hasGuards: guardsOf(name, services).length > 0,
          isGuard: drain?.guards !== undefined,
        });
      }
      case 'availability':
        return awaitDisruption(name, attempt, undone);
      case 'hand-over-guards':
        return handOverGuards(name, change, attempt);
      case 'hand-over':
      case 'hand-over-again':
        return handOver(name, drain ?? {}, change, attempt);
      case 'drain':
        return drain && drainService(name, drain, attempt, undone !== undefined);
      case 'hold':
        return holdRequests(name, attempt);
      default:
        throw new Error(`${phase} is no phase of a guard`);
    }
  };
}
