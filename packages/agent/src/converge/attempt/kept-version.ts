import { coded, type Manifest, manifestHash } from '@shoal/common';
import type { ConvergeState, Failure, KeptVersions } from '../model/state.js';
import type { AttemptBegin } from './journal.js';

// After a migration, the old version of a service may harm the data. So where a rollback would start it, the node keeps
// the new one. It also keeps the other changes that have passed, because that version may need them.

type Offered = Omit<AttemptBegin, 'id'>;

export const union = (...lists: readonly (readonly string[] | undefined)[]): string[] => [
  ...new Set(lists.flatMap((list) => list ?? [])),
];

const namesIn = (manifest: Manifest | null): string[] => manifest?.services.map(({ name }) => name) ?? [];

/** The services `kept` as they are in `newer`, and all others as they are in `older`. */
export function mixManifests(newer: Manifest, older: Manifest | null, kept: readonly string[]): Manifest {
  const services = union(namesIn(newer), namesIn(older)).flatMap(
    (name) => (kept.includes(name) ? newer : older)?.services.find((one) => one.name === name) ?? [],
  );
  return { ...newer, services };
}

/** The state of a node that runs such a manifest. Its hash may be that of no revision. */
export function runningMix(manifest: Manifest): Pick<ConvergeState, 'manifest' | 'running'> {
  return { manifest, running: { hash: manifestHash(manifest), revision: manifest.revision } };
}

/** The failure of a node that keeps a version. As it isn't undone, the next rollout gives the node a turn. */
export function withKept(failure: Failure, { migrated, refused }: KeptVersions): Failure {
  const { untouched: _, ...rest } = failure;
  const kept = coded('version-kept', { services: migrated.join(', ') }, failure);
  const drained = refused.reduce((cause, service) => coded('kept-drained', { service }, cause), kept);
  return { ...rest, undone: false, ...drained };
}

/** What a node does instead of a rollback that the controller has asked for. */
export interface LimitedRollback {
  /** The services that stay as they are. */
  readonly later: readonly string[];
  readonly kept: KeptVersions;
  /** It has the offer's hash, so that the controller doesn't wait any longer, but names the revision that failed. */
  readonly failed: NonNullable<ConvergeState['failed']>;
}

/** Undefined unless the offer is a rollback to the old version of a migrated service. */
export function limitRollback(
  { purpose, manifest, gate, hash, revision, attempt = 0 }: Offered,
  state: ConvergeState,
): LimitedRollback | undefined {
  if (purpose !== 'manifest') return undefined;
  const { running, failed, kept } = state;
  // The rollback of a later revision doesn't name the tasks of an earlier one.
  const migrated = union(gate?.keepOut, revision < (running?.revision ?? 0) ? kept?.migrated : []).filter(
    (name) => versions(name, state.manifest) !== versions(name, manifest),
  );
  const [first] = migrated;
  if (first === undefined) return undefined;
  const all = union(namesIn(state.manifest), namesIn(manifest));
  if (failed !== null && kept !== undefined && !failed.failure.superseded)
    return { later: all, kept, failed: { ...failed, hash, attempt } };
  const {
    revision: refusedRevision = Math.max(running?.revision ?? 0, failed?.revision ?? 0),
    service = first,
    step = 'gate',
    message = 'its change was refused',
  } = gate?.refusal ?? {};
  const isBlamed = migrated.includes(service);
  const next = { ...kept, migrated, refused: union(kept?.refused, isBlamed ? [service] : []) };
  const failure = {
    service,
    step,
    ...coded('refused-by-controller', { detail: message }),
    output: '',
    undone: false,
  };
  return {
    later: all.filter((name) => isBlamed || name !== service),
    kept: next,
    failed: {
      hash,
      attempt,
      revision: refusedRevision,
      failure: running ? withKept(failure, next) : failure,
    },
  };
}

function versions(service: string, manifest: Manifest | null): string {
  const { tasks = [] } = manifest?.services.find(({ name }) => name === service) ?? {};
  return tasks.flatMap(({ version }) => version ?? []).join();
}
