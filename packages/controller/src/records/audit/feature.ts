import type { AuditOperations } from '@shoal/common';
import type { Registry } from 'prom-client';
import type { BaseConfig } from '../../base/config/base-config.js';
import { addGauge } from '../../base/metrics/metric-kinds.js';
import { checkRange } from '../../base/store/check-range.js';
import { feature } from '../feature/feature.js';
import type { Rows } from '../feature/rows.js';
import { type AuditLog, createAuditLog } from './audit.js';
import { AuditKeeper, type AuditKeeperDeps } from './audit-keeper.js';
import { auditChainKey } from './chain.js';
import { auditPrefix } from './entries.js';
import { type AuditSettings, auditSection } from './settings.js';
import { auditSyslogKey } from './syslog/forwarder.js';

export interface OperationDeps {
  readonly audit: Pick<AuditLog, 'search'>;
  readonly auditKeeper: Pick<AuditKeeper, 'follow' | 'status' | 'verify' | 'accept'>;
}

/** The audit log and its chain. */
const operations: Rows<AuditOperations, OperationDeps> = {
  'audit.list': {
    summary: 'List who changed what, with the outcome; newest first',
    role: 'admin',
    http: { method: 'GET', path: '/audit' },
    run: async (query, { parts, signal }) => {
      checkRange(query.since, query.until);
      return parts.audit.search(query, signal);
    },
  },
  'audit.follow': {
    summary: 'Show new audit entries as they are written',
    role: 'admin',
    http: { method: 'GET', path: '/audit/watch' },
    watch: (input, { parts, signal }) => parts.auditKeeper.follow(input, signal),
  },
  'audit.status': {
    summary: "Show the result of the audit log's last verification, and the state of its export to syslog",
    role: 'admin',
    http: { method: 'GET', path: '/audit/status' },
    run: (_input, { parts }) => parts.auditKeeper.status(),
  },
  'audit.verify': {
    summary: 'Check that no audit entry was changed, removed, inserted or moved',
    role: 'admin',
    http: { method: 'GET', path: '/audit/verify' },
    run: ({ head }, { parts }) => parts.auditKeeper.verify(head),
  },
  'audit.accept': {
    summary: 'Acknowledge the problems that audit.verify found, so that they are no longer reported',
    role: 'admin',
    http: { method: 'POST', path: '/audit/accept' },
    audit: { input: (input) => input },
    run: ({ reason = '' }, { parts, actor }) => parts.auditKeeper.accept(reason, actor),
  },
};

/** Adds the result of the audit log's last check, and the entries that wait for syslog. */
function addAuditMetrics(registry: Registry, audit: AuditKeeper): void {
  addGauge(
    registry,
    'shoal_audit_problems',
    'Problems that the last check of the audit log found.',
    async () => (await audit.status()).check?.problems.length ?? 0,
  );
  addGauge(
    registry,
    'shoal_audit_last_check_timestamp_seconds',
    'When the audit log was last checked; 0 before the first check.',
    async () => ((await audit.status()).check?.at ?? 0) / 1000,
  );
  addGauge(
    registry,
    'shoal_audit_syslog_pending',
    "Audit entries that haven't been sent to syslog yet.",
    async () => (await audit.status()).syslog?.pending ?? 0,
  );
}

export type FeatureDeps = Omit<AuditKeeperDeps, 'retention' | 'syslog'> & {
  readonly config: BaseConfig & { readonly audit?: AuditSettings };
};

export const audit = feature({
  name: 'audit',
  storeKeys: [auditPrefix, auditChainKey, auditSyslogKey],
  settings: auditSection,
  operations,
  open({ config, store, chain, logger, now }: FeatureDeps) {
    const auditKeeper = new AuditKeeper({
      ...config.audit,
      retention: config.retention.audit,
      store,
      chain,
      logger,
      now,
    });
    return {
      parts: { auditKeeper, audit: createAuditLog(store) },
      running: auditKeeper,
      serving: { stop: () => auditKeeper.interrupt() },
      notices: () => auditKeeper.notices(),
      metrics: (registry) => addAuditMetrics(registry, auditKeeper),
    };
  },
});
