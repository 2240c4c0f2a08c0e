import { failureText, isRolloutEnded, notWorking, partly, plainText, quotingText } from '@shoal/common';
import { getJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { RestoredMark } from '../../base/store/restored.js';
import type { Store } from '../../base/store/store.js';
import { covers } from '../../fleet/rollout/overlap.js';
import { type Header, readRollout } from '../../fleet/rollout/stored.js';
import { isByController, type RevisionRecord, type Revisions } from '../../records/manifests/revisions.js';
import { type ClusterChanges, type Outcome, type Progress, withClusterChanges } from './progress.js';

/** Where the news come from. */
export interface ClusterChangesDeps {
  readonly store: Store;
  readonly revisions: Pick<Revisions, 'pages'>;
}

/** The progress with all that has happened since it was stored. */
export async function caughtUp(
  { store, revisions }: ClusterChangesDeps,
  progress: Progress,
): Promise<Progress> {
  const newer: ClusterChanges['revisions'][number][] = [];
  for await (const page of revisions.pages({ after: progress.seen }))
    newer.push(
      ...page.map(({ number, author, door, createdAt, isUpdate }) => ({
        number,
        author,
        createdAt,
        door,
        ...(isUpdate && { isUpdate }),
      })),
    );
  // Read after the revisions: if the controller's undo is among them, its cause is known too.
  const last = progress.attempts.at(-1);
  const outcome = last && (await outcomeOf(store, last.revision, last.outcome));
  const earlier = new Map<number, Outcome | undefined>();
  for (const { revision, outcome: known } of progress.attempts.slice(0, -1))
    if (known.status === 'running' || last?.keeps?.includes(revision))
      earlier.set(revision, await outcomeOf(store, revision, known));
  const restored = (await getJson<RestoredMark>(store, keys.restored))?.value;
  return withClusterChanges(progress, { revisions: newer, outcome, earlier, restored });
}

async function outcomeOf(store: Store, revision: number, known: Outcome): Promise<Outcome | undefined> {
  const rollout = await getJson<Header>(store, keys.rollout(revision));
  if (rollout === undefined) return undefined;
  const { status, cause, watch, undone } = rollout.value;
  const failed = (what: string, why: string): Outcome => ({
    status: 'failed',
    text: `Revision ${revision} ${what}${why === '' ? '' : `: ${plainText(why, 300)}`}`,
    ...(status === 'aborted' && { isAborted: true }),
  });
  if (watch?.status === 'restored') return failed('was undone', quotingText(watch, 'git'));
  if (!isRolloutEnded(status)) return { status: 'running' };
  if (status === 'succeeded') return { status };
  if (status !== 'superseded') {
    // A large rollout's nodes aren't read again and again.
    if (known.status === 'failed') return known;
    const { nodes = [] } = (await readRollout(store, revision))?.value ?? {};
    const { node, failure } = nodes.find((one) => one.failure !== null) ?? {};
    const why = failure
      ? `${failure.service ? `${failure.service} on ` : ''}${node}: ${failureText(failure, 'git')}`
      : cause;
    return failed(
      `${status === 'aborted' ? 'was aborted' : 'failed'}${undone ? ` and was ${partly({ nodes })}undone${notWorking({ nodes })}` : ''}`,
      why,
    );
  }
  const next = await successorOf(store, rollout.value);
  if (next === undefined) return { status };
  // A move of instances continues the rollout that it supersedes.
  const record = await getJson<RevisionRecord>(store, keys.revision(next.revision));
  if (record === undefined || !isByController(record.value)) return { status };
  return next.policy.isUndo
    ? failed('was undone', record.value.reason)
    : outcomeOf(store, next.revision, known);
}

/** The rollout that has replaced one. Those of other services may lie between them. */
async function successorOf(store: Store, replaced: Header): Promise<Header | undefined> {
  for (let revision = replaced.revision + 1; ; revision += 1) {
    const next = (await getJson<Header>(store, keys.rollout(revision)))?.value;
    if (next === undefined || covers(next, replaced)) return next;
  }
}
