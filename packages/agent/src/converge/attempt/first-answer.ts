import { coded, formatDuration, kindOfService, listed, type Rehearsal } from '@shoal/common';
import { throwIfStopped } from '../context/signals.js';
import type { RenderedHealth, RenderedService } from '../model/rendered.js';
import { StepFailed } from '../model/step-failed.js';
import { type Asked, servesNothing } from '../rehearsal/answered.js';
import { nameOf, statusText } from '../rehearsal/compare.js';
import { originsOf, stagesOf } from '../rehearsal/origins.js';
import { send } from '../rehearsal/send.js';
import type { AttemptContext } from './attempt-context.js';
import { requireSameProcess, withOutput } from './gate.js';

/** Its name in events and failures: for users, it is part of the rehearsal. */
const step = 'rehearsal';
const againMs = 1000;
/** A service that used up its time before it listened still gets this long, milliseconds. */
const leastMs = 5000;

type Deps = Pick<AttemptContext, 'rules' | 'journal' | 'host' | 'signals' | 'progress' | 'facts'>;

/**
 * A service that is new on this node, or got its release while it was stopped, has no old version to compare with. An
 * open port doesn't show that it works, so this waits for one answer until its start has timed out. Throws StepFailed
 * with the program's output.
 */
export async function awaitFirstAnswer(service: RenderedService, attempt: Deps): Promise<void> {
  const { host, signals, progress } = attempt;
  const { name, health } = service;
  const rehearsal = firstRehearsal(name, attempt);
  const { paths = [] } = rehearsal ?? {};
  // Any other health check has already had a good answer.
  if (!rehearsal || !health?.url.startsWith('tcp:') || paths.some(({ pending }) => pending)) return;
  const { origins, httpOrigins } = originsToAsk(service, health, rehearsal, attempt);
  const questions = origins.flatMap((origin) =>
    paths.map((path) => ({ host: '', path: '/', ...path, origin, timeoutMs: health.timeoutMs })),
  );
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
      const lines = await host.supervisor.lastOutput(service.process);
      throw new StepFailed(name, step, withOutput(failure, lines));
    }
    if (detail !== reported) progress.event(name, step, 'output', `nothing is served yet: ${detail}`);
    reported = detail;
    await host.clock.sleep(againMs, signals.wakes);
    throwIfStopped(signals);
  }
}

/** Undefined if an old version has run, or the controller wants nothing rehearsed. */
function firstRehearsal(name: string, { rules, journal, host }: Deps): Rehearsal | undefined {
  const { services, unstarted = [] } = host.state.current;
  if (rules.marks === 'started') return unstarted.find(({ service }) => service === name)?.rehearsal;
  if (services.some((one) => one.name === name)) return undefined;
  return journal.begin.gate?.rehearsals?.find(({ service }) => service === name);
}

/** `httpOrigins`: see `servesNothing`. */
function originsToAsk(
  service: RenderedService,
  health: RenderedHealth,
  { backendPorts = [] }: Rehearsal,
  { journal, facts }: Deps,
): Record<'origins' | 'httpOrigins', string[]> {
  const { address, listenAddress = address } = facts().node;
  const urls = (own: ReturnType<typeof originsOf>): string[] =>
    stagesOf(undefined, own, backendPorts, listenAddress).map(({ after }) => after);
  const known = urls(originsOf(service));
  // A container's ports don't name their protocol.
  const isContainer = journal.begin.manifest.services.some(
    (one) => one.name === service.name && kindOfService(one) === 'container-application',
  );
  return {
    origins: known.length === 0 && isContainer ? [health.url.replace(/^tcp/, 'http')] : known,
    httpOrigins: urls([]).filter((origin) => origin.startsWith('http:')),
  };
}

function wordsOf({ question, reply }: Asked): string {
  const got =
    reply.status === 0 ? `got no answer (${reply.error})` : `was answered with ${statusText(reply)}`;
  return `${nameOf(question, reply)} ${got}`;
}
