import { readFile } from 'node:fs/promises';
import {
  type DatabaseCopies__Output,
  gateRules,
  messageOf,
  readIfExists,
  type SealedResult__Output,
} from '@shoal/common';
import type { Replacement } from '../files/replace.js';
import type { RenderedService } from '../model/rendered.js';
import { isStopped } from '../model/state.js';
import { taskStep } from '../model/task-names.js';
import type { Rehearsed } from '../rehearsal/compare.js';
import { type Program, SealedCopy } from '../sealed/sealed-copy.js';
import { healthRequest, portOf } from '../sealed/served-port.js';
import { tryMigration } from '../sealed/trial.js';
import type { AttemptContext } from './attempt-context.js';

/** Tries a task that runs before a rollout on copies of the service's data. Never rejects. */
export async function tryTask(
  task: string,
  service: RenderedService,
  databases: DatabaseCopies__Output | null,
  attempt: AttemptContext,
): Promise<SealedResult__Output> {
  const { journal, host, signals, progress, redactor } = attempt;
  const { name } = service;
  const signal = signals.wakes;
  try {
    const migration = { unit: await readFile(fileOf(service, taskStep(task))?.path ?? '', 'utf8') };
    const requests = requestsOf(service, attempt);
    const { old, next } = await releasesOf(service, requests[0], attempt);
    const definition = journal.begin.manifest.services.find((one) => one.name === name) ?? { name };
    const units = [migration, old, next].flatMap((program) => program?.unit ?? []);
    const { excluded } = journal.begin.gate?.rehearsals?.find((one) => one.service === name) ?? {};
    const rules = gateRules(journal.begin.gate, false, name);
    const rehearsal = { requests, excluded, rules, clock: host.clock, signal };
    const report = (text: string): void => progress.event(name, taskStep(task), 'started', text);
    return await SealedCopy.use(
      { host, service: definition, units, databases, yields: false, redactor, signal },
      (copy) => tryMigration(copy, { migration, old, next, rehearsal, report }),
    );
  } catch (thrown) {
    return { outcome: signal.aborted ? 'canceled' : 'not-tried', text: messageOf(thrown), output: '' };
  }
}

function fileOf({ steps }: RenderedService, idOrPath: string) {
  return steps
    .filter((step) => step.type === 'file')
    .find(({ id, path }) => idOrPath === id || idOrPath === path);
}

/** The rehearsed requests of its first port, and its health check. */
function requestsOf({ name, health }: RenderedService, { journal }: AttemptContext): Rehearsed[] {
  const all = journal.oldAnswers(name)?.requests.filter(({ before }) => before.grpc === undefined) ?? [];
  const [first] = all;
  const origin = first?.question.origin ?? (health?.url.startsWith('http') && new URL(health.url).origin);
  if (!origin) return [];
  const checks = healthRequest(health, origin).map((question) => ({
    question,
    before: { status: 200, ms: 0 },
    isPending: false,
  }));
  return [...all.filter(({ question }) => question.origin === origin), ...checks];
}

/** The unit's file is still the old one, but its other files have been replaced. */
async function releasesOf(
  service: RenderedService,
  request: Rehearsed | undefined,
  { journal, host }: AttemptContext,
): Promise<Record<'old' | 'next', Program | undefined>> {
  const { name, steps, process, health } = service;
  const path = `/etc/systemd/system/${process.unit}`;
  const unit = fileOf(service, path)?.content;
  if (unit === undefined || request === undefined) return { old: undefined, next: undefined };
  const at = (origin: string) => ({ port: portOf(origin), deadlineMs: health?.deadlineMs ?? 60_000 });
  const next = { unit, serves: at(request.question.origin) };
  // A package's old version is gone.
  const isReplaced = steps.some(
    (step) => step.type === 'package' && step.version && journal.hasBegun(name, step.id),
  );
  const oldUnit = isReplaced || isStopped(name, host.state.current) ? undefined : await readIfExists(path);
  const replaced = journal.begun().flatMap(({ service: owner, type, undo }) => {
    const { path: file, backup } = undo as Replacement;
    return owner === name && type === 'file' && backup && !file.startsWith('/etc/systemd/')
      ? [[file, backup] as const]
      : [];
  });
  const serves = at(request.oldOrigin ?? request.question.origin);
  return {
    old: oldUnit === undefined ? undefined : { unit: oldUnit, serves, formerFiles: new Map(replaced) },
    next,
  };
}
