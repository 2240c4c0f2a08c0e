import type { AlertOperations } from '@shoal/common';
import type { BaseConfig } from '../../base/config/base-config.js';
import { addSeries } from '../../base/metrics/metric-kinds.js';
import { feature } from '../../records/feature/feature.js';
import type { Rows } from '../../records/feature/rows.js';
import type { FollowSettings } from '../../records/settings/feature.js';
import { alertCodes } from './alert-codes.js';
import { alertsKey } from './alert-store.js';
import { Alerts, type AlertsDeps } from './alerts.js';
import { createReceivers } from './delivery/create-receiver.js';
import { type AlertSettings, alertsSection } from './settings.js';

export interface OperationDeps {
  readonly alerts: Pick<Alerts, 'test'>;
}

/** Alerts and their receivers. */
const operations: Rows<AlertOperations, OperationDeps> = {
  'alert.test': {
    summary: 'Send a test message to all receivers of alerts',
    role: 'admin',
    http: { method: 'POST', path: '/alerts/test' },
    audit: { input: () => ({}) },
    run: async (_input, { parts }) => ({ receivers: await parts.alerts.test() }),
  },
};

export interface FeatureDeps extends Omit<AlertsDeps, 'settings' | 'receivers' | 'console' | 'isMuted'> {
  readonly config: BaseConfig & { readonly alerts: AlertSettings };
  readonly consoleAddress: { readonly url: string };
  readonly isLeading: () => boolean;
  readonly followSettings: FollowSettings;
}

export const alerts = feature({
  name: 'alerts',
  alertCodes,
  storeKeys: [alertsKey],
  settings: alertsSection,
  operations,
  async open(deps: FeatureDeps) {
    const configured = ({ alerts: settings }: { readonly alerts: AlertSettings }) => ({
      settings,
      receivers: createReceivers(settings.receivers, deps.now, deps.config.proxy),
      console: () => settings.console?.replace(/\/+$/, '') ?? deps.consoleAddress.url,
    });
    const stored = await deps.followSettings({
      section: alertsSection,
      apply: (config): Promise<void> => alerts.configure(configured(config)),
    });
    const alerts = new Alerts({
      ...deps,
      ...configured(stored ?? deps.config),
      // Alerts change nothing, so a controller on hold still sends them.
      isMuted: () => !deps.isLeading(),
      logger: deps.logger.child({ part: 'alerts' }),
    });
    return {
      parts: { alerts },
      running: alerts,
      metrics(registry) {
        const help = 'Active alerts by code, and by node, service or certificate.';
        addSeries(registry, 'shoal_alerts', help, ['code', 'severity', 'kind', 'name'], () =>
          alerts
            .notices(() => true)
            .map(({ code, severity, subject: { kind, name } }) => [{ code, severity, kind, name }, 1]),
        );
      },
    };
  },
});
