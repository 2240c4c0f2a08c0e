import { formatDuration, usualStopMs } from '@shoal/common';
import type { ProcessSpec } from '../../supervise/supervisor.js';
import { expectNewWorkers } from '../adopt/workers.js';
import { Interrupted, Superseded } from '../context/signals.js';
import { aborted, holds, mustRun, type StepContext, type StepHandler } from '../context/step-handler.js';
import type { RenderedServiceStep } from '../model/rendered.js';
import type { Applied } from '../model/state.js';
import { decideAction, notifyingFiles, type ServiceAction, wantedOf } from './service-action.js';

/** Process of the step. The attempt restores it after all other steps are undone. */
export interface ServiceUndo {
  readonly process: ProcessSpec;
  /** See `RenderedDrain`. It runs if the rollback removes the service. */
  readonly handOver?: readonly string[];
}

const validateTimeoutMs = 60_000;

/** The service's process runs with the files on disk. */
export const serviceHandler: StepHandler<RenderedServiceStep, ServiceUndo> = {
  async check(_step, context) {
    if (isTakeover(context)) {
      return {
        holds: false,
        difference: `take over ${context.service.process.unit} as it runs: no file changes, no reload, no restart`,
      };
    }
    const { action, reason } = await actionOf(context);
    if (action === 'none') return holds;
    return { holds: false, difference: `${action} ${context.service.name}: ${reason}`, action };
  },

  async prepareUndo(_step, context) {
    const { process, drain } = context.service;
    return { process, ...(drain?.handOver === undefined ? {} : { handOver: drain.handOver }) };
  },

  async apply(step, context) {
    if (step.validate !== undefined && context.asked !== 'stop') {
      await mustRun(context.run, step.validate, { timeoutMs: validateTimeoutMs });
    }
    if (isTakeover(context)) {
      await context.saveApplied(wanted(context));
      return 'adopted';
    }
    const { action } = await actionOf(context);
    const confirm =
      action === 'reload' && context.service.process.adopted ? await expectNewWorkers(context) : undefined;
    // A container has the new files even if its check refuses them, so a rollback must reload it again.
    if (action === 'reload' && context.service.process.container !== undefined)
      await context.saveApplied(whileReloading(wanted(context)));
    const { stopTimeoutMs } = context.service.process;
    if ((action === 'restart' || action === 'stop') && stopTimeoutMs > usualStopMs)
      context.output(`the process has up to ${formatDuration(stopTimeoutMs)} to finish its work`);
    if (action !== 'none')
      await unlessSuperseded(context.supervisor[action](context.service.process), action, context);
    await context.saveApplied(wanted(context));
    await confirm?.();
    return {
      none: 'nothing to do',
      start: 'started',
      reload: 'reloaded',
      restart: 'restarted',
      stop: 'stopped',
    }[action];
  },

  async undo() {
    return 'restored after all other steps';
  },
};

/**
 * State of a process that was abandoned while starting or reloading. It is restarted when the step is undone.
 */
const unknown: Applied = { definition: '', files: {} };

/** State of a process whose files that reload it are unknown. */
function whileReloading({ definition, files }: Applied): Applied {
  const unsure = Object.entries(files).map(([path, file]) => [
    path,
    file.notify === 'reload' ? { ...file, digest: '' } : file,
  ]);
  return { definition, files: Object.fromEntries(unsure) };
}

/** How long a reload can continue after another manifest is requested, in milliseconds. */
const reloadGraceMs = 15_000;

/**
 * A program may take minutes to start, or never become ready. Don't wait for that once another manifest is
 * requested. A reload gets time to finish, because an abandoned one ends in a restart, which refuses requests.
 */
async function unlessSuperseded(
  change: Promise<void>,
  action: ServiceAction['action'],
  context: StepContext,
): Promise<void> {
  const { superseded } = context;
  if (superseded === undefined) return change;
  const ended = new AbortController();
  const giveUp = async (): Promise<true> => {
    // systemd continues a stop without the agent, and the next agent waits for it.
    const isLong = context.service.process.stopTimeoutMs > usualStopMs;
    await aborted(AbortSignal.any([superseded, ended.signal, ...(isLong ? [context.signal] : [])]));
    if (action === 'reload') await context.clock.sleep(reloadGraceMs, ended.signal);
    return true;
  };
  const left = await Promise.race([change.then(() => false), giveUp()]).finally(() => ended.abort());
  if (!left) return;
  change.catch(() => {});
  if (!superseded.aborted) throw new Interrupted();
  await context.saveApplied(unknown);
  throw new Superseded();
}

/** The step `adopted` has verified that the process runs, and that the host already has the spec's files. */
function isTakeover({ applied, service }: StepContext): boolean {
  return applied === undefined && service.steps.some((step) => step.type === 'adopted' && !step.overwrite);
}

async function actionOf(context: StepContext): Promise<ServiceAction> {
  const status = await context.supervisor.status(context.service.process);
  return decideAction(status.state === 'running', context.applied, wanted(context), context.asked);
}

function wanted(context: StepContext): Applied {
  const { process } = context.service;
  return wantedOf(process, notifyingFiles(context.service), context.supervisor.kind);
}
