import type { NodeView } from '@shoal/common';

type States = Readonly<
  Record<
    'current' | 'restored' | 'halfRestored' | 'broken' | 'rejected' | 'failed' | 'empty' | 'outdated',
    string
  >
>;

const states: Readonly<Record<'present' | 'past', States>> = {
  present: {
    current: 'Up to date',
    restored: 'Up to date; the last attempt failed and was rolled back',
    halfRestored: 'Up to date; the last attempt failed and couldn’t be rolled back completely',
    broken: 'The last attempt failed and was rolled back, but the previous version didn’t work',
    rejected: 'Up to date; the last change was rejected before it started',
    failed: 'The desired configuration failed; the last good one is running',
    empty: 'Nothing has been applied yet',
    outdated: 'Not up to date yet',
  },
  past: {
    current: 'Was up to date',
    restored: 'Was up to date; the last attempt had failed and was rolled back',
    halfRestored: 'Was up to date; the last attempt had failed and couldn’t be rolled back completely',
    broken: 'The last attempt had failed and was rolled back, but the previous version didn’t work',
    rejected: 'Was up to date; the last change had been rejected before it started',
    failed: 'The desired configuration had failed; the last good one was running',
    empty: 'Nothing had been applied yet',
    outdated: 'Was not up to date yet',
  },
};

/**
 * What a node's three hashes mean together, without a full stop. For an offline node, in the past tense: its
 * current state is unknown.
 */
export function configurationState({ connected, desired, running, failed }: NodeView): string {
  if (desired === null) return 'The spec has nothing for this node yet';
  const words = states[connected ? 'present' : 'past'];
  if (failed?.failure.undone && failed.failure.rollbackFailure) return words.broken;
  if (running?.hash === desired.hash) {
    if (failed === null) return words.current;
    if (!failed.failure.undone) return words.halfRestored;
    return failed.failure.untouched === true ? words.rejected : words.restored;
  }
  if (failed?.hash === desired.hash) return words.failed;
  return running === null ? words.empty : words.outdated;
}

/** Why a node is offline, according to the gossip. undefined: it is connected. */
export function offlineReason({
  connected,
  member,
}: Pick<NodeView, 'connected' | 'member'>): string | undefined {
  if (connected) return undefined;
  if (member === null) return 'The agent isn’t connected, and other nodes don’t know it';
  if (member === 'left') return 'The agent isn’t connected. It was stopped (gossip status: left)';
  if (member === 'dead')
    return 'The agent isn’t connected. Other nodes can’t reach it either (gossip status: dead)';
  return `The agent isn’t connected to the controller (gossip status: ${member})`;
}
