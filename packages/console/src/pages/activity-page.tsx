import type { ServiceSummary } from '@shoal/common';
import { newLeaderText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { count } from '../data/lib/format.js';
import { cluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { JoinHelp } from '../nodes/join-help.js';
import { Checklist } from '../observe/activity/checklist.js';
import { verdictOf } from '../observe/activity/verdict.js';
import { OtherNotices, VerdictDetails, VerdictTitle } from '../observe/activity/verdict-head.js';
import { OpenIncidents } from '../observe/alerts/open-incidents.js';
import { RecentEvents } from '../observe/events/recent-events.js';
import { MapPanel } from '../observe/map/map-panel.js';
import { useTopology } from '../observe/map/use-topology.js';
import { useServices } from '../observe/services/use-services.js';
import { linkDivisions, TrafficPanel } from '../observe/traffic/traffic-panel.js';
import { useDisconnected } from '../ui/connection-banner.js';
import { Link } from '../ui/link.js';
import { ErrorNotice } from '../ui/notice.js';
import { Loading, Page } from '../ui/page.js';
import { UnlessScoped } from '../ui/unless-scoped.js';

/** The first page: whether all is well, the map, and the traffic. */
export function ActivityPage({ user }: PageProps): JSX.Element {
  const status = useStore(cluster, (state) => state.status);
  const loaded = useStore(cluster, (state) => state.loaded);
  const nodes = useStore(cluster, (state) => state.nodes.size);
  const topology = useTopology();
  const disconnected = useDisconnected();
  // The rest of the page follows the map: its requests would delay the map, and the map would push it down.
  const hasMap = topology.data !== undefined || topology.error !== undefined;
  const { data: services, error } = useServices(hasMap);
  const verdict = useMemo(
    () => (status === null ? undefined : verdictOf(status, services)),
    [status, services],
  );
  if (verdict === undefined || !loaded) {
    return (
      <Page title="Activity">
        <Loading what="the cluster" />
      </Page>
    );
  }
  const setsUp = may(user.role, 'admin') && user.scope === undefined;
  const checklist = setsUp && services !== undefined && <Checklist services={services} />;
  if (nodes === 0) {
    return (
      <Page title="Activity">
        {checklist}
        <JoinHelp />
      </Page>
    );
  }
  // After an error, the controller still answers, so the problems that it reports are current.
  const isUnknown =
    disconnected || (topology.isStale && (topology.error === undefined || verdict.tone === 'good'));
  const isEmpty = services?.length === 0;
  return (
    <Page
      title={verdict.problems === 0 ? 'Activity' : count(verdict.problems, 'problem')}
      {...(isUnknown
        ? { heading: 'The current state is unknown' }
        : {
            heading: <VerdictTitle verdict={verdict} />,
            highlight: {
              tone: verdict.tone,
              details: <VerdictDetails verdict={verdict} services={services} />,
            },
          })}
    >
      {topology.data?.vertices.length !== 0 && <MapPanel topology={topology} />}
      {services?.[0]?.trafficSince !== undefined && <p class="hint">{newLeaderText}</p>}
      {status?.causes && <OpenIncidents />}
      {!isUnknown && <OtherNotices verdict={verdict} />}
      {checklist}
      {isEmpty ? (
        <UnlessScoped what="services">
          <p class="empty">
            {count(nodes, 'node')} joined, and nothing runs there yet. To run the first service,{' '}
            <Link to="/catalog">choose it from the catalog</Link>.
          </p>
        </UnlessScoped>
      ) : (
        hasMap && (
          <TrafficPanel
            divisions={[
              'all',
              'service',
              'node',
              'backend',
              'route',
              'client',
              ...(services?.some(({ hasCalls }) => hasCalls) ? linkDivisions : []),
            ]}
            empty={<WithoutRequests services={services ?? []} />}
          />
        )
      )}
      {error !== undefined && <ErrorNotice error={error} />}
      {hasMap && <RecentEvents limit={8} />}
    </Page>
  );
}

/** Why there may be no requests, and what to do. */
function WithoutRequests({ services }: { services: readonly ServiceSummary[] }): JSX.Element {
  if (services.some(({ hasTraffic }) => hasTraffic)) {
    return <p>Requests appear here within two seconds. For earlier ones, choose a longer period.</p>;
  }
  return (
    <p>None of the services reports its requests. Open one of them on the map to see how to change that.</p>
  );
}
