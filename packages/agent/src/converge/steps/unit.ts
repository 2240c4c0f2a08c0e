import { coded } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { changeUnit, showUnit, type UnitState } from '../../supervise/systemctl.js';
import { reloadUnits } from '../../supervise/systemd-supervisor.js';
import { holds, type StepContext, type StepHandler, type UndoContext } from '../context/step-handler.js';
import type { RenderedUnit } from '../model/rendered.js';

export interface UnitUndo {
  readonly unit: string;
  /** State to restore; null: the step doesn't change it. */
  readonly enabled: boolean | null;
  readonly active: boolean | null;
}

/** A systemd unit is enabled or disabled, started or stopped. */
export const unitHandler: StepHandler<RenderedUnit, UnitUndo> = {
  async check(step, context) {
    const state = await showUnit(context.ask, step.unit);
    const changes = changesTo(wantedState(step, context), state);
    if (changes.length === 0) return holds;
    const now = state.found ? `${state.file || 'no unit file'}, ${state.active}` : 'unknown to systemd';
    return { holds: false, difference: `${step.unit} (${now}): ${changes.join(', ')}` };
  },

  async prepareUndo(step, context) {
    const state = await showUnit(context.ask, step.unit);
    return {
      unit: step.unit,
      enabled: step.enabled === undefined ? null : isEnabled(state),
      active: step.state === undefined ? null : isActive(state),
    };
  },

  async apply(step, context) {
    const state = await showUnit(context.ask, step.unit);
    if (state.needsDaemonReload || !state.found) await reloadUnits(context.ask);
    if (state.file === 'masked') throw new StepError(coded('unit-masked', { unit: step.unit }));
    const changes = changesTo(wantedState(step, context), state);
    for (const verb of changes) await changeUnit(context.run, verb, step.unit);
    return `${step.unit}: ${changes.join(', ')}`;
  },

  undo: undoUnit,
};

async function undoUnit(undo: UnitUndo, context: UndoContext): Promise<string> {
  const { unit, enabled, active } = undo;
  const state = await showUnit(context.ask, unit);
  if (!state.found) return `${unit} no longer exists`;
  const wanted = {
    ...(enabled === null ? {} : { enabled }),
    ...(active === null ? {} : { state: active ? ('started' as const) : ('stopped' as const) }),
  };
  const changes = changesTo(wanted, state);
  for (const verb of changes) await changeUnit(context.run, verb, unit);
  return changes.length === 0 ? `${unit} is unchanged` : `${unit}: ${changes.join(', ')}`;
}

/** The step `service` stops a process for an operator, so its own unit must not be started or enabled here. */
function wantedState(step: RenderedUnit, { asked, service }: StepContext): RenderedUnit {
  const { state: _state, enabled: _enabled, ...stateless } = step;
  return asked === 'stop' && step.unit === service.process.unit ? stateless : step;
}

/** The systemctl commands that the unit needs. */
function changesTo(wanted: Pick<RenderedUnit, 'enabled' | 'state'>, state: UnitState): readonly string[] {
  const verbs: string[] = [];
  if (wanted.enabled !== undefined && wanted.enabled !== isEnabled(state)) {
    verbs.push(wanted.enabled ? 'enable' : 'disable');
  }
  if (wanted.state === 'started' && !isActive(state)) verbs.push('start');
  if (wanted.state === 'stopped' && isActive(state)) verbs.push('stop');
  return verbs;
}

/** Static and generated units can't be enabled and don't have to be. */
function isEnabled(state: UnitState): boolean {
  return ['enabled', 'static', 'indirect', 'generated', 'alias', 'transient'].includes(state.file);
}

function isActive(state: UnitState): boolean {
  return ['active', 'reloading', 'activating'].includes(state.active);
}
