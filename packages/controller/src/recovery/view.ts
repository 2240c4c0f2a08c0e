import { createNotice, listed, type Notice, type RecoveryView } from '@shoal/common';
import { keys } from '../base/store/keys.js';
import type { NodeRecord } from '../records/cluster/node-record.js';
import { unifiedDiff } from '../records/manifests/unified-diff.js';
import { isComplete, type NodeAhead, type RecoverySnapshot } from './decision.js';
import { hasSameSecretsKey, merge } from './merge.js';

/** Code of the notice and the hold. */
export const aheadCode = 'nodes-ahead';

/** Why adopting isn't possible, and what to do instead. */
export const noCopy = {
  message: 'No connected node has a usable copy of the newer state',
  hint: 'Wait for more nodes, or restore a newer backup. To keep what the nodes run, use shoal recovery apply --paused, then apply your newest spec.',
} as const;

/** The notice while nodes are ahead. `latest`: the controller's newest revision. */
export function aheadNotice(ahead: readonly NodeAhead[], latest: number): Notice {
  const names = listed(ahead.map(({ node }) => node).sort(), 3);
  const seen = Math.max(...ahead.map(({ mark, revision }) => mark?.revision ?? revision));
  const numbers = seen > latest ? ` (revision ${seen}; the controller has ${latest})` : '';
  return createNotice({
    code: aheadCode,
    severity: 'critical',
    subject: { kind: 'controller', name: '' },
    text: `${names} ${ahead.length === 1 ? 'is' : 'are'} ahead of the controller${numbers}. No node will be changed until you decide`,
    actions: [
      { code: 'recovery', text: 'Compare and decide', command: 'shoal recovery show', link: '/recovery' },
    ],
  });
}

/** The situation as operations return it. */
export function recoveryView(snapshot: RecoverySnapshot): RecoveryView {
  const { local, copy, ahead } = snapshot;
  return {
    ahead: ahead.map(({ node, revision, mark }) => ({ node, revision, verified: mark !== undefined })),
    restored: local.wanted?.number ?? 0,
    newer:
      copy === undefined
        ? null
        : {
            at: copy.mark.at,
            changes: merge(local, copy).changes,
            text: unifiedDiff(
              local.wanted?.spec ?? '',
              copy.snapshot.wanted?.spec ?? '',
              'restored',
              'newer',
            ),
          },
    warnings: [...warnings(snapshot)],
  };
}

function* warnings(snapshot: RecoverySnapshot): Generator<string> {
  const { local, copy, ahead, reports } = snapshot;
  const away = local
    .under<NodeRecord>(keys.nodes)
    .map(({ name }) => name)
    .filter((name) => !reports.has(name));
  if (away.length > 0) yield `Not connected, so not compared yet: ${listed(away, 10)}.`;
  if (ahead.length === 0) return;
  if (copy === undefined) yield `${noCopy.message}. ${noCopy.hint}`;
  else if (!isComplete(snapshot)) yield 'Some nodes have seen changes that this copy lacks.';
  if (copy !== undefined && !hasSameSecretsKey(local, copy.snapshot)) {
    yield "secrets.key wasn't restored, so newer secrets and certificates are left out. Restore it first, or set them again afterwards.";
  }
  if (ahead.every(({ mark }) => mark === undefined)) {
    yield "No node has signed proof. If the controller wasn't restored, check these nodes, or remove them with shoal node rm.";
  }
}
