import type { Registry } from 'prom-client';
import type { AuditKeeper } from '../../records/audit/audit-keeper.js';
import { addGauge } from './metric-kinds.js';

/** Adds the result of the audit log's last check, and the entries that wait for syslog. */
export function addAuditMetrics(registry: Registry, audit: Pick<AuditKeeper, 'status'>): void {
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
