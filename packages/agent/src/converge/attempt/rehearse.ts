import {
  acceptable,
  type CodedText,
  coded,
  gateRules,
  isIdle,
  kindOfService,
  type Rehearsal,
} from '@shoal/common';
import { StepError } from '../../host/step-error.js';
import { throwIfStopped } from '../context/signals.js';
import { mainPortOf } from '../model/listening-ports.js';
import type { RenderedService } from '../model/rendered.js';
import { StepFailed } from '../model/step-failed.js';
import { type Backends, lostBackends, lostWords, readBackends } from '../rehearsal/backends.js';
import {
  type Compared,
  differenceOf,
  isAnswered,
  isRefused,
  isSlow,
  judgeRehearsal,
  nameOf,
  type RehearsalResult,
  type Rehearsed,
  refusedByBalancer,
  statusText,
} from '../rehearsal/compare.js';
import { originsOf, type Stage, stagesOf } from '../rehearsal/origins.js';
import { PageLoader } from '../rehearsal/page-loader.js';
import { send } from '../rehearsal/send.js';
import type { AttemptContext } from './attempt-context.js';

/** Name of the rehearsal in events and failures. */
const step = 'rehearsal';
const atOnce = 4;
/** No more requests are started after this time, milliseconds. */
const longestMs = 10_000;
/** How long worse replies are tried again, milliseconds: a program may need a moment, and no client waits if it is drained. */
const retryForMs = { drained: 8000, usual: 1500, slow: 10_000 } as const;
const againMs = 500;

type Deps = Pick<AttemptContext, 'journal' | 'host' | 'signals' | 'progress' | 'drains' | 'facts'>;

/** What the controller wants rehearsed, and where; undefined: nothing, or the service serves no HTTP. */
export function rehearsalOf(
  service: RenderedService,
  { journal, host, facts }: Pick<Deps, 'journal' | 'host' | 'facts'>,
): (Rehearsal & { readonly stages: readonly Stage[] }) | undefined {
  const rehearsal = journal.begin.gate?.rehearsals?.find((one) => one.service === service.name);
  if (rehearsal === undefined) return undefined;
  const old = host.state.current.services.find(({ name }) => name === service.name)?.origins;
  const { address, listenAddress = address } = facts().node;
  const main = { before: mainPortOf(host.state.current.manifest, service.name), after: service.port };
  const stages = stagesOf(old, originsOf(service), rehearsal.backendPorts ?? [], listenAddress, main);
  return stages.length === 0 ? undefined : { ...rehearsal, stages };
}

/** Records how the old version answers, once. Call it before the service is touched. */
export async function noteOldAnswers(service: RenderedService, attempt: Deps): Promise<void> {
  const { journal, host } = attempt;
  const { stages = [], paths = [], excluded } = rehearsalOf(service, attempt) ?? {};
  if (stages.length === 0 || journal.oldAnswers(service.name) !== undefined) return;
  const old = host.state.current.services.find(({ name }) => name === service.name);
  const wanted = paths.flatMap((path) => stages.map((stage) => ({ stage, ...path })));
  const { timeoutMs = 0 } = service.health ?? {};
  const pageLoader = new PageLoader(excluded);
  const requests = await mapUntilDeadline(
    wanted,
    longestMs,
    attempt,
    async ({ stage, pending, ...request }) => {
      const given = { host: '', path: '/', ...request, origin: stage.before, timeoutMs };
      // Whatever answers in the place of a new service isn't its old version.
      const { question, reply } =
        old === undefined
          ? { question: given, reply: { status: 0, ms: 0 } }
          : await pageLoader.explore(given);
      return {
        question: { ...question, origin: stage.after },
        before: reply,
        oldOrigin: stage.before,
        isPending: pending === true,
      };
    },
  );
  const answers = { requests, backends: await readBackends(old?.metrics ?? []) };
  await journal.append({ kind: 'answers', service: service.name, answers });
}

/**
 * Sends the same requests to the new version. Throws StepFailed if it answers worse. `atCopy`: asks a second copy
 * instead, which no client uses yet; it returns undefined for an origin that the copy lacks.
 */
export async function rehearse(
  service: RenderedService,
  attempt: Deps,
  atCopy?: (origin: string) => string | undefined,
): Promise<RehearsalResult> {
  const { journal, progress } = attempt;
  const { name } = service;
  const old = journal.oldAnswers(name);
  if (old === undefined || old.requests.length === 0) return {};
  const rules = gateRules(journal.begin.gate, false, name);
  const isChecked = old.requests.every(({ isPending }) => !isPending);
  const closed = await closedPort(service, attempt);
  const requests = old.requests.flatMap((request) => {
    const origin = atCopy ? atCopy(request.question.origin) : request.question.origin;
    return origin === undefined ? [] : { ...request, question: { ...request.question, origin } };
  });
  const isDrained = atCopy !== undefined || attempt.drains.has(name) || attempt.drains.phases.isHeld(name);
  const compared = await compare(requests, name, isDrained, attempt);
  const result = judgeRehearsal(compared, rules);
  const isBalancer = journal.begin.manifest.services.some(
    (one) => one.name === name && kindOfService(one) === 'load-balancer',
  );
  const problem =
    result.problem ??
    (isBalancer ? refusedByBalancer(compared) : undefined) ??
    (isChecked ? await checkBackends(service, old.backends, attempt) : undefined) ??
    (rules.changedAnswers === 'stop' ? closed : undefined);
  if (problem !== undefined) throw new StepFailed(name, step, new StepError(problem));
  progress.event(name, step, 'done', result.found ?? result.gap ?? '');
  const found = result.found && { found: `${step}: ${result.found}` };
  return { ...(closed && { warning: closed.message }), ...result, ...found };
}

/**
 * After a rollback, repeats the requests that the old version had served. Throws StepError if one fails now. Other
 * differences don't count: the process may be cold, and the backends of a load balancer may be rolled back too.
 */
export async function rehearseRestored(service: string, attempt: Deps): Promise<void> {
  const { journal, host, signals } = attempt;
  const served = (journal.oldAnswers(service)?.requests ?? []).filter(
    ({ before, isPending }) => !isPending && isAnswered(before),
  );
  const end = host.clock.elapsed() + retryForMs.slow;
  await mapUntilDeadline(served, longestMs, attempt, async ({ question, before, oldOrigin }) => {
    while (oldOrigin !== undefined) {
      const reply = await send({ ...question, origin: oldOrigin }, before);
      const { status, error } = reply;
      if (status > 0 && status < 500) return;
      const got = status === 0 ? `got no answer (${error})` : `was answered with ${statusText(reply)}`;
      if (host.clock.elapsed() >= end)
        throw new StepError(
          coded('rehearsal-worse', {
            detail: `${nameOf(question, reply)} at ${oldOrigin} ${got}, ${statusText(before)} before`,
          }),
        );
      await host.clock.sleep(againMs, signals.wakes);
      throwIfStopped(signals);
    }
  });
}

async function compare(
  requests: readonly Rehearsed[],
  service: string,
  isDrained: boolean,
  attempt: Deps,
): Promise<Compared[]> {
  const { journal, host, signals } = attempt;
  const rules = gateRules(journal.begin.gate, false, service);
  const rehearsal = journal.begin.gate?.rehearsals?.find((one) => one.service === service);
  const pageLoader = new PageLoader(rehearsal?.excluded);
  // Clients follow a new redirect to the service's port for HTTPS. A load balancer in front of it wouldn't.
  const secureOrigin = rehearsal?.backendPorts?.length
    ? undefined
    : requests.map(({ question }) => question.origin).find((origin) => origin.startsWith('https:'));
  const visit = async (request: Rehearsed): Promise<Compared> => {
    const { question, before } = request;
    const compared = { ...request, after: await pageLoader.visit(question, before) };
    const hasMoved = compared.after.wantsHttps && differenceOf(compared) === 'changed';
    if (!hasMoved || secureOrigin === undefined || question.origin === secureOrigin) return compared;
    return visit({ ...request, question: { ...question, origin: secureOrigin } });
  };
  const begun = host.clock.elapsed();
  return mapUntilDeadline(requests, longestMs + retryForMs.slow, attempt, async (request) => {
    for (let tries = 1; ; tries += 1) {
      const compared = await visit(request);
      const end = begun + retryForMs[isSlow(compared) ? 'slow' : isDrained ? 'drained' : 'usual'];
      // A redirect or a 404 is no sign of a program that is still starting.
      const isSettled = differenceOf(compared) === 'changed' || host.clock.elapsed() >= end;
      if (!isRefused(compared, rules) || (tries > 1 && isSettled)) return compared;
      await host.clock.sleep(againMs, signals.wakes);
      throwIfStopped(signals);
    }
  });
}

/** A server that has stopped meanwhile isn't the change's fault. */
async function checkBackends(
  { metrics }: RenderedService,
  before: Backends,
  { host, signals }: Deps,
): Promise<CodedText | undefined> {
  for (const end = host.clock.elapsed() + 2 * retryForMs.usual; ;) {
    const after = await readBackends(metrics);
    const lost: string[] = [];
    for (const address of lostBackends(before, after).slice(0, atOnce)) {
      if ((await host.probe({ url: `tcp://${address}`, timeoutMs: againMs })).healthy) lost.push(address);
    }
    if (lost.length === 0) return undefined;
    if (host.clock.elapsed() >= end) return coded('backends-lost', { detail: lostWords(lost, after) });
    await host.clock.sleep(againMs, signals.wakes);
    throwIfStopped(signals);
  }
}

/** Clients that don't come through a load balancer don't follow a service to another port. */
async function closedPort(service: RenderedService, attempt: Deps): Promise<CodedText | undefined> {
  const { stages = [], backendPorts = [] } = rehearsalOf(service, attempt) ?? {};
  const rules = gateRules(attempt.journal.begin.gate);
  const before = attempt.journal.trafficBefore(service.name);
  if (backendPorts.length > 0 || isIdle(before, rules) || rules.accepted.includes('/')) return undefined;
  for (const { before: origin, after } of stages) {
    if (origin === after || (await send({ origin, host: '', path: '/' })).status !== 0) continue;
    return acceptable(coded('port-closed', { origin, requests: before?.requests ?? 0 }), []);
  }
  return undefined;
}

/** Works on a few items at a time. Those for which the time doesn't last are left out. */
async function mapUntilDeadline<Item, Result>(
  items: readonly Item[],
  ms: number,
  { host: { clock }, signals }: Deps,
  work: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const end = clock.elapsed() + ms;
  const results: Result[] = [];
  for (let first = 0; first < items.length && clock.elapsed() < end; first += atOnce) {
    throwIfStopped(signals);
    results.push(...(await Promise.all(items.slice(first, first + atOnce).map(work))));
  }
  return results;
}
