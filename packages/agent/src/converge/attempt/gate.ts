import { type CodedText, coded, formatDuration, type ListeningPort } from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import type { ProcessSpec, ProcessStatus } from '../../supervise/supervisor.js';
import { healthText } from '../context/command-health.js';
import type { HealthResult } from '../context/health.js';
import type { HostAccess } from '../context/host-access.js';
import { throwIfStopped } from '../context/signals.js';
import type { RenderedHealth, RenderedStep } from '../model/rendered.js';
import { refuseForeignAnswers } from '../ports/taken-ports.js';
import type { AttemptContext } from './attempt-context.js';

/** Longest time between two checks of a gate, in milliseconds: rollouts wait for it. */
const mostIntervalMs = 500;
/** Shortest time between two checks of a service that isn't healthy yet. Most reloads take a few of these. */
const leastIntervalMs = 20;

/** Shortest time before a gate reports what it waits for, and between two reports. Most starts are quicker. */
const reportMs = 5000;

/** How long a container without a health check must stay up, in milliseconds. */
const containerUpMs = 3000;

/** How long to wait for a unit whose process has ended, in milliseconds. */
const cleanupMs = 5000;

/** What a gate needs to know of a service. */
export interface GatedService {
  readonly name: string;
  readonly process: ProcessSpec;
  readonly health: RenderedHealth | null;
  /** Whether the service has a process. Default: whether it has a step of type `service`. */
  readonly supervised?: boolean;
  readonly steps?: readonly RenderedStep[];
  /** Ports that no other process may use. Default: unknown. */
  readonly ports?: readonly ListeningPort[];
}

/** What a gate needs of an attempt. */
export type GateContext = Pick<AttemptContext, 'host' | 'signals'> & {
  readonly watcher: Pick<AttemptContext['watcher'], 'gateSaw'>;
  readonly progress: Pick<AttemptContext['progress'], 'event'>;
};

/** What happens between the checks of a gate. It may throw. */
export interface BetweenChecks {
  /**
   * The service has been healthy since then, by `Clock.elapsed`. Takes up to `ms`. True: its traffic has proved it, so
   * one more good check is enough.
   */
  whileHealthy(since: number, ms: number): Promise<boolean>;
}

/**
 * Waits until the service has been healthy for `healthyFor`. Resolves with the time since when it is healthy,
 * by `Clock.elapsed`, or undefined if it has no health check; then a running process is enough. Fails at
 * `deadline`, if another process uses one of its ports, or as soon as the process exits or is replaced.
 */
export async function passGate(
  service: GatedService,
  { host, signals, watcher, progress }: GateContext,
  between?: BetweenChecks,
): Promise<number | undefined> {
  const { clock, supervisor } = host;
  const first = await supervisor.status(service.process);
  await requireSameProcess(service, host, first);
  const { health } = service;
  if (health === null) {
    if (service.process.container !== undefined) {
      await clock.sleep(containerUpMs, signals.wakes);
      throwIfStopped(signals);
      await requireSameProcess(service, host, first);
    }
    await refuseForeignAnswers(service, host);
    return undefined;
  }
  const begun = clock.elapsed();
  const intervalMs = Math.min(health.intervalMs, mostIntervalMs);
  let healthySince: number | undefined;
  let isProved = false;
  let reported = { at: begun, detail: '' };
  for (;;) {
    throwIfStopped(signals);
    const result = await healthOf(service, host);
    watcher.gateSaw(service.name, result);
    // Another process may be answering on this port.
    await requireSameProcess(service, host, first);
    const now = clock.elapsed();
    healthySince = result.healthy ? (healthySince ?? now) : undefined;
    if (healthySince !== undefined && (isProved || now - healthySince >= health.healthyForMs)) {
      await refuseForeignAnswers(service, host);
      return healthySince;
    }
    if (now - begun >= health.deadlineMs) {
      await refuseForeignAnswers(service, host);
      const lines = await supervisor.lastOutput(service.process);
      throw new StepError(
        coded('not-healthy', { deadline: formatDuration(health.deadlineMs), detail: healthText(result) }),
        lines,
      );
    }
    if (healthySince === undefined) {
      isProved = false;
      if (now - reported.at >= reportMs && result.detail !== reported.detail) {
        reported = { at: now, detail: result.detail };
        progress.event(service.name, 'health', 'output', `not healthy yet: ${healthText(result)}`);
      }
      await clock.sleep(Math.min(intervalMs, Math.max(leastIntervalMs, (now - begun) / 4)), signals.wakes);
    } else {
      const ms = Math.min(intervalMs, Math.ceil(healthySince + health.healthyForMs - now));
      if (between === undefined) await clock.sleep(ms, signals.wakes);
      else isProved = await between.whileHealthy(healthySince, ms);
    }
  }
}

/** Runs the service's health check and its probes, as required after a change. */
export async function healthOf(
  { health }: Pick<GatedService, 'health'>,
  { probe }: Pick<HostAccess, 'probe'>,
): Promise<HealthResult> {
  if (health === null) return { healthy: true, detail: '' };
  const own = await probe(health);
  if (!own.healthy) return own;
  for (const url of health.probes ?? []) {
    const result = await probe({ url, timeoutMs: health.timeoutMs });
    if (!result.healthy) return result;
  }
  return own;
}

/**
 * Throws if the process has exited or was replaced since `first`, because then another process may be
 * answering on its port. The error quotes the process's last output.
 */
export async function requireSameProcess(
  service: GatedService,
  { supervisor, clock }: Pick<HostAccess, 'supervisor' | 'clock'>,
  first: Pick<ProcessStatus, 'pid' | 'restarts'>,
): Promise<void> {
  const { supervised = service.steps?.some((step) => step.type === 'service') ?? false } = service;
  if (!supervised) return;
  let now = await supervisor.status(service.process);
  // The cause of an end is only known once the unit has been cleaned up.
  for (const end = clock.elapsed() + cleanupMs; now.isStopping && clock.elapsed() < end;) {
    await clock.sleep(100);
    now = await supervisor.status(service.process);
  }
  const isOther = now.pid !== null && first.pid !== null && now.pid !== first.pid;
  if (now.state === 'running' && now.restarts <= first.restarts && !isOther) return;
  const lines = await supervisor.lastOutput(service.process);
  if (now.wasOutOfMemory)
    throw new StepError(coded('out-of-memory', { service: service.name, detail: now.exit ?? '' }), lines);
  const ended = coded('process-ended', { service: service.name });
  const explained = now.detail === '' ? ended : coded('detail', { detail: now.detail }, ended);
  const what = isOther
    ? coded('process-replaced', { service: service.name, before: `${first.pid}`, now: `${now.pid}` })
    : explained;
  throw withOutput(what, lines);
}

/** A failure with the program's output, whose most telling line also ends the message. */
export function withOutput(failure: CodedText, lines: readonly string[]): StepError {
  const line = lastWords(lines);
  return new StepError(line === undefined ? failure : coded('last-output', { line }, failure), lines);
}

/** Longer lines don't fit into a sentence; they are only in the output. */
const longestQuote = 300;

/** The last line that looks like an error, or else the last line, to end a sentence with. */
function lastWords(lines: readonly string[]): string | undefined {
  const said = lines.map((line) => line.trim()).filter((line) => line !== '' && line.length <= longestQuote);
  const errors = said.filter((text) => /error|fatal|emerg|fail|cannot|can't|refused|in use/i.test(text));
  // systemd adds these after any exit, and they don't name its cause.
  const isSummary = (text: string): boolean =>
    /\.service: (Failed with result 'exit-code'|Main process exited)/.test(text);
  return errors.findLast((text) => !isSummary(text)) ?? errors.at(-1) ?? said.at(-1);
}
