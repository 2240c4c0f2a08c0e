import type { NodeView } from '@shoal/common';
import type { JSX } from 'preact';
import { call } from '../data/api/operations.js';
import { useRequest } from '../data/lib/use-request.js';
import { clock } from '../data/state/clock.js';
import { useStore } from '../data/state/store.js';
import { ErrorNotice, Notice } from '../ui/notice.js';

/** Says that a node's certificate has expired. Administrators can readmit the node. */
export function ExpiryNotice({ node, isAdmin }: { node: NodeView; isAdmin: boolean }): JSX.Element | null {
  const { busy, error, run } = useRequest();
  const now = useStore(clock);
  if (node.connected || node.certificateExpiresAt >= now) return null;
  if (node.isReadmitted)
    return (
      <Notice tone="busy" title="The node is readmitted.">
        <p>Its agent will renew the expired certificate when it connects.</p>
      </Notice>
    );
  const readmit = () => run(async () => void (await call('node.readmit', { names: [node.name] })));
  return (
    <Notice tone="bad" title="The node is locked out.">
      <p>
        Its certificate has expired, so it can’t connect.{' '}
        {isAdmin ? 'Readmit it if you still trust its host.' : 'An administrator can readmit it.'}
      </p>
      {error !== undefined && <ErrorNotice error={error} />}
      {isAdmin && (
        <div class="actions">
          <button type="button" class="button" disabled={busy} onClick={() => void readmit()}>
            {busy ? 'Readmitting…' : 'Readmit'}
          </button>
        </div>
      )}
    </Notice>
  );
}
