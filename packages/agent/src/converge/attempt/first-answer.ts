import { coded, formatDuration, kindOfService, listed } from '@shoal/common';
import { throwIfStopped } from '../context/signals.js';
import type { RenderedHealth, RenderedService } from '../model/rendered.js';
import { StepFailed } from '../model/step-failed.js';
import { type Asked, servesNothing } from '../rehearsal/answered.js';
import { nameOf, statusText } from '../rehearsal/compare.js';
import { stagesOf } from '../rehearsal/origins.js';
import { type RehearsalRequest, send } from '../rehearsal/send.js';
import type { AttemptContext } from './attempt-context.js';
import { requireSameProcess, withOutput } from './gate.js';

/** Its name in events and failures: for users, it is part of the rehearsal. */
const step = 'rehearsal';
const againMs = 1000;
/** A service that used up its time before it listened still gets this long, milliseconds. */
const leastMs = 5000;

type Deps = Pick<AttemptContext, 'journal' | 'host' | 'signals' | 'progress' | 'facts'>;

/**
 * A service that is new on this node has no old version to compare with, and an open port doesn't show that it works.
 * So this waits for one answer, until the service's start has timed out. Throws StepFailed with the program's output.
 */
export async function awaitFirstAnswer(service: RenderedService, attempt: Deps): Promise<void> {
  const { journal, host, signals, progress, facts } = attempt;
  const { name, health } = service;
  const rehearsal = journal.begin.gate?.rehearsals?.find((one) => one.service === name);
  const isNew = !host.state.current.services.some((one) => one.name === name);
  // Any other health check has already had a good answer.
  if (!isNew || !health?.url.startsWith('tcp:') || rehearsal?.paths?.some(({ pending }) => pending) !== false)
    return;
  const { address, listenAddress = address } = facts().node;
  const pooled = stagesOf([], [], rehearsal.backendPorts ?? [], listenAddress).map(({ after }) => after);
  const httpOrigins = pooled.filter((origin) => origin.startsWith('http:'));
  const questions = questionsFor(name, health, attempt);
  const first = await host.supervisor.status(service.process);
  const upMs = first.startedAt === null ? 0 : Math.max(0, host.clock.now() - first.startedAt);
  const end = host.clock.elapsed() + Math.max(leastMs, health.deadlineMs - upMs);
  let reported = '';
  for (;;) {
    const asked = await Promise.all(
      questions.map(async (question) => ({ question, reply: await send(question) })),
    );
    if (!servesNothing(asked, httpOrigins)) return;
    await requireSameProcess(service, host, first);
    const detail = listed([...new Set(asked.map(wordsOf))], 3);
    if (host.clock.elapsed() >= end) {
      const failure = coded('nothing-served', { deadline: formatDuration(health.deadlineMs), detail });
      throw new StepFailed(
        name,
        step,
        withOutput(failure, await host.supervisor.lastOutput(service.process)),
      );
    }
    if (detail !== reported) progress.event(name, step, 'output', `nothing is served yet: ${detail}`);
    reported = detail;
    await host.clock.sleep(againMs, signals.wakes);
    throwIfStopped(signals);
  }
}

/** The requests of its rehearsal. A container without a load balancer has none, because its protocol is unknown. */
function questionsFor(name: string, health: RenderedHealth, { journal }: Deps): RehearsalRequest[] {
  const rehearsed = journal.oldAnswers(name)?.requests;
  if (rehearsed !== undefined) return rehearsed.map(({ question }) => question);
  const { manifest, gate } = journal.begin;
  if (!manifest.services.some((one) => one.name === name && kindOfService(one) === 'container-application'))
    return [];
  const origin = health.url.replace(/^tcp/, 'http');
  const paths = gate?.rehearsals?.find((one) => one.service === name)?.paths ?? [];
  return paths.map(({ host = '', path = '/' }) => ({ origin, host, path, timeoutMs: health.timeoutMs }));
}

function wordsOf({ question, reply }: Asked): string {
  const got =
    reply.status === 0 ? `got no answer (${reply.error})` : `was answered with ${statusText(reply)}`;
  return `${nameOf(question, reply)} ${got}`;
}
