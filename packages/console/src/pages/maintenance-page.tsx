import type { MaintenanceRunView } from '@shoal/common';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { call } from '../data/api/operations.js';
import { usePoll } from '../data/lib/use-poll.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { HostUpdates } from '../nodes/maintenance/host-updates.js';
import { RunPanel } from '../nodes/maintenance/run-panel.js';
import { UpgradePanel } from '../nodes/upgrade/upgrade-panel.js';
import { ErrorNotice } from '../ui/notice.js';
import { Page } from '../ui/page.js';

const pollMs = 2000;

/** The hosts' versions and pending updates, and the current system updates, upgrades and restarts. */
export function MaintenancePage({ user }: PageProps): JSX.Element {
  const [requests, setRequests] = useState(0);
  const { data, error } = usePoll((signal) => call('maintenance.get', {}, signal), pollMs, [requests]);
  const runs = [data?.run ?? [], data?.others ?? []].flat().sort((a, b) => b.id - a.id);
  const nodes = useStore(cluster, (state) => state.nodes);
  const isOnEtcd = useStore(cluster, (state) => state.status?.controllers !== undefined);
  const isInScope = (run: MaintenanceRunView) =>
    user.scope === undefined || (run.kind !== 'upgrade' && run.nodes.every(({ node }) => nodes.has(node)));
  const controls = {
    mayChange: may(user.role, 'operator') && user.scope?.services === undefined,
    onChange: () => setRequests((count) => count + 1),
  };
  return (
    <Page title="Maintenance">
      {error !== undefined && <ErrorNotice error={error} />}
      {runs.map((run) => (
        <RunPanel key={run.id} run={run} {...controls} mayChange={controls.mayChange && isInScope(run)} />
      ))}
      <UpgradePanel isOnEtcd={isOnEtcd} isAdmin={may(user.role, 'admin')} />
      <HostUpdates
        isBusy={runs.some(({ kind, endedAt }) => kind !== 'service' && endedAt === null)}
        {...controls}
      />
    </Page>
  );
}
