import type { LicenseView, NodeLeaseView, NodeView } from '@shoal/common';
import type { JSX } from 'preact';
import { count } from '../data/lib/format.js';
import { isLapsed, leaseLeft } from '../data/lib/license-words.js';
import { absoluteTime } from '../data/lib/time.js';
import { clock } from '../data/state/clock.js';
import { cluster } from '../data/state/cluster.js';
import { useStore } from '../data/state/store.js';
import { Notice } from '../ui/notice.js';
import { Badge, type Look, look, WordBadge } from '../ui/status.js';

const licenseLooks: Readonly<Record<LicenseView['status'], Look>> = {
  active: look('good', 'check', 'active', 'The license is in force'),
  expiring: look('warn', 'behind', 'expires soon', 'The license expires soon; install a new one'),
  grace: look(
    'bad',
    'alert',
    'in grace period',
    'The license has expired, but stays in force during its grace period',
  ),
  expired: look('bad', 'cross', 'expired', 'The license has expired; the free tier applies'),
  'not-yet-valid': look('warn', 'behind', 'not valid yet', 'The license isn’t in force yet'),
  refused: look('bad', 'cross', 'refused', 'No license is valid; the free tier applies'),
  none: look('quiet', 'dot', 'no license', 'The free tier applies'),
};

const leaseLooks: Readonly<Record<NodeLeaseView['state'], Look>> = {
  active: look('good', 'check', 'active', 'The node has a valid license lease'),
  warning: look(
    'warn',
    'behind',
    'warning',
    'Less than half of the lease term is left, or the license expires soon',
  ),
  expired: look(
    'bad',
    'alert',
    'expired',
    'The lease has expired, but its limits apply until its grace period ends',
  ),
  degraded: look(
    'bad',
    'down',
    'degraded',
    'The free tier’s limits apply, and the node is out of the gossip and gets no new configuration; services keep running',
  ),
  restored: look('busy', 'sync', 'restored', 'The node has a new lease and is returning to normal'),
};

/** A valid lease for the free tier, because the license has expired or was refused. */
const lapsedLook: Look = look(
  'warn',
  'behind',
  'free tier',
  'The lease has the free tier’s limits, because no license is in force',
);

export function LicenseBadge({ status }: { status: LicenseView['status'] }): JSX.Element {
  return <Badge shown={licenseLooks[status]} />;
}

/**
 * The state of a node's lease and the time left, with the exact expiry on hover. For an offline node, the
 * last known state.
 */
export function Lease({
  node: { lease, connected },
}: {
  node: Pick<NodeView, 'lease' | 'connected'>;
}): JSX.Element {
  const now = useStore(clock);
  const lapsed = useLapsed();
  if (lease === null) return <span class="muted">–</span>;
  const left = leaseLeft(lease, now);
  const { tier, state, expiresAt } = lease;
  return (
    <span class="lease">
      {connected ? <Badge shown={leaseLook(lease, lapsed)} /> : <WordBadge word={state} stale />}
      <span class="hint" title={expiresAt === null ? tier : `${tier}, expires ${absoluteTime(expiresAt)}`}>
        {left ?? 'no lease'}
      </span>
    </span>
  );
}

function leaseLook({ tier, state }: NodeLeaseView, lapsed: boolean): Look {
  return lapsed && state === 'active' && tier === 'free' ? lapsedLook : leaseLooks[state];
}

function useLapsed(): boolean {
  return useStore(cluster, ({ status }) => status !== null && isLapsed(status.license));
}

/** Whether any node's lease needs attention. */
export function useLeaseProblem(): boolean {
  const lapsed = useLapsed();
  const isInactive = useStore(cluster, ({ nodes }) =>
    [...nodes.values()].some(({ lease }) => lease !== null && lease.state !== 'active'),
  );
  return lapsed || isInactive;
}

/** The number of leases in each state. */
export function LeaseCounts({ nodes }: { nodes: readonly Pick<NodeView, 'lease'>[] }): JSX.Element {
  const lapsed = useLapsed();
  const looks = nodes.flatMap(({ lease }) => (lease === null ? [] : [leaseLook(lease, lapsed)]));
  const states = [...Object.values(leaseLooks), lapsedLook].flatMap((shown) => {
    const number = looks.filter((one) => one === shown).length;
    return number === 0 ? [] : [{ ...shown, word: `${number} ${shown.word}` }];
  });
  const unknown = nodes.filter(({ lease }) => lease === null).length;
  return (
    <p class="leases">
      {states.map((shown) => (
        <Badge key={shown.word} shown={shown} />
      ))}
      {unknown > 0 && <span class="muted">no report from {count(unknown, 'node')} yet</span>}
    </p>
  );
}

/** Explains on a node's page that its lease has expired. */
export function LeaseNotice({ node: { lease } }: { node: Pick<NodeView, 'lease'> }): JSX.Element | null {
  if (lease === null || (lease.state !== 'expired' && lease.state !== 'degraded')) return null;
  return (
    <Notice tone="bad" title={lease.state === 'expired' ? 'The lease has expired.' : 'The node is degraded.'}>
      <p>
        {leaseLooks[lease.state].meaning}. The node gets a new lease within seconds once it reaches the
        controller and the license is valid.
      </p>
    </Notice>
  );
}
