import type { ComponentType, JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import type { User } from '../data/api/session.js';
import { cluster, followCluster } from '../data/state/cluster.js';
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
import { ControllersPage } from '../pages/controllers-page.js';
import { EventsPage } from '../pages/events-page.js';
import { GitPage } from '../pages/git-page.js';
import { GossipKeysPage } from '../pages/gossip-keys-page.js';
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
import { NewServicePage, ServiceSettingsPage } from '../pages/service-form-pages.js';
import { ServicePage } from '../pages/service-page.js';
import { ServicesPage } from '../pages/services-page.js';
import { SigningKeysPage } from '../pages/signing-keys-page.js';
import { SingleSignOnPage } from '../pages/single-sign-on-page.js';
import { TokensPage } from '../pages/tokens-page.js';
import { UsersPage } from '../pages/users-page.js';
import { ConnectionBanner } from '../ui/connection-banner.js';
import { RolloutBanner } from '../ui/rollout-banner.js';
import { Warnings } from '../ui/warnings.js';
import { Header, SectionPages } from './header.js';

const routes: readonly (readonly [string, ComponentType<PageProps>])[] = [
  ['', ActivityPage],
  ['/services', ServicesPage],
  ['/catalog', NewServicePage],
  ['/services/:name', ServicePage],
  ['/services/:name/settings', ServiceSettingsPage],
  ['/nodes', NodesPage],
  ['/nodes/:name', NodePage],
  ['/logs', LogsPage],
  ['/additions', AdditionsPage],
  ['/additions/:id', AdditionPage],
  ['/events', EventsPage],
  ['/audit', AuditPage],
  ['/apply', ApplyPage],
  ['/cli-login', CliLoginPage],
  ['/recovery', RecoveryPage],
  ['/revisions', RevisionsPage],
  ['/revisions/:number', RevisionPage],
  ['/rollouts', RevisionsPage],
  ['/rollouts/:revision', RolloutPage],
  ['/git', GitPage],
  ['/blueprints', BlueprintsPage],
  ['/blueprints/:name', BlueprintPage],
  ['/maintenance', MaintenancePage],
  ['/secrets', SecretsPage],
  ['/protection', ProtectionPage],
  ['/certificates', CertificatesPage],
  ['/certificates/:name', CertificatePage],
  ['/alerts', AlertsPage],
  ['/backups', BackupsPage],
  ['/controllers', ControllersPage],
  ['/gossip-keys', GossipKeysPage],
  ['/packages', PackagesPage],
  ['/signing-keys', SigningKeysPage],
  ['/single-sign-on', SingleSignOnPage],
  ['/users', UsersPage],
  ['/tokens', TokensPage],
  ['/api-tokens', ApiTokensPage],
  ['/license', LicensePage],
  ['/account', AccountPage],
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
  return (
    <>
      <a class="skip" href="#main">
        Skip to content
      </a>
      <Header user={user} path={path} />
      <SectionPages user={user} path={path} />
      <ConnectionBanner />
      <LicenseBanner path={path} />
      <RolloutBanner path={path} />
      {(path !== '/' || isEmpty) && <Warnings />}
      <CurrentPage path={path} user={user} />
    </>
  );
}

function CurrentPage({ path, user }: { path: string; user: User }): JSX.Element {
  for (const [pattern, Page] of routes) {
    const params = matchPath(pattern, path);
    if (params !== undefined) return <Page key={path} user={user} params={params} />;
  }
  return <NotFoundPage />;
}
