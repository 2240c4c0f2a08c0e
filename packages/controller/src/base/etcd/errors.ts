import { type ServiceError, status } from '@grpc/grpc-js';
import { messageOf, ShoalError } from '@shoal/common';
import { type EtcdSettings, prefixOf } from '../config/store-settings.js';

const detailsOf = (thrown: unknown): string => (thrown as ServiceError).details ?? messageOf(thrown);

/** Whether an error has this reason. */
export function hasReason(thrown: unknown, reason: string): boolean {
  return ShoalError.is(thrown) && thrown.reason === reason;
}

/** Whether a new login will help. */
export function isStaleToken(thrown: unknown): boolean {
  return /invalid auth token|revision (of auth store|in header) is old/.test(detailsOf(thrown));
}

/** Whether the user lacks the permission. */
export function isDenied(thrown: unknown): boolean {
  return detailsOf(thrown).includes('permission denied');
}

/** Whether a failed request may have been applied, or may still be. */
export function mayHaveArrived(thrown: unknown): boolean {
  return !/^No connection established|^Name resolution failed|etcdserver: no leader/.test(detailsOf(thrown));
}

const freeSpaceHint =
  'Run etcdctl compact REVISION, etcdctl defrag --cluster and etcdctl alarm disarm. To prevent it, start etcd with --auto-compaction-retention=10m.';

/** The error for an etcd that has reached its quota. */
export function fullError(): ShoalError {
  return new ShoalError('etcd-full', 'etcd is over its space quota and refuses all changes', {
    hint: freeSpaceHint,
  });
}

/** The error for an answer that every member would give. Undefined: another attempt may succeed. */
export function refusalOf(thrown: unknown, settings: EtcdSettings): ShoalError | undefined {
  const details = detailsOf(thrown).replace('etcdserver: ', '');
  if (details.includes('database space exceeded')) return fullError();
  if (details.includes('has been compacted'))
    return new ShoalError('etcd-compacted', 'etcd compacted its history while Shoal was reading it', {
      hint: "Try again. If it happens often, raise etcd's --auto-compaction-retention.",
    });
  if (/permission denied|authentication (failed|is not enabled)|user name is empty/.test(details))
    return new ShoalError('etcd-access-denied', `etcd denied access: ${details}`, {
      hint: `Check store.etcd.user and passwordFile. The user needs a role with readwrite on the prefix ${prefixOf(settings)}.`,
    });
  if (details.includes('lease not found'))
    return new ShoalError('etcd-lease-expired', "This controller's lease in etcd has expired");
  if (/too many operations|request is too large|larger than max/.test(details))
    return new ShoalError('etcd-refused', `etcd refused a request: ${details}`, {
      hint: "Shoal needs at least etcd's default limits: --max-txn-ops=128 and --max-request-bytes=1572864.",
    });
  const { code } = thrown as ServiceError;
  if (code === status.INVALID_ARGUMENT || details.includes('lease already exists'))
    return new ShoalError('etcd-refused', `etcd refused a request: ${details}`);
  return undefined;
}

/** The cause for a member that hangs or is slow. */
export const timedOut = 'no answer in time';

/** Why a member didn't answer, in a few words. */
export function causeOf(thrown: unknown): string {
  const details = detailsOf(thrown);
  if ((thrown as ServiceError).code === status.DEADLINE_EXCEEDED) return timedOut;
  if (details.includes('ECONNREFUSED')) return 'connection refused';
  if (details.includes('Failed to connect')) return 'connection failed; check whether it needs https://';
  if (/alert (bad certificate|certificate|unknown ca)/.test(details))
    return 'it rejected the client certificate';
  return details
    .replace(
      /^etcdserver: |^No connection established\. Last error: (Error: )?|\.? Resolution note:.*$/gs,
      '',
    )
    .trim();
}

/** The error for a client certificate that is no longer valid. */
export function expiredError({ certificateFile }: EtcdSettings, expiresAt: number): ShoalError {
  return new ShoalError(
    'etcd-certificate-expired',
    `The client certificate for etcd, ${certificateFile}, expired on ${new Date(expiresAt).toISOString().slice(0, 10)}`,
    { hint: 'Replace the certificate and its key. The controller reads them again without a restart.' },
  );
}

/** Endpoints, and why each can't be used. */
export function listCauses(causes: ReadonlyMap<string, string>): string {
  return [...causes]
    .map(([url, cause]) => `${url}: ${cause}`)
    .sort()
    .join('; ');
}

/** The error after all attempts have failed. `causes`: by endpoint. */
export function outageError(causes: ReadonlyMap<string, string>): ShoalError {
  const list = listCauses(causes);
  return [...causes.values()].includes('no leader')
    ? new ShoalError('etcd-no-quorum', `etcd has no quorum (${list})`, {
        hint: 'Start or reconnect its members: more than half of them must be up. Services keep running meanwhile.',
      })
    : new ShoalError('etcd-unreachable', `etcd is unreachable (${list})`, {
        hint: 'Check that etcd is running, and the endpoints and certificates in store.etcd. Services keep running meanwhile.',
      });
}
