import { setTimeout as sleep } from 'node:timers/promises';
import {
  type ApplyResult,
  contentHash,
  type OperationInput,
  type RevisionView,
  ShoalError,
} from '@shoal/common';
import type { ControllerClient } from '../../client/client.js';
import type { CommandContext } from '../../terminal/context.js';

/** A request that commits a revision. */
export interface Commit {
  send(): Promise<ApplyResult>;
  /** SHA-256 of its spec, in hex. Absent: the controller writes the spec. */
  specHash?(): Promise<string>;
  /** It changes only some services, so the revisions of others don't outdate it. Those may have sent the same text. */
  readonly partial?: { readonly reason: string; readonly services: readonly string[] };
}

type Context = Pick<CommandContext, 'note'> & Partial<Pick<CommandContext, 'interrupted'>>;
type Client = Pick<ControllerClient, 'call' | 'hasFailover'>;

/** Errors of a leader that failed during the commit. */
const interruptions = ['change-outcome-unknown', 'etcd-write-unknown', 'etcd-fenced'];

/** In milliseconds. The nodes may have to install the tunnel's packages first. */
const [tunnelRetryMs, tunnelWaitMs] = [2000, 300_000];

/** Sends a change again while it waits for the tunnel between nodes. */
async function sendPatiently(context: Context, commit: Commit): Promise<ApplyResult> {
  const end = performance.now() + tunnelWaitMs;
  for (let tries = 0; ; tries += 1) {
    try {
      return await commit.send();
    } catch (thrown) {
      if (ShoalError.from(thrown).reason !== 'encryption-pending' || performance.now() > end) throw thrown;
      if (tries === 0) context.note('Waiting for the tunnel between nodes, which this change needs ...');
      await sleep(tunnelRetryMs, undefined, { signal: context.interrupted }).catch(() =>
        Promise.reject(thrown),
      );
    }
  }
}

/**
 * Commits a revision. If the leader fails meanwhile, it asks the next one whether the revision exists, and sends
 * it again only if it doesn't.
 *
 * @throws ShoalError of the commit; `conflict` if it was lost and others have committed since
 */
export async function commitOnce(context: Context, client: Client, commit: Commit): Promise<ApplyResult> {
  if (!client.hasFailover) return sendPatiently(context, commit);
  const before = (await client.call('revision.list', { limit: 1 })).revisions[0]?.number ?? 0;
  try {
    return await sendPatiently(context, commit);
  } catch (thrown) {
    if (!interruptions.includes(ShoalError.from(thrown).reason)) throw thrown;
    context.note('The controller stopped answering. Checking whether the revision was committed ...');
    // The error of the check must not hide that the outcome is unknown.
    const { own, newest } = await revisionsSince(before, client, commit).catch(() => Promise.reject(thrown));
    if (own !== undefined) return { revision: own.number, changed: true };
    if (newest !== undefined && !commit.partial)
      throw new ShoalError(
        'spec-outdated',
        `Your change wasn't committed, and ${newest.author} has committed revision ${newest.number} since`,
        {
          hint: `Check what changed (shoal revision diff ${before} ${newest.number}), and try again.`,
        },
      );
  }
  context.note("It wasn't committed. Sending it again ...");
  const applied = await sendPatiently(context, commit);
  // If only a follower failed, the leader may have finished the first request in the meantime.
  return { ...applied, changed: applied.revision > before };
}

/** `commitOnce` for `spec.apply`. */
export function applyOnce(
  context: Context,
  client: Client,
  input: OperationInput<'spec.apply'>,
): Promise<ApplyResult> {
  const { spec, editOf, reason = '', uploads = {} } = input;
  return commitOnce(context, client, {
    send: () => client.call('spec.apply', input),
    specHash: async () => contentHash(spec),
    ...(editOf && { partial: { reason, services: Object.keys(uploads) } }),
  });
}

async function revisionsSince(
  before: number,
  client: Client,
  commit: Commit,
): Promise<Record<'own' | 'newest', RevisionView | undefined>> {
  const { revisions } = await client.call('revision.list', { limit: 100 });
  const [{ name }, hash] = await Promise.all([client.call('whoami.get', {}), commit.specHash?.()]);
  const newer = revisions.filter(({ number }) => number > before);
  const { partial } = commit;
  const isOwn = ({ author, specHash, sentHash, reason, summary }: RevisionView): boolean =>
    author === name &&
    (hash === undefined || [specHash, sentHash].includes(hash)) &&
    (!partial ||
      (reason === partial.reason && partial.services.every((one) => summary?.services.includes(one))));
  return {
    own: newer.findLast(isOwn),
    newest: newer[0],
  };
}
