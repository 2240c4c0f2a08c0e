import { changeUnit, showUnit } from '../../supervise/systemctl.js';
import { Interrupted, Superseded, throwIfStopped } from '../context/signals.js';
import { type ServiceInForce, setApplied } from '../model/state.js';
import { StepFailed } from '../model/step-failed.js';
import { keepEditsOfRemoved } from '../written/edits.js';
import type { AttemptContext } from './attempt-context.js';
import { guardPhases } from './guard-phases.js';
import { execute, planStep } from './plan.js';
import { type StepDeps, undoContext } from './step-context.js';
import { removal } from './triggers.js';

/** Name of a removal in events and failures. */
const step = 'remove';

/**
 * Removes a service that is no longer in the manifest or now uses another unit: stops its process, and stops
 * and disables the units that it enabled. Files and packages stay, because others may use them and operators
 * may need them; those with secrets are deleted after the attempt. An adopted process keeps running.
 * `isReplaced`: the service stays, with another unit.
 */
export async function removeService(
  service: ServiceInForce,
  attempt: AttemptContext,
  isReplaced: boolean,
): Promise<void> {
  const { signals, progress, workers } = attempt;
  const { name, process, drain } = service;
  throwIfStopped(signals);
  try {
    // An update could make a service that hands over join its peers again. Any other follows the members meanwhile.
    const locked = drain?.handOver === undefined ? [] : [name];
    if (!process.adopted) await workers.withFiles(locked, 'change', () => drainFor(service, attempt));
    await workers.withFiles([name], 'change', () => stop(service, attempt, isReplaced));
  } catch (thrown) {
    if (thrown instanceof Interrupted || thrown instanceof Superseded) throw thrown;
    const error = StepFailed.of(name, step, thrown);
    progress.event(name, step, 'failed', error.message);
    throw error;
  }
}

async function stop(service: ServiceInForce, attempt: AttemptContext, isReplaced: boolean): Promise<void> {
  const { journal, host, progress, watcher } = attempt;
  const { name, process, supervised, units } = service;
  const text = process.adopted
    ? `releasing ${process.unit}`
    : `stopping ${process.unit ?? name}, which this node no longer needs`;
  progress.event(name, step, 'started', text);
  if (!journal.removing().some((removed) => removed.name === name)) {
    await journal.append({ kind: 'removing', service });
  }
  watcher.changing(name);
  if (supervised && !process.adopted) await host.supervisor.stop(process);
  for (const unit of units) await disableUnit(name, unit, attempt);
  for (const warning of isReplaced ? [] : await keepEditsOfRemoved(name, host, attempt.redactor()))
    progress.event(name, step, 'warning', warning);
  await host.state.update(setApplied(name, undefined));
  const result = process.adopted
    ? 'it keeps running; files and packages are kept'
    : 'stopped; data, packages and files without secrets are kept';
  progress.event(name, step, 'done', result);
}

/** Drains the service first if other nodes serve it, so that no requests are lost. */
async function drainFor(service: ServiceInForce, attempt: AttemptContext): Promise<void> {
  const target = { ...service, asked: 'stop', change: 'removal' } as const;
  await execute(planStep(removal), { affects: true }, guardPhases(target, attempt));
}

/** Journaled like a unit step, so that a rollback restores it. */
export async function disableUnit(service: string, unit: string, attempt: StepDeps): Promise<void> {
  const { ask, run } = undoContext(service, step, attempt);
  const state = await showUnit(ask, unit);
  if (!state.found) return;
  const name = `${step} ${unit}`;
  if (!attempt.journal.hasBegun(service, name)) {
    const undo = { unit, enabled: state.file === 'enabled', active: state.active === 'active' };
    await attempt.journal.append({ kind: 'begin', service, step: name, type: 'unit', undo });
  }
  if (state.active !== 'inactive') await changeUnit(run, 'stop', unit);
  if (state.file === 'enabled') await changeUnit(run, 'disable', unit);
}
