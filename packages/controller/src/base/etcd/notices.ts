import { createNotice, type Notice, type NoticeCode, type ShoalError } from '@shoal/common';
import type { EtcdSettings } from '../config/store-settings.js';
import type { Credentials } from './credentials.js';
import { expiredError, fullError, listCauses, outageError } from './errors.js';

/** What one endpoint reported. */
export interface MemberHealth {
  readonly endpoint: string;
  readonly reachable: boolean;
  /** Whether it leads etcd's members. */
  readonly leader: boolean;
  readonly version: string | null;
  readonly sizeBytes: number | null;
  /** Whether the alarm for the space quota is on. */
  readonly full: boolean;
  /** Why it can't be used. */
  readonly problem: string | null;
}

/** The state of etcd as one controller sees it. Null: unknown. */
export interface EtcdMeasurements {
  readonly members: readonly MemberHealth[];
  readonly quorum: boolean;
  /** Of the largest member. */
  readonly sizeBytes: number | null;
  readonly quotaBytes: number | null;
  /** Median of this controller's last writes. */
  readonly writeMs: number | null;
  /** Of the client certificate, ms since 1970. */
  readonly certificateExpiresAt: number | null;
}

const subject = { kind: 'controller', name: '' } as const;
const slowMs = 150;
const nearlyFull = 0.8;
const certificateWarningMs = 14 * 24 * 3_600_000;

const mebibytes = (bytes: number): number => Math.round(bytes / 1024 ** 2);
const warning = (code: NoticeCode, text: string): Notice =>
  createNotice({ code, severity: 'warning', subject, text });
const critical = (code: NoticeCode, { message, hint }: ShoalError): Notice =>
  createNotice({
    code,
    severity: 'critical',
    subject,
    text: `${message}. ${hint}`.replace(/\.$/, ''),
  });

function memberNotices({ members, quorum }: EtcdMeasurements): Notice[] {
  const causes = new Map(
    members.flatMap(({ endpoint, problem }) => (problem === null ? [] : [[endpoint, problem]])),
  );
  if (!quorum) {
    const error = outageError(causes);
    return [critical(error.reason === 'etcd-no-quorum' ? error.reason : 'etcd-unreachable', error)];
  }
  if (causes.size === 0) return [];
  return [
    warning(
      'etcd-member-down',
      `etcd is missing ${causes.size} of ${members.length} members (${listCauses(causes)}). Changes need more than half of them`,
    ),
  ];
}

function spaceNotices({ members, sizeBytes, quotaBytes }: EtcdMeasurements): Notice[] {
  if (members.some(({ full }) => full)) return [critical('etcd-full', fullError())];
  if (sizeBytes === null || quotaBytes === null || sizeBytes < nearlyFull * quotaBytes) return [];
  return [
    warning(
      'etcd-nearly-full',
      `etcd uses ${mebibytes(sizeBytes)} of ${mebibytes(quotaBytes)} MiB, and will refuse all changes at its quota. Check that it runs with --auto-compaction-retention=10m, then run etcdctl defrag --cluster`,
    ),
  ];
}

function speedNotices({ writeMs }: EtcdMeasurements): Notice[] {
  if (writeMs === null || writeMs < slowMs) return [];
  return [
    warning(
      'etcd-slow',
      `etcd takes ${writeMs} ms per write, which slows down changes and rollouts. Check its disks and the network between its members`,
    ),
  ];
}

function certificateNotices(
  settings: EtcdSettings,
  { issuedAt, expiresAt }: Credentials,
  now: number,
): Notice[] {
  if (issuedAt === undefined || expiresAt === undefined) return [];
  if (expiresAt < now) return [critical('etcd-certificate-expired', expiredError(settings, expiresAt))];
  // Short-lived certificates are usually renewed when a third of their time is left.
  if (expiresAt - now > Math.min(certificateWarningMs, (expiresAt - issuedAt) / 4)) return [];
  return [
    warning(
      'etcd-certificate-expiring',
      `The client certificate for etcd, ${settings.certificateFile}, expires on ${new Date(expiresAt).toISOString().slice(0, 10)}. Replace it and its key; no restart is needed`,
    ),
  ];
}

/** What is wrong with etcd, or will be soon. */
export function etcdNotices(
  measured: EtcdMeasurements,
  settings: EtcdSettings,
  credentials: Credentials,
  now: number,
): Notice[] {
  return [
    ...certificateNotices(settings, credentials, now),
    ...memberNotices(measured),
    ...spaceNotices(measured),
    ...speedNotices(measured),
  ];
}
