import { groupBy, type Notice, type NoticeCode } from '@shoal/common';
import { type Condition, conditionOf, keyOf } from '../../records/feature/condition.js';
import { alertCodes } from './alert-codes.js';

/** The one rule for what receivers get: whatever the status shows as a problem or a warning. */
function isGrave({ severity }: Pick<Notice, 'severity'>): boolean {
  return severity !== 'info';
}

/**
 * Notices that are stages of one problem, by the code of their common alert. As separate alerts, "the certificate
 * expires" would be sent as resolved when it has expired.
 */
const stages: Partial<Record<NoticeCode, readonly NoticeCode[]>> = {
  'backup-failed': ['backup-overdue'],
  'certificate-expiring': ['certificate-expired'],
  'console-certificate-expiring': ['console-certificate-expired'],
  'data-backup-late': ['data-backup-failed'],
  'disk-nearly-full': ['disk-full'],
  'etcd-certificate-expiring': ['etcd-certificate-expired'],
  'etcd-member-down': ['etcd-no-quorum', 'etcd-unreachable'],
  'etcd-nearly-full': ['etcd-full'],
  'export-behind': ['export-failing'],
  'git-blocked': ['git-commit-waiting', 'git-fetch-failed', 'git-paused'],
  'lease-expired': ['lease-degraded'],
  'license-expiring': ['license-grace', 'license-expired'],
  'node-down': ['node-unreachable'],
  'tunnel-failing': ['network-failing'],
};

function alertCodeOf({ code, subject }: Notice): string {
  // The controller's backups and those of services have this code in common.
  if (code === 'backups-paused') return subject.kind === 'service' ? 'data-backup-late' : 'backup-failed';
  return Object.entries(stages).find(([, later]) => later.includes(code as NoticeCode))?.[0] ?? code;
}

/** The measured alerts about a node know the thresholds, and that a drained node is expected to stop. */
function isMeasured({ code, subject }: Notice): boolean {
  return subject.kind === 'node' && code in alertCodes;
}

/** Notices with the same code and subject, such as those of two exports, as one. */
function joined([first, ...others]: readonly [Notice, ...Notice[]]): Notice {
  if (others.length === 0) return first;
  const { parts: _, ...rest } = others.find(({ severity }) => severity === 'critical') ?? first;
  return { ...rest, text: [first, ...others].map(({ text }) => text).join('. ') };
}

/** The conditions for the grave ones among the notices of the status. */
function noticeConditions(notices: readonly Notice[]): Condition[] {
  const grave = notices.filter((notice) => isGrave(notice) && !notice.isExplained && !isMeasured(notice));
  const byAlert = groupBy(grave, (notice) => keyOf({ code: alertCodeOf(notice), subject: notice.subject }));
  return [...byAlert.values()].map((group) => conditionOf(alertCodeOf(group[0]), joined(group)));
}

/** Both lists, with one condition for each alert. Those of `preferred` win. */
export function mergeConditions(preferred: readonly Condition[], others: readonly Condition[]): Condition[] {
  const keys = new Set(preferred.map(keyOf));
  return [...preferred, ...others.filter((condition) => !keys.has(keyOf(condition)))];
}

/** A check that has failed can't show that its problems have ended, so the earlier conditions stay meanwhile. */
export function nextNoticeConditions(before: readonly Condition[], notices: readonly Notice[]): Condition[] {
  const isIncomplete = notices.some(({ code }) => code === 'check-failed');
  return mergeConditions(noticeConditions(notices), isIncomplete ? before : []);
}
