import {
  CertificateAuthority,
  createSigningKey,
  newClusterId,
  ShoalError,
  type SigningKey,
} from '@shoal/common';
import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';

/** The identity of a cluster, created at the controller's first start and never changed. Contains secrets. */
export interface ClusterIdentity {
  /** Created by `newClusterId`. */
  readonly id: string;
  readonly name: string;
  readonly authority: CertificateAuthority;
  /** Signs manifests and leases. */
  readonly signingKey: SigningKey;
}

interface StoredIdentity {
  readonly id: string;
  readonly name: string;
  readonly createdAt: number;
  readonly caCertificatePem: string;
  readonly caKeyPem: string;
  readonly signingKey: SigningKey;
}

async function create(name: string, now: number): Promise<StoredIdentity> {
  const authority = await CertificateAuthority.create({ clusterName: name, now });
  return {
    id: newClusterId(),
    name,
    createdAt: now,
    caCertificatePem: authority.certificatePem,
    caKeyPem: authority.keyPem,
    signingKey: createSigningKey(),
  };
}

/**
 * Reads the cluster's identity from the store, or creates it in one transaction.
 *
 * @throws ShoalError `failed_precondition` if the configured name differs from the stored one, which specs
 * refer to
 */
export async function openClusterIdentity(store: Store, name: string, now: number): Promise<ClusterIdentity> {
  let stored = (await getJson<StoredIdentity>(store, keys.cluster))?.value;
  if (stored === undefined) {
    const made = await create(name, now);
    const compare = [{ key: keys.cluster, modRevision: 0 }];
    const result = await store.transact({ compare, writes: [putJson(keys.cluster, made)] });
    // Another controller on the same store was faster.
    stored = result.committed ? made : (await getJson<StoredIdentity>(store, keys.cluster))?.value;
  }
  if (stored === undefined) throw new ShoalError('internal', 'The cluster identity vanished from the store');
  if (stored.name !== name) {
    throw new ShoalError(
      'cluster-name-mismatch',
      `The data directory belongs to cluster "${stored.name}", but the configuration names "${name}"`,
      { hint: `Set cluster.name to "${stored.name}", or use another dataDir for the other cluster.` },
    );
  }
  const authority = await CertificateAuthority.load({
    certificatePem: stored.caCertificatePem,
    keyPem: stored.caKeyPem,
  });
  const renewal = await getJson<string>(store, keys.caRenewal);
  if (renewal !== undefined) authority.useRenewal(renewal.value);
  return { id: stored.id, name: stored.name, authority, signingKey: stored.signingKey };
}
