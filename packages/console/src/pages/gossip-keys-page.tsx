import type { GossipKeysView, GossipKeyView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { DialogButton } from '../ui/dialog-button.js';
import { GossipKeyLine } from '../ui/gossip-key-line.js';
import { Page } from '../ui/page.js';
import { type Column, Table } from '../ui/table.js';
import { Time } from '../ui/text.js';

const columns: readonly Column<GossipKeyView>[] = [
  { heading: 'Fingerprint', kind: 'name', cell: ({ fingerprint }) => <code>{fingerprint}</code> },
  { heading: 'State', cell: ({ state }) => state },
  { heading: 'Created', cell: ({ createdAt }) => <Time at={createdAt} /> },
  { heading: 'Held by', kind: 'number', cell: ({ heldBy }) => heldBy },
  { heading: 'Used by', kind: 'number', cell: ({ usedBy }) => usedBy },
];

/** The keys that encrypt the gossip, and their rotation. */
export function GossipKeysPage({ user }: PageProps): JSX.Element {
  const view = useStore(cluster, (state) => state.gossipKeys);
  const mayChange = view?.encrypted === true && may(user.role, 'admin');
  return (
    <Page title="Gossip keys" actions={mayChange ? <Actions view={view} /> : undefined}>
      <p class="lead muted">
        Nodes and controllers encrypt their health checks of each other with a shared key.
      </p>
      {view?.encrypted === false && (
        <p class="empty">
          Gossip isn’t encrypted, because <code>gossip.encrypt</code> is off in controller.yaml.
        </p>
      )}
      <GossipKeyLine />
      {view?.encrypted === true && (
        <Table
          caption="Gossip keys"
          columns={columns}
          rows={view.keys}
          rowKey={({ fingerprint }) => fingerprint}
        />
      )}
    </Page>
  );
}

function Actions({ view: { rotation } }: { view: GossipKeysView }): JSX.Element {
  if (rotation === null || rotation.endedAt !== null) {
    return (
      <DialogButton
        key="rotate"
        label="Rotate"
        subject="the gossip key"
        submit={() => call('gossip-key.rotate', {})}
      >
        <p>All members get a new key, switch to it, and remove the old one. Services aren’t affected.</p>
      </DialogButton>
    );
  }
  const nodes = rotation.waitingFor
    .filter(({ why }) => why === 'away' || why === 'silent')
    .map(({ member }) => member);
  return (
    <>
      {nodes.length > 0 && (
        <DialogButton
          label="Continue"
          subject="without these nodes"
          submit={() => call('gossip-key.ignore', { nodes })}
        >
          <p>The rotation stops waiting for {nodes.join(', ')}. They get the new key when they reconnect.</p>
        </DialogButton>
      )}
      <DialogButton label="Abort" subject="the rotation" submit={() => call('gossip-key.abort', {})}>
        <p>The old and the new key stay installed.</p>
      </DialogButton>
    </>
  );
}
