import {
  type EventView,
  type FailurePart,
  type FailureView,
  failureText,
  hasCode,
  type Quoting,
  type StepEventView,
} from '@shoal/common';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { gitSourceKey, type Source } from '../../changes/git/source.js';
import type { StoredReport } from '../../fleet/nodes/node-entry.js';
import type { MeasuredState } from '../../fleet/nodes/report.js';
import type { RolloutNode } from '../../fleet/rollout/state.js';
import type { Header } from '../../fleet/rollout/stored.js';
import { rewrite } from './rewrite.js';

// The sentences of released programs, so these patterns never change. Stored texts may be cut short after the flag.
const invalidConfig = /^the new (.+?) is invalid: (.*)$/s;
const accept =
  /^(.*?)\. If that is intended, apply it with --accept (\S+),(?: or add "\2" to rollout\.gate\.accept in the spec(.*)|.*)$/s;
const failedRollback = /^(.*?)\. Rollback failed: ([\w-]*\/\S+: .*)$/s;
const rollbackError = /([\w-]*)\/(\S+): (.*?)(?:; (?=[\w-]+\/\S+: )|$)/gs;

/** The codes that make this sentence. */
export function codesOf(message: string): FailurePart[] {
  const [, beforeRollback, errors = ''] = failedRollback.exec(message) ?? [];
  if (beforeRollback !== undefined) {
    const steps = [...errors.matchAll(rollbackError)].map(
      ([, service = '', step = '', detail = ''], index) => ({
        code: index === 0 ? 'rollback-failed' : 'rollback-also-failed',
        args: { service, step, detail },
      }),
    );
    return [...codesOf(beforeRollback), ...steps];
  }
  const [, beforeAdvice, accepted = '', rest] = accept.exec(message) ?? [];
  if (beforeAdvice !== undefined) {
    const more = rest ? [{ code: 'other-addition', args: { detail: rest } }] : [];
    return [...codesOf(beforeAdvice), { code: 'can-accept', args: { path: accepted } }, ...more];
  }
  const [, path, detail = ''] = invalidConfig.exec(message) ?? [];
  return [
    path === undefined
      ? { code: 'other', args: { detail: message } }
      : { code: 'config-invalid', args: { path, detail } },
  ];
}

function withCodes(failure: FailureView): FailureView {
  return failure.parts === undefined ? { ...failure, parts: codesOf(failure.message) } : failure;
}

function withCodedFailure<T extends Pick<MeasuredState, 'failed'>>(state: T): T {
  const { failed } = state;
  return failed === null ? state : { ...state, failed: { ...failed, failure: withCodes(failed.failure) } };
}

/** Where the quote begins isn't known, so the whole text counts. Only advice needs codes. */
function withQuote<T extends Quoting>(quoting: T): T {
  if (quoting.failure !== undefined) return quoting;
  const failure = { message: quoting.text, parts: codesOf(quoting.text) };
  return hasCode(failure, 'can-accept') ? { ...quoting, failure } : quoting;
}

function wordedForGit<T extends { readonly text: string }>(one: T): T {
  return { ...one, text: failureText({ message: one.text, parts: codesOf(one.text) }, 'git') };
}

/** Format 5 added codes to failures, and format 6 to the texts that quote one. The sentences stay as they are. */
export async function giveFailuresCodes(store: Store): Promise<void> {
  await rewrite<RolloutNode>(store, 'rollout-nodes/', (node) =>
    node.failure === null ? node : { ...node, failure: withCodes(node.failure) },
  );
  await rewrite<StoredReport>(store, keys.reports, (report) => {
    const { changes } = report.measured;
    const measured = { ...report.measured, ...(changes && { changes: changes.map(withCodedFailure) }) };
    return { ...report, measured: withCodedFailure(measured) };
  });
  await rewrite<Header>(store, keys.rollouts, (header) =>
    header.watch === undefined ? header : { ...header, watch: withQuote(header.watch) },
  );
  await rewrite<StepEventView[]>(store, 'rollout-events/', (events) =>
    events.map((event) => (event.kind === 'failed' ? withQuote(event) : event)),
  );
  await rewrite<EventView>(store, keys.timeline, withQuote);
}

/** The Git source stores its texts with the advice for Git. Before format 6, they were reworded when they were read. */
export async function rewordGitAdvice(store: Store): Promise<void> {
  await rewrite<Source>(store, gitSourceKey, ({ progress, ...source }) => ({
    ...source,
    progress: {
      ...progress,
      waiting: progress.waiting && wordedForGit(progress.waiting),
      attempts: progress.attempts.map((attempt) =>
        attempt.outcome.status === 'failed'
          ? { ...attempt, outcome: wordedForGit(attempt.outcome) }
          : attempt,
      ),
    },
  }));
}
