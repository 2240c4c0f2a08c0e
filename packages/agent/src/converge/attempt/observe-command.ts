import { coded, formatDuration, gateRules } from '@shoal/common';
import { healthText, runsCommand } from '../context/command-health.js';
import { throwIfStopped } from '../context/signals.js';
import type { RenderedService } from '../model/rendered.js';
import type { AttemptContext } from './attempt-context.js';
import { healthOf, requireSameProcess, withOutput } from './gate.js';
import { gateStep } from './observe.js';

const lookMs = 1000;

/**
 * A worker has no requests to compare, and its check can't fail before it has tried some jobs. So its health command is
 * observed for as long as traffic would be. Throws StepError if that fails twice in a row.
 */
export async function observeCommand(
  service: RenderedService,
  attempt: Pick<AttemptContext, 'journal' | 'host' | 'signals' | 'progress' | 'workers'>,
): Promise<void> {
  const { journal, host, signals, progress, workers } = attempt;
  const { clock, supervisor } = host;
  const { name } = service;
  const { gate } = journal.begin;
  const { observeMs } = gateRules(gate);
  if (observeMs === 0 || !runsCommand(service.health) || gate?.pooled?.includes(name)) return;
  const time = formatDuration(Math.round(observeMs));
  progress.event(name, gateStep, 'started', `watching its health command for ${time}`);
  const first = await supervisor.status(service.process);
  const end = clock.elapsed() + observeMs;
  for (let misses = 0; misses > 0 || clock.elapsed() < end;) {
    await clock.sleep(lookMs, signals.wakes);
    throwIfStopped(signals);
    const health = await workers.withFiles([name], 'inspect', async () => {
      await requireSameProcess(service, host, first);
      return healthOf(service, host);
    });
    misses = health.healthy ? 0 : misses + 1;
    if (misses < 2) continue;
    const failure = coded('no-longer-healthy', { detail: healthText(health) });
    throw withOutput(failure, await supervisor.lastOutput(service.process));
  }
  progress.event(name, gateStep, 'done', `its health command has succeeded for ${time}`);
}
