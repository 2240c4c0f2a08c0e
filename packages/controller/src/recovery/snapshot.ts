import { sha256 } from '@shoal/common';
import { decodeJson, getJson, pagesUnder, putJson } from '../base/store/json.js';
import { keys } from '../base/store/keys.js';
import { MemoryStore } from '../base/store/memory-store.js';
import type { Store } from '../base/store/store.js';
import type { KeyRing } from '../fleet/gossip-keys/ring.js';
import type { DrainRequest } from '../fleet/nodes/drain-requests.js';
import { revisionsIn } from '../fleet/nodes/service-targets.js';
import type { Target } from '../fleet/nodes/targets.js';
import type { Header } from '../fleet/rollout/stored.js';
import type { StoredCertificate } from '../records/certificates/stored-certificate.js';
import type { ConsumerRecord } from '../records/cluster/consumer-record.js';
import type { NodeRecord } from '../records/cluster/node-record.js';
import type { Head, RevisionRecord } from '../records/manifests/revisions.js';
import { type KeySet, versionOf } from '../records/signing-keys/key-set.js';
import type { StoredSecret } from '../records/vault/vault.js';

/** How many of the newest revisions a snapshot has, besides those that nodes need. */
export const recentRevisions = 10;

/** Keys that are read as a whole. */
const outlined: readonly string[] = [
  keys.head,
  keys.gossipKeys,
  keys.nodes,
  keys.revoked,
  keys.drains,
  keys.consumers,
  keys.secrets,
  keys.certificates,
  keys.keySets,
  keys.uploadedBlueprints,
  keys.licenses,
  keys.serviceAuthority,
];

/** Whether a write to this key can change `Snapshot.digest`. */
export function affectsDigest(key: string): boolean {
  return [keys.rollouts, keys.maintenanceRuns, ...outlined].some((prefix) => key.startsWith(prefix));
}

/** The part of the store that decides what nodes run: JSON values by their keys. Contains secrets. */
export class Snapshot extends Map<string, unknown> {
  value<T>(key: string): T | undefined {
    return this.get(key) as T | undefined;
  }

  keysUnder(prefix: string): string[] {
    return [...this.keys()].filter((key) => key.startsWith(prefix)).sort();
  }

  under<T>(prefix: string): T[] {
    return this.keysUnder(prefix).map((key) => this.get(key) as T);
  }

  /** Its values in a store of their own. */
  async toStore(): Promise<Store> {
    const store = new MemoryStore();
    await store.transact({ writes: [...this].map(([key, value]) => putJson(key, value)) });
    return store;
  }

  get head(): Head {
    return this.value<Head>(keys.head) ?? { latest: 0, active: 0 };
  }

  get gossipKeys(): KeyRing['keys'] {
    return this.value<{ ring: KeyRing }>(keys.gossipKeys)?.ring.keys ?? [];
  }

  /** Status of the newest rollout; `succeeded` if there is none. */
  get status(): Header['status'] {
    return this.value<Header>(keys.rollout(this.head.latest))?.status ?? 'succeeded';
  }

  /** The rollouts of `Head.open`. */
  get open(): Header[] {
    return (this.head.open ?? []).flatMap((revision) => this.value<Header>(keys.rollout(revision)) ?? []);
  }

  /** The revision that the cluster should run: the newest that hasn't failed. */
  get wanted(): RevisionRecord | undefined {
    const { latest, active, open = [] } = this.head;
    return this.value(
      keys.revision(Math.max(active, ...[...open, latest].filter((one) => !this.hasFailed(one)))),
    );
  }

  /** Whether a revision's rollout failed or was aborted. */
  hasFailed(revision: number): boolean {
    return ['failed', 'aborted', 'undoing'].includes(
      this.value<Header>(keys.rollout(revision))?.status ?? '',
    );
  }

  /** Changes with what operators decide, and with what services use; not when a node renews its identity. */
  get digest(): string {
    const decided = [
      this.head,
      this.value<RevisionRecord>(keys.revision(this.head.latest))?.createdAt,
      this.status,
      this.gossipKeys.map(({ fingerprint }) => fingerprint),
      this.under<NodeRecord>(keys.nodes).map(({ name, enrolledAt }) => [name, enrolledAt]),
      this.under<DrainRequest>(keys.drains).filter(({ services }) => services.length > 0),
      this.under(keys.secrets),
      this.keysUnder(keys.maintenanceRuns),
      [keys.revoked, keys.uploadedBlueprints, keys.licenses].map((prefix) => this.keysUnder(prefix)),
      // Adds nothing without certificates and signing keys, so that stored digests stay valid.
      ...this.under<StoredCertificate>(keys.certificates).map(({ name, version }) => [name, version]),
      ...this.under<KeySet>(keys.keySets).map((set) => ['signing key', set.name, versionOf(set)]),
      ...this.open.map(({ status }) => status),
      ...this.under<ConsumerRecord>(keys.consumers).map(({ name, changedAt }) => [
        'consumer',
        name,
        changedAt,
      ]),
    ];
    return sha256(JSON.stringify(decided));
  }
}

async function addUnder(snapshot: Snapshot, store: Store, prefix: string): Promise<void> {
  for await (const page of pagesUnder(store, prefix)) {
    for (const entry of page) snapshot.set(entry.key, decodeJson(entry));
  }
}

async function add(snapshot: Snapshot, store: Store, wanted: readonly string[]): Promise<void> {
  for (const key of new Set(wanted)) {
    const stored = await getJson(store, key);
    if (stored !== undefined) snapshot.set(key, stored.value);
  }
}

function revisionKeys(number: number): string[] {
  return [keys.revision(number), keys.rollout(number)];
}

/** Reads only what `digest` needs. */
export async function readOutline(store: Store): Promise<Snapshot> {
  const snapshot = new Snapshot();
  for (const prefix of outlined) await addUnder(snapshot, store, prefix);
  const { latest, open = [] } = snapshot.head;
  await add(snapshot, store, [...revisionKeys(latest), ...open.map(keys.rollout)]);
  // A backup from the middle of a system update must not reboot hosts again after that update has ended.
  for (const entry of await store.list(keys.maintenanceRuns)) {
    const stored = decodeJson<{ run: { endedAt: number | null } }>(entry);
    if (stored.run.endedAt === null) snapshot.set(entry.key, stored);
  }
  return snapshot;
}

/** Reads a snapshot with the `recent` newest revisions, their blueprints and secrets, and the keys in `also`. */
export async function readSnapshot(
  store: Store,
  recent: number,
  also: readonly string[] = [],
): Promise<Snapshot> {
  const snapshot = await readOutline(store);
  await addUnder(snapshot, store, keys.targets);
  await addUnder(snapshot, store, keys.acmeRenewals);
  await addUnder(snapshot, store, keys.removedNodes);
  const { latest, active, services = {} } = snapshot.head;
  const numbers = [
    active,
    ...Object.values(services),
    ...snapshot.open.flatMap(({ revision, from }) => [revision, from]),
    ...Array.from({ length: Math.min(recent, latest) }, (_, back) => latest - back),
    ...snapshot.under<Target>(keys.targets).flatMap(revisionsIn),
  ];
  await add(snapshot, store, [keys.secretsKey, keys.acmeAccounts, ...numbers.flatMap(revisionKeys), ...also]);
  await add(snapshot, store, [
    ...snapshot
      .under<RevisionRecord>(keys.revisions)
      .flatMap(({ blueprints, secrets = {} }) => [
        ...Object.values(blueprints).map(keys.blueprint),
        ...Object.entries(secrets).map(([name, version]) => keys.secretValue(name, version)),
      ]),
    ...snapshot.under<{ hash: string }>(keys.uploadedBlueprints).map(({ hash }) => keys.blueprint(hash)),
    ...snapshot.under<StoredSecret>(keys.secrets).map(({ name, version }) => keys.secretValue(name, version)),
  ]);
  return snapshot;
}
