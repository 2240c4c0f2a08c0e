import { addNoticeCount } from '../../base/metrics/metric-kinds.js';
import { feature } from '../../records/feature/feature.js';
import type { FollowSettings } from '../../records/settings/feature.js';
import { ClusterKeycloak, type ClusterKeycloakDeps } from './cluster-keycloak.js';
import type { SsoDeps } from './deps.js';
import { ssoClientKey } from './registration.js';
import { addSsoRoutes, type SsoRoutesDeps } from './routes.js';
import { type SsoSettings, ssoSection } from './settings.js';
import { SignOn } from './sign-on.js';

export interface FeatureDeps extends SsoRoutesDeps, ClusterKeycloakDeps {
  readonly config: { readonly sso?: SsoSettings };
  readonly sealingKey: SsoDeps['key'];
  readonly followSettings: FollowSettings;
}

/** Single sign-on. It has routes instead of operations, because its callers aren't logged in yet. */
export const sso = feature({
  name: 'single sign-on',
  storeKeys: [ssoClientKey],
  settings: ssoSection,
  async open(deps: FeatureDeps) {
    const sso = new SignOn({ ...deps, key: deps.sealingKey, keycloak: new ClusterKeycloak(deps) });
    const stored = await deps.followSettings({
      section: ssoSection,
      // Otherwise another issuer could be sent the secret from the host's file.
      together: 'all',
      check: (config, actor) => sso.checkChange(config.sso, actor),
      apply: (config) => sso.configure(config.sso),
    });
    await sso.configure((stored ?? deps.config).sso);
    const notices = () => sso.current?.notices() ?? [];
    const help = "1 while the single sign-on provider can't confirm logins.";
    return {
      parts: { sso },
      serving: sso,
      routes: (app) => addSsoRoutes(app, sso, deps),
      notices,
      metrics: (registry) => addNoticeCount(registry, 'shoal_sso_failing', help, /^sso-failing$/, notices),
    };
  },
});
