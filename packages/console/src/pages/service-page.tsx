import type { ServiceView } from '@shoal/common';
import { causesFirst, newLeaderText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { releasedWith } from '../changes/releases/builds.js';
import { DeployButton } from '../changes/releases/deploy-button.js';
import { ReleaseHistory } from '../changes/releases/release-history.js';
import { RollBackButton } from '../changes/releases/roll-back-button.js';
import { useReleases, useSettings } from '../changes/releases/use-releases.js';
import { VariablesPanel } from '../changes/releases/variables-panel.js';
import { call } from '../data/api/operations.js';
import { usePoll } from '../data/lib/use-poll.js';
import { may } from '../data/state/roles.js';
import { logsPath, servicePath } from '../data/state/router.js';
import { type PageProps, useRights } from '../data/state/session.js';
import { RoutesPanel } from '../edge/routes/routes-panel.js';
import { OpenIncidents } from '../observe/alerts/open-incidents.js';
import { RecentEvents } from '../observe/events/recent-events.js';
import { ServiceMap } from '../observe/map/map-panel.js';
import { AboutService } from '../observe/services/about-service.js';
import { AccessPanel } from '../observe/services/access-panel.js';
import { ActionsPanel } from '../observe/services/actions-panel.js';
import { BackendTable } from '../observe/services/backend-table.js';
import { BackupPanel } from '../observe/services/backup-panel.js';
import { ServiceBadge } from '../observe/services/badges.js';
import { ControlButton } from '../observe/services/control-button.js';
import { groupBackends } from '../observe/services/group-backends.js';
import { MemberTable } from '../observe/services/member-table.js';
import { MetricsPanel } from '../observe/services/metrics-panel.js';
import { NoAccessLog } from '../observe/services/no-access-log.js';
import { RemoveButton } from '../observe/services/remove-button.js';
import { ReportsPanel } from '../observe/services/reports-panel.js';
import { ScaleButton } from '../observe/services/scale-button.js';
import { TasksPanel } from '../observe/services/tasks-panel.js';
import { servicesEveryMs } from '../observe/services/use-services.js';
import { TopGroups } from '../observe/traffic/top-groups.js';
import { linkDivisions, TrafficPanel } from '../observe/traffic/traffic-panel.js';
import { Link } from '../ui/link.js';
import { ErrorNotice } from '../ui/notice.js';
import { NoticeList } from '../ui/notice-list.js';
import { Loading, Page } from '../ui/page.js';

/** One service, live: its releases, where its requests come from, its nodes, and its backends. */
export function ServicePage({ params }: PageProps): JSX.Element {
  const name = params['name'] ?? '';
  const { data, error } = usePoll((signal) => call('service.get', { name }, signal), servicesEveryMs, [name]);
  // The service can be removed while its page is open.
  if (data === undefined || error?.code === 'not_found') {
    return (
      <Page title={name}>
        {error === undefined ? (
          <Loading what="the service" />
        ) : (
          <ErrorNotice error={error}>
            <p>
              <Link to="/services">Show all services</Link>
            </p>
          </ErrorNotice>
        )}
      </Page>
    );
  }
  return <ServiceContent key={data.name} service={data} />;
}

function ServiceContent({ service }: { service: ServiceView }): JSX.Element {
  const mayChange = may(useRights().role, 'operator');
  const { name, blueprint, hasTraffic, hasCalls } = service;
  const releases = useReleases(name);
  const { data: history, error } = releases;
  const settings = useSettings(service, releases);
  const { front, behind } = useMemo(() => {
    const all = groupBackends(service.backends);
    return {
      front: all.filter(({ balancer }) => balancer !== name),
      behind: all.filter(({ balancer }) => balancer === name),
    };
  }, [service, name]);
  return (
    <Page
      title={name}
      heading={
        <>
          {name} <ServiceBadge service={service} />
        </>
      }
      actions={
        <>
          <DeployButton service={name} settings={settings} />
          {history?.previous !== undefined && <RollBackButton service={name} revision={history.previous} />}
          {mayChange && (
            <Link to={`${servicePath(name)}/settings`} class="button">
              Change settings
            </Link>
          )}
          <ControlButton service={service} />
          {service.count !== undefined && <ScaleButton service={name} count={service.count} />}
          <Link to={logsPath(name)} class="button">
            Logs
          </Link>
          <RemoveButton service={name} />
        </>
      }
    >
      <NoticeList notices={causesFirst(service)} />
      {service.causes && <OpenIncidents service={name} />}
      <div class="columns">
        <AboutService
          service={service}
          current={history?.releases.find(({ isCurrent }) => isCurrent)}
          releasedWith={settings.data ? releasedWith(settings.data.spec, name) : []}
        />
        <VariablesPanel service={name} settings={settings} />
        <AccessPanel service={name} />
        <BackupPanel service={name} />
      </div>
      <RoutesPanel service={name} />
      {error !== undefined && <ErrorNotice error={error} />}
      {history && <ReleaseHistory service={name} newest={history} />}
      {service.trafficSince !== undefined && <p class="hint">{newLeaderText}</p>}
      <ServiceMap service={name} />
      {hasTraffic || hasCalls ? (
        <TrafficPanel
          service={name}
          divisions={
            hasTraffic
              ? ['all', 'node', 'backend', 'route', 'client', ...(hasCalls ? linkDivisions : [])]
              : linkDivisions
          }
          empty={<p>Charts appear with the first request.</p>}
        />
      ) : (
        <NoAccessLog blueprint={blueprint} />
      )}
      <section aria-labelledby="members">
        <h2 id="members" class="table-title">
          Nodes
        </h2>
        {service.nodes.length === 0 ? (
          <p class="empty">
            {service.count === 0
              ? 'Its count is 0.'
              : 'The spec places this service on no node that has joined.'}
          </p>
        ) : (
          <MemberTable service={service} />
        )}
      </section>
      <TasksPanel service={name} />
      <ActionsPanel service={service} />
      <ReportsPanel service={name} reports={service.reports ?? []} />
      <MetricsPanel service={service} />
      {behind.length > 0 && (
        <section aria-labelledby="behind">
          <h2 id="behind" class="table-title">
            Backends
          </h2>
          <BackendTable caption={`Backends of ${name}`} backends={behind} />
        </section>
      )}
      {front.length > 0 && (
        <section aria-labelledby="front">
          <h2 id="front" class="table-title">
            As load balancers {hasCalls && 'and callers '}see it
          </h2>
          <BackendTable caption={`Load balancers’ view of ${name}`} backends={front} withBalancer />
        </section>
      )}
      {hasTraffic && (
        <div class="columns">
          <TopGroups title="Where requests come from" service={name} by="client" />
          <TopGroups title="Top routes" service={name} by="route" />
        </div>
      )}
      <RecentEvents service={name} limit={8} />
    </Page>
  );
}
