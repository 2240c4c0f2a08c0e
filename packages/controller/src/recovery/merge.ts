import { isDeepStrictEqual } from 'node:util';
import { listed } from '@shoal/common';
import { keys } from '../base/store/keys.js';
import type { KeyRing } from '../fleet/gossip-keys/ring.js';
import type { DrainRequest } from '../fleet/nodes/drain-requests.js';
import type { Header } from '../fleet/rollout/stored.js';
import type { ConsumerRecord } from '../records/cluster/consumer-record.js';
import { mergeCertificates, type NodeRecord } from '../records/cluster/node-record.js';
import type { RevisionRecord } from '../records/manifests/revisions.js';
import type { StoredSecret, StoredValue } from '../records/vault/vault.js';
import type { StateCopy } from './checkpoint.js';
import { mergeServiceCertificates } from './merge-certificates.js';
import { mergeKeySets } from './merge-key-sets.js';
import { isSameNode, mergeRenames } from './merge-renames.js';
import { Snapshot } from './snapshot.js';

/** The controller's data together with a copy. Targets are still the controller's. */
export interface Merged {
  readonly snapshot: Snapshot;
  /** The number here of each revision in the copy. */
  readonly numbers: ReadonlyMap<number, number>;
  /** What the copy added, for people. */
  readonly changes: readonly string[];
}

/** Adds what a copy has to the controller's data. If both changed the same thing, the later change wins. */
export function merge(local: Snapshot, { snapshot: copy, mark }: StateCopy): Merged {
  const next = new Snapshot(local);
  const addMissing = (prefix: string): string[] => {
    const missing = copy.keysUnder(prefix).filter((key) => !next.has(key));
    for (const key of missing) next.set(key, copy.get(key));
    return missing.map((key) => key.slice(prefix.length));
  };
  for (const prefix of [keys.blueprints, keys.revoked, keys.removedNodes]) addMissing(prefix);
  const withSecrets = hasSameSecretsKey(local, copy);
  if (withSecrets) addMissing(keys.secretValues);
  const numbers = new Map<number, number>();
  const changes = [
    ...mergeRevisions(next, copy, numbers),
    ...(withSecrets
      ? [...mergeSecrets(next, copy), ...mergeServiceCertificates(next, copy), ...mergeKeySets(next, copy)]
      : []),
    ...addMissing(keys.uploadedBlueprints).map((name) => `Blueprint ${name} was uploaded`),
    ...addMissing(keys.licenses).map(() => 'A license was installed'),
    ...mergeRenames(next, copy, (until) => Math.max(numbers.get(until) ?? until, local.head.latest)),
    ...mergeNodes(next, copy),
    ...mergeDrains(next, copy, mark.at),
    ...mergeConsumers(next, copy),
    ...mergeGossipKeys(next, copy),
  ];
  return { snapshot: next, numbers, changes };
}

/** Whether the copy's secrets can be decrypted here. */
export function hasSameSecretsKey(local: Snapshot, copy: Snapshot): boolean {
  return isDeepStrictEqual(local.get(keys.secretsKey), copy.get(keys.secretsKey));
}

/** Revisions keep their numbers, unless those were used again here. Fills `numbers`. */
function* mergeRevisions(next: Snapshot, copy: Snapshot, numbers: Map<number, number>): Generator<string> {
  const present = next.under<RevisionRecord>(keys.revisions);
  let { latest } = next.head;
  const records = copy.under<RevisionRecord>(keys.revisions);
  const sameAs = (record: RevisionRecord) =>
    present.find(({ createdAt, specHash }) => createdAt === record.createdAt && specHash === record.specHash);
  const lastShared = records.findLast((record) => sameAs(record)?.number === record.number)?.number ?? 0;
  for (const record of records) {
    // Retention has removed it here. It is older than what both sides share, so it must not become the newest.
    const isRemoved = record.number < lastShared && !next.has(keys.revision(record.number));
    if (isRemoved) next.set(keys.revision(record.number), record);
    const same = isRemoved ? record : sameAs(record);
    const number = same?.number ?? Math.max(record.number, latest + 1);
    numbers.set(record.number, number);
    const rollout = copy.value<Header>(keys.rollout(record.number));
    const known = next.value<Header>(keys.rollout(number));
    if (rollout !== undefined && rollout.status !== known?.status) {
      const from = numbers.get(rollout.from) ?? 0;
      next.set(keys.rollout(number), {
        ...rollout,
        revision: number,
        from,
        editOf: numbers.get(rollout.editOf ?? 0),
      });
      yield `Revision ${record.number} by ${record.author} (${rollout.status}): ${record.reason || 'no reason given'}`;
    }
    if (same !== undefined) continue;
    next.set(keys.revision(number), { ...record, number, basedOn: latest });
    latest = number;
  }
  // A rollout from the backup can succeed here while the nodes on which it failed are still offline.
  const active = next.hasFailed(next.head.active) ? 0 : next.head.active;
  const open = (copy.head.open ?? []).flatMap((revision) => numbers.get(revision) ?? []);
  next.set(keys.head, {
    latest,
    active: Math.max(active, numbers.get(copy.head.active) ?? 0),
    ...(open.length > 0 && { open }),
  });
}

function* mergeSecrets(next: Snapshot, copy: Snapshot): Generator<string> {
  const setAt = (side: Snapshot, { name, version }: StoredSecret): number =>
    side.value<StoredValue>(keys.secretValue(name, version))?.createdAt ?? 0;
  for (const secret of copy.under<StoredSecret>(keys.secrets)) {
    const present = next.value<StoredSecret>(keys.secret(secret.name));
    if (present !== undefined && setAt(next, present) >= setAt(copy, secret)) continue;
    next.set(keys.secret(secret.name), secret);
    yield `Secret ${secret.name} was set`;
  }
}

function* mergeNodes(next: Snapshot, copy: Snapshot): Generator<string> {
  const isRevoked = ({ certificates }: NodeRecord): boolean =>
    certificates.some(({ serial }) => next.has(keys.revokedSerial(serial)));
  // One side may have renewed a certificate of a node that the other side removed.
  const records = [next, copy].flatMap((side) => side.under<NodeRecord>(keys.nodes));
  for (const { name: node, certificates } of records.filter(isRevoked)) {
    for (const one of certificates) next.set(keys.revokedSerial(one.serial), { ...one, node });
  }
  for (const { name } of next.under<NodeRecord>(keys.nodes).filter(isRevoked)) {
    for (const key of [keys.node(name), keys.target(name), keys.drain(name)]) next.delete(key);
    yield `Node ${name} was removed`;
  }
  const renamed = next.under<NodeRecord>(keys.nodes).filter(({ formerNames }) => formerNames);
  for (const record of copy.under<NodeRecord>(keys.nodes).filter((one) => !isRevoked(one))) {
    const present = next.value<NodeRecord>(
      keys.node(renamed.find((one) => isSameNode(one, record))?.name ?? record.name),
    );
    // A later removal must revoke the certificates that either side issued.
    const certificates = mergeCertificates(record.certificates, present?.certificates ?? []);
    next.set(keys.node(present?.name ?? record.name), { ...(present ?? record), certificates });
    if (present === undefined) yield `Node ${record.name} joined`;
  }
}

function* mergeDrains(next: Snapshot, copy: Snapshot, copiedAt: number): Generator<string> {
  for (const drain of copy.under<DrainRequest>(keys.drains)) {
    const { services = [], at = 0 } = next.value<DrainRequest>(keys.drain(drain.node)) ?? {};
    if (!next.has(keys.node(drain.node)) || at > copiedAt || isDeepStrictEqual(services, drain.services))
      continue;
    next.set(keys.drain(drain.node), drain);
    yield `Node ${drain.node} was ${drain.services.length > 0 ? 'drained' : 'undrained'}`;
  }
}

function* mergeConsumers(next: Snapshot, copy: Snapshot): Generator<string> {
  const newer = copy
    .under<ConsumerRecord>(keys.consumers)
    .filter(
      ({ name, changedAt }) => changedAt > (next.value<ConsumerRecord>(keys.consumer(name))?.changedAt ?? 0),
    );
  for (const record of newer) next.set(keys.consumer(record.name), record);
  if (newer.length > 0)
    yield `The API keys of ${listed(
      newer.map(({ name }) => name),
      5,
    )} were changed`;
}

function* mergeGossipKeys(next: Snapshot, copy: Snapshot): Generator<string> {
  const newest = ({ gossipKeys }: Snapshot): number =>
    Math.max(...gossipKeys.map(({ createdAt }) => createdAt));
  if (newest(next) > newest(copy) || isDeepStrictEqual(next.gossipKeys, copy.gossipKeys)) return;
  // Nodes that were removed during the hold still require a rotation.
  const stored = [next, copy].flatMap((side) => side.value<{ ring: KeyRing }>(keys.gossipKeys) ?? []);
  const removals = stored.flatMap(({ ring }) => ring.removals);
  next.set(keys.gossipKeys, { ...stored[1], ring: { ...stored[1]?.ring, removals } });
  yield 'The gossip key was changed';
}
