import { keys } from '../base/store/keys.js';
import type { StoredCertificate } from '../records/certificates/stored-certificate.js';
import type { Snapshot } from './snapshot.js';

/** Takes over the copy's newer certificates, with what their renewal needs. Yields the changes, for people. */
export function* mergeServiceCertificates(next: Snapshot, copy: Snapshot): Generator<string> {
  // Clients trust the copy's CA. Another one was created after the restore, such as by a dry run.
  if (copy.has(keys.serviceAuthority)) next.set(keys.serviceAuthority, copy.get(keys.serviceAuthority));
  for (const newer of copy.under<StoredCertificate>(keys.certificates)) {
    const { name } = newer;
    const present = next.value<StoredCertificate>(keys.certificate(name));
    if (present !== undefined && present.updatedAt >= newer.updatedAt) continue;
    next.set(keys.certificate(name), newer);
    if (present !== undefined) next.set(keys.previousCertificate(name), present);
    const renewal = keys.acmeRenewal(name);
    next.delete(renewal);
    for (const key of copy.has(renewal) ? [renewal, keys.acmeAccounts] : []) next.set(key, copy.get(key));
    yield `Certificate ${name} was ${present === undefined ? 'added' : 'renewed'}`;
  }
}
