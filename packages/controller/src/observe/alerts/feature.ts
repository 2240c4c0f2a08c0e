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
import { type EvidenceDeps, findEvidence } from './incidents/evidence.js';
import { type AlertSettings, alertsSection } from './settings.js';
import { Silences, silencesKey } from './silences.js';
import type { AlertTimeline } from './timeline.js';

export interface OperationDeps {
  readonly alerts: Pick<Alerts, 'test' | 'incidents'>;
  readonly silences: Pick<Silences, 'list' | 'add' | 'remove'>;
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
  'alert.list-incidents': {
    summary: 'List the incidents that last, and the latest that have ended',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/incidents' },
    run: async (_input, { parts }) => ({ incidents: parts.alerts.incidents() }),
  },
  'alert.list-silences': {
    summary: 'List the silences of alerts',
    role: 'viewer',
    scope: 'filtered',
    http: { method: 'GET', path: '/silences' },
    run: async (_input, { parts }) => ({ silences: parts.silences.list() }),
  },
  'alert.silence': {
    summary: 'Stop sending the alerts of a node or a service for some time',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/silences' },
    audit: { input: (input) => input },
    run: (input, { parts, actor }) => parts.silences.add(input, actor.name),
  },
  'alert.unsilence': {
    summary: 'End a silence early',
    role: 'operator',
    scope: 'checked',
    http: { method: 'POST', path: '/silences/:id/remove' },
    audit: { input: (input) => input },
    run: ({ id }, { parts }) => parts.silences.remove(id),
  },
};

export interface FeatureDeps
  extends Omit<AlertsDeps, 'settings' | 'receivers' | 'console' | 'isMuted' | 'silences' | 'findEvidence'> {
  readonly logs: EvidenceDeps['logs'];
  readonly timeline: AlertTimeline & EvidenceDeps['timeline'];
  readonly config: BaseConfig & { readonly alerts: AlertSettings };
  readonly consoleAddress: { readonly url: string };
  readonly isLeading: () => boolean;
  readonly followSettings: FollowSettings;
}

export const alerts = feature({
  name: 'alerts',
  alertCodes,
  storeKeys: [alertsKey, silencesKey],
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
    const known = () => {
      const views = deps.nodes.views();
      return {
        node: views.map(({ name }) => name),
        service: [...new Set(views.flatMap(({ services }) => services.map((one) => one.service)))],
        alert: [...new Set([...Object.keys(deps.alertCodes), ...alerts.sent().map(({ code }) => code)])],
      };
    };
    const silences: Silences = new Silences({ ...deps, known });
    await silences.load();
    const alerts: Alerts = new Alerts({
      ...deps,
      silences: () => silences.list(),
      findEvidence: (incident, since) => findEvidence(incident, since, deps),
      ...configured(stored ?? deps.config),
      // Alerts change nothing, so a controller on hold still sends them.
      isMuted: () => !deps.isLeading(),
      logger: deps.logger.child({ part: 'alerts' }),
    });
    return {
      parts: { alerts, silences },
      notices: () => silences.notices(),
      running: alerts,
      metrics(registry) {
        const help = 'Active alerts by code, and by node, service or certificate.';
        addSeries(registry, 'shoal_alerts', help, ['code', 'severity', 'kind', 'name'], () =>
          alerts
            .sent()
            .map(({ code, severity, subject: { kind, name } }) => [{ code, severity, kind, name }, 1]),
        );
      },
    };
  },
  scoped: ({ alerts, silences }, scope) => ({
    alerts: { test: () => alerts.test(), incidents: () => alerts.incidents(scope) },
    silences: {
      list: () => silences.list(scope),
      add: (input, createdBy) => silences.add(input, createdBy, scope),
      remove: (id) => silences.remove(id, scope),
    },
  }),
});
