import { addNoticeCount } from '../../base/metrics/metric-kinds.js';
import { feature } from '../../records/feature/feature.js';
import type { SsoComponents } from './components.js';
import { type SsoSettings, ssoSection } from './settings.js';
import { openSingleSignOn } from './single-sign-on.js';

export interface Needs extends Omit<SsoComponents, 'settings' | 'key'> {
  readonly config: { readonly sso?: SsoSettings };
  readonly sealingKey: SsoComponents['key'];
}

/** Single sign-on. It has routes instead of operations, because its callers aren't logged in yet. */
export const sso = feature({
  name: 'single sign-on',
  settings: ssoSection,
  async open(needs: Needs) {
    const sso = await openSingleSignOn(needs.config.sso, { ...needs, key: needs.sealingKey });
    const notices = () => sso?.notices() ?? [];
    const help = "1 while the single sign-on provider can't confirm logins.";
    return {
      parts: { sso },
      serving: sso,
      notices,
      metrics: (registry) => addNoticeCount(registry, 'shoal_sso_failing', help, /^sso-failing$/, notices),
    };
  },
});
