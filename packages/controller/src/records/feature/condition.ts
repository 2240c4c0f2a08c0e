import type { CertificateUse, Notice, NoticeSubject } from '@shoal/common';

export type AlertCode =
  | 'access-log-silent'
  | 'backend-down'
  | 'certificate-expiring'
  | 'certificate-refused'
  | 'certificate-renewal-failing'
  | 'change-bad'
  | 'client-errors-high'
  | 'disk-nearly-full'
  | 'errors-high'
  | 'flood-threshold-unused'
  | 'git-blocked'
  | 'instances-missing'
  | 'instances-waiting'
  | 'latency-high'
  | 'memory-nearly-full'
  | 'node-down'
  | 'node-unhealthy'
  | 'provider-failing'
  | 'provider-not-switched'
  | 'service-warning'
  | 'signing-key-unconfirmed'
  | 'task-failed'
  | 'task-missed'
  | 'under-attack'
  | 'under-attack-paused';

/** `critical`: requests fail, or fewer servers than expected answer them. */
export const alertSeverities: Readonly<Record<AlertCode, Notice['severity']>> = {
  'access-log-silent': 'warning',
  'backend-down': 'critical',
  'certificate-expiring': 'warning',
  'certificate-refused': 'warning',
  'certificate-renewal-failing': 'warning',
  'change-bad': 'critical',
  'client-errors-high': 'critical',
  'disk-nearly-full': 'warning',
  'errors-high': 'critical',
  'flood-threshold-unused': 'warning',
  'git-blocked': 'warning',
  'instances-missing': 'warning',
  'instances-waiting': 'warning',
  'latency-high': 'warning',
  'memory-nearly-full': 'warning',
  'node-down': 'critical',
  'node-unhealthy': 'critical',
  'provider-failing': 'warning',
  'provider-not-switched': 'critical',
  'service-warning': 'warning',
  'signing-key-unconfirmed': 'warning',
  'task-failed': 'warning',
  'task-missed': 'warning',
  'under-attack': 'warning',
  'under-attack-paused': 'warning',
};

/** Something that is wrong according to the latest measurements. */
export interface Condition {
  readonly code: AlertCode;
  readonly subject: NoticeSubject & {
    readonly kind: 'node' | 'service' | 'certificate' | 'signing-key' | 'protection' | 'git';
  };
  /** What is wrong, without a full stop. Text from nodes is plain. */
  readonly text: string;
  /** Further sentences, the last one without a full stop. */
  readonly details?: string;
  /** The nodes that measured it. */
  readonly nodes: readonly string[];
  /** Nodes of the servers behind this service that cause it. Absent: none, or not all are in the cluster. */
  readonly backendNodes?: readonly string[];
  /** The revision to restore, with `change-bad`. */
  readonly undo?: number;
  /** With `latency-high`: the usual p95 in seconds. With `client-errors-high`: the usual 2xx per second. */
  readonly usual?: number;
  /** The services that use a certificate, or don't confirm a signing key. */
  readonly usedBy?: readonly CertificateUse[];
  /** With `certificate-expiring`. `days`: the threshold that it has reached; 0: it has expired. */
  readonly expiry?: { readonly at: number; readonly days: number; readonly isImported: boolean };
}

/** Identifies the alert about a condition. */
export function keyOf({ code, subject }: Pick<Condition, 'code' | 'subject'>): string {
  return `${code} ${subject.kind} ${subject.name}`;
}
