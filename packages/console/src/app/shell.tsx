import type { ComponentType, JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import type { User } from '../data/api/session.js';
import { cluster, followCluster } from '../data/state/cluster.js';
import { may } from '../data/state/roles.js';
import { location, matchPath } from '../data/state/router.js';
import type { PageProps } from '../data/state/session.js';
import { useStore } from '../data/state/store.js';
import { LicenseBanner } from '../license/license-banner.js';
import { AccountPage } from '../pages/account-page.js';
import { ActivityPage } from '../pages/activity-page.js';
import { AdditionPage } from '../pages/addition-page.js';
import { AdditionsPage } from '../pages/additions-page.js';
import { AlertsPage } from '../pages/alerts-page.js';
import { ApiTokensPage } from '../pages/api-tokens-page.js';
import { ApplyPage } from '../pages/apply-page.js';
import { AuditPage } from '../pages/audit-page.js';
import { BackupsPage } from '../pages/backups-page.js';
import { BlueprintPage } from '../pages/blueprint-page.js';
import { BlueprintsPage } from '../pages/blueprints-page.js';
import { CertificatePage } from '../pages/certificate-page.js';
import { CertificatesPage } from '../pages/certificates-page.js';
import { CliLoginPage } from '../pages/cli-login-page.js';
import { ClosedPage } from '../pages/closed-page.js';
import { ConsumersPage } from '../pages/consumers-page.js';
import { ControllersPage } from '../pages/controllers-page.js';
import { EventsPage } from '../pages/events-page.js';
import { GitPage } from '../pages/git-page.js';
import { GossipKeysPage } from '../pages/gossip-keys-page.js';
import { IncidentPage } from '../pages/incident-page.js';
import { LicensePage } from '../pages/license-page.js';
import { LogsPage } from '../pages/logs-page.js';
import { MaintenancePage } from '../pages/maintenance-page.js';
import { NodePage } from '../pages/node-page.js';
import { NodesPage } from '../pages/nodes-page.js';
import { NotFoundPage } from '../pages/not-found-page.js';
import { PackagesPage } from '../pages/packages-page.js';
import { ProtectionPage } from '../pages/protection-page.js';
import { RecoveryPage } from '../pages/recovery-page.js';
import { RevisionPage } from '../pages/revision-page.js';
import { RevisionsPage } from '../pages/revisions-page.js';
import { RolloutPage } from '../pages/rollout-page.js';
import { SecretsPage } from '../pages/secrets-page.js';
import { NewServicePage, ServiceSettingsPage, ServiceVariablesPage } from '../pages/service-form-pages.js';
import { ServicePage } from '../pages/service-page.js';
import { ServicesPage } from '../pages/services-page.js';
import { SigningKeysPage } from '../pages/signing-keys-page.js';
import { SingleSignOnPage } from '../pages/single-sign-on-page.js';
import { TokensPage } from '../pages/tokens-page.js';
import { UsersPage } from '../pages/users-page.js';
import { ConnectionBanner } from '../ui/connection-banner.js';
import { isWithin, sectionOf, settings } from '../ui/navigation.js';
import { RolloutBanner } from '../ui/rollout-banner.js';
import { Warnings } from '../ui/warnings.js';
import { DemoBanner } from './demo-banner.js';
import { ErrorBoundary } from './error-boundary.js';
import { Header, SectionPages } from './header.js';
import { SettingsNavigation } from './settings-navigation.js';

/** Each page, with its guide in `docs/`. */
const routes: readonly (readonly [pattern: string, page: ComponentType<PageProps>, guide: string])[] = [
  ['', ActivityPage, 'guides/map.md'],
  ['/services', ServicesPage, 'guides/applications.md'],
  ['/catalog', NewServicePage, 'guides/console.md#add-or-change-a-service'],
  ['/services/:name', ServicePage, 'guides/troubleshooting.md'],
  ['/services/:name/variables', ServiceVariablesPage, 'guides/console.md#release-a-service'],
  ['/services/:name/settings', ServiceSettingsPage, 'guides/console.md#add-or-change-a-service'],
  ['/nodes', NodesPage, 'guides/hosts.md'],
  ['/nodes/:name', NodePage, 'guides/troubleshooting.md#what-a-nodes-status-means'],
  ['/logs', LogsPage, 'guides/logs.md'],
  ['/additions', AdditionsPage, 'guides/hosts.md#from-the-console'],
  ['/additions/:id', AdditionPage, 'guides/hosts.md#from-the-console'],
  ['/events', EventsPage, 'guides/troubleshooting.md'],
  ['/audit', AuditPage, 'guides/audit.md'],
  ['/apply', ApplyPage, 'guides/rollouts.md#make-a-change'],
  ['/cli-login', CliLoginPage, 'guides/cli-login.md#log-in-from-the-command-line'],
  ['/recovery', RecoveryPage, 'guides/restore.md#when-nodes-are-ahead-of-the-controller'],
  ['/revisions', RevisionsPage, 'guides/rollouts.md'],
  ['/revisions/:number', RevisionPage, 'guides/undo.md'],
  ['/rollouts', RevisionsPage, 'guides/rollouts.md'],
  ['/rollouts/:revision', RolloutPage, 'guides/rollouts.md'],
  ['/git', GitPage, 'guides/git.md'],
  ['/blueprints', BlueprintsPage, 'reference/blueprints.md'],
  ['/blueprints/:name', BlueprintPage, 'reference/parameters.md'],
  ['/maintenance', MaintenancePage, 'guides/system-updates.md'],
  ['/secrets', SecretsPage, 'guides/secrets.md'],
  ['/consumers', ConsumersPage, 'guides/consumers.md'],
  ['/protection', ProtectionPage, 'guides/bans.md'],
  ['/certificates', CertificatesPage, 'guides/https.md'],
  ['/certificates/:name', CertificatePage, 'guides/https.md'],
  ['/incidents/:id', IncidentPage, 'guides/incidents.md'],
  ['/alerts', AlertsPage, 'guides/alerts.md'],
  ['/backups', BackupsPage, 'guides/backups.md'],
  ['/controllers', ControllersPage, 'guides/controllers.md'],
  ['/gossip-keys', GossipKeysPage, 'guides/gossip-keys.md'],
  ['/packages', PackagesPage, 'guides/offline.md'],
  ['/signing-keys', SigningKeysPage, 'guides/signing-keys.md'],
  ['/single-sign-on', SingleSignOnPage, 'guides/single-sign-on.md'],
  ['/users', UsersPage, 'guides/people.md#users'],
  ['/tokens', TokensPage, 'guides/hosts.md#without-ssh'],
  ['/api-tokens', ApiTokensPage, 'reference/api.md#api-tokens'],
  ['/license', LicensePage, 'guides/licensing.md'],
  ['/account', AccountPage, 'guides/account.md'],
];

/** The frame around every page after the login. It keeps the live connection open. */
export function Shell({ user }: { user: User }): JSX.Element {
  const { path } = useStore(location);
  // With nodes, the first page shows the warnings itself.
  const isEmpty = useStore(cluster, ({ loaded, nodes }) => loaded && nodes.size === 0);
  useEffect(() => {
    const abort = new AbortController();
    followCluster(abort.signal);
    return () => abort.abort();
  }, [user.name]);
  const [pattern = '', Page = NotFoundPage, guide = 'guides/console.md'] =
    routes.find(([one]) => matchPath(one, path) !== undefined) ?? [];
  const isSettings = sectionOf(path) === settings;
  const closed = settings.pages?.find((page) => isWithin(path, page) && !may(user.role, page.role));
  return (
    <>
      <a class="skip" href="#main">
        Skip to content
      </a>
      <Header user={user} path={path} guide={guide} />
      {!isSettings && <SectionPages user={user} path={path} />}
      <ConnectionBanner />
      <DemoBanner />
      <LicenseBanner path={path} />
      <RolloutBanner path={path} />
      {(path !== '/' || isEmpty) && <Warnings />}
      <div class={isSettings ? 'with-sidebar' : undefined} key={path}>
        {isSettings && <SettingsNavigation user={user} path={path} />}
        <ErrorBoundary>
          {closed ? (
            <ClosedPage page={closed} />
          ) : (
            <Page user={user} params={matchPath(pattern, path) ?? {}} />
          )}
        </ErrorBoundary>
      </div>
    </>
  );
}
