import type { GossipKeyRotationView, GossipKeyWait } from '@shoal/common';
import { capitalized } from '@shoal/common/words';
import type { JSX } from 'preact';
import { count } from '../data/lib/format.js';
import { rotationState } from '../data/lib/gossip-keys.js';
import { clock } from '../data/state/clock.js';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Notice } from './notice.js';
import { Lasting, Time } from './text.js';

const stages: Readonly<Record<GossipKeyRotationView['stage'], string>> = {
  installing: 'have the new key',
  using: 'use the new key',
  removing: 'have removed the old key',
  done: 'are done',
  aborted: 'were ready',
};

const waits: Readonly<Record<GossipKeyWait, string>> = {
  away: 'offline',
  silent: 'doesn’t report its keys',
  'lacks-new': 'doesn’t have the new key',
  'uses-old': 'still uses the old key',
  'holds-old': 'still has the old key',
};

/** The key that encrypts the gossip, or the progress of its rotation. Empty without encryption. */
export function GossipKeyLine(): JSX.Element | null {
  const view = useStore(cluster, (state) => state.gossipKeys);
  const now = useStore(clock);
  const primary = view?.keys.find((key) => key.state === 'primary');
  if (view == null || primary === undefined) return null;
  const state = rotationState(view, now);
  if (state.kind === 'running')
    return state.isStuck ? <Stuck rotation={state.rotation} /> : <Running rotation={state.rotation} />;
  const { others } = state;
  return (
    <p class="hint">
      Gossip key <code>{primary.fingerprint}</code>, used by {primary.usedBy} of{' '}
      {count(view.members, 'member')}
      {primary.primarySince !== null && (
        <>
          {' '}
          <Lasting since={primary.primarySince} />
        </>
      )}
      .
      {state.kind === 'aborted' && (
        <>
          {' '}
          The last rotation was aborted <Time at={state.at} />.
        </>
      )}
      {others.length > 0 && (
        <>
          {' '}
          Also installed: <code>{others.join(', ')}</code>.
        </>
      )}
    </p>
  );
}

function progress({ stage, ready, members }: GossipKeyRotationView): string {
  return `${capitalized(stage)}: ${ready} of ${count(members, 'member')} ${stages[stage]}`;
}

function waitingMembers({ waitingFor }: GossipKeyRotationView): string {
  const named = waitingFor.slice(0, 3).map(({ member, why }) => `${member} (${waits[why]})`);
  return named.join(', ') + (waitingFor.length > named.length ? ' and others' : '');
}

function Running({ rotation }: { rotation: GossipKeyRotationView }): JSX.Element {
  const { from, to, startedAt, waitingFor } = rotation;
  return (
    <p class="hint">
      Rotation of the gossip key from <code>{from}</code> to <code>{to}</code>, in progress{' '}
      <Lasting since={startedAt} />. {progress(rotation)}
      {waitingFor.length > 0 && <>; waiting for {waitingMembers(rotation)}</>}.
    </p>
  );
}

/** A rotation that needs an operator, with what to do about it. */
function Stuck({ rotation }: { rotation: GossipKeyRotationView }): JSX.Element {
  const { from, to, startedAt, waitingFor } = rotation;
  const offline =
    waitingFor.find(({ why }) => why === 'away') ?? waitingFor.find(({ why }) => why === 'silent');
  const title = (
    <>
      The rotation of the gossip key from <code>{from}</code> to <code>{to}</code> is waiting for{' '}
      {waitingMembers(rotation)}
    </>
  );
  return (
    <Notice tone="warn" title={title}>
      <p>
        In progress <Lasting since={startedAt} />. {progress(rotation)}.{' '}
        {offline === undefined ? (
          'Check the log of the node’s agent.'
        ) : (
          <>
            To continue without {offline.member}: <code>shoal gossip-key ignore {offline.member}</code>
          </>
        )}
      </p>
    </Notice>
  );
}
