import { messageOf } from '@shoal/common';
import { inPlace } from '../drain/guards.js';
import { mainPortOf } from '../model/listening-ports.js';
import type { ServiceInForce } from '../model/state.js';
import type { AttemptContext } from './attempt-context.js';
import { isDisruptive } from './disruptive-steps.js';
import { uninterrupted } from './drain.js';
import { execute } from './execute.js';
import { healthOf } from './gate.js';
import { guardPhases } from './guard-phases.js';
import { planOf } from './plan.js';
import { hasPhase, type Phase } from './triggers.js';

/** Their objection is only a warning in the end, because the version that is undone may be what keeps other nodes down. */
const advisory: readonly Phase[] = ['availability', 'hand-over'];

/** Runs the guards before a service returns to its old version. No failure stops that: `failed` receives each. */
export async function guardRollback(
  old: ServiceInForce,
  attempt: AttemptContext,
  failed: (step: string, thrown: unknown) => void,
): Promise<void> {
  const { journal, host, progress, trigger } = attempt;
  const { name } = old;
  const running = attempt.rendering.current?.services.find((one) => one.name === name) ?? old;
  const { handOver: _, ...drain } = old.drain ?? inPlace;
  const handOver = running.drain?.handOver;
  const target = { ...old, drain: { ...drain, ...(handOver && { handOver }) }, undone: running };
  const run = guardPhases(
    { ...target, port: mainPortOf(host.state.current.manifest, name), change: 'restart' },
    attempt,
  );
  const restarts = await isDisruptive({ ...old, drain: undefined }, undefined, host);
  const isExempt = !restarts || !(await healthOf(running, host)).healthy;
  const done: Phase[] = [];
  if (!old.drain || journal.draining().includes(name) || !hasPhase(trigger, 'release')) done.push('drain');
  if (!journal.hasBegunProcess(name) || !hasPhase(trigger, 'hold')) done.push('hold');
  await execute(planOf('rollback', [undefined]), { affects: true, isExempt, done }, (planned, ...rest) =>
    uninterrupted(async () => run(planned, ...rest)).catch((thrown: unknown) => {
      const { phase } = planned;
      if (!advisory.includes(phase))
        return failed(phase === 'hand-over-guards' ? 'hand-over' : phase, thrown);
      progress.event(name, phase, 'warning', `rolling back although ${messageOf(thrown)}`);
    }),
  );
}
