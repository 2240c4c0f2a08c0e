import { coded, type Manifest } from '@shoal/common';
import { failedChange, failuresOf, keptOf } from '../model/failures.js';
import { namesIn, union } from '../model/part.js';
import { revisionOf } from '../model/running.js';
import type { ConvergeState, FailedChange, Failure, KeptVersions } from '../model/state.js';
import type { AttemptBegin } from './journal.js';

// After a migration, the old version of a service may harm the data. So where a rollback would start it, the node keeps
// the new one. It also keeps the other changes that have passed, because that version may need them.

type Offered = Omit<AttemptBegin, 'id'>;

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
  readonly failed: FailedChange;
}

/** Undefined unless the offer is a rollback to the old version of a migrated service. */
export function limitRollback(offered: Offered, state: ConvergeState): LimitedRollback | undefined {
  const {
    purpose,
    manifest,
    gate,
    revision,
    changes = union(namesIn(state.manifest), namesIn(manifest)),
  } = offered;
  if (purpose !== 'manifest') return undefined;
  const { running, kept } = state;
  const isOwn = (name: string): boolean => changes.includes(name);
  // The rollback of a later revision doesn't name the tasks of an earlier one.
  const earlier = kept?.migrated.filter((name) => revision < revisionOf(name, state));
  const migrated = union(gate?.keepOut, earlier).filter(
    (name) => isOwn(name) && versions(name, state.manifest) !== versions(name, manifest),
  );
  const [first] = migrated;
  if (first === undefined) return undefined;
  const all = union(namesIn(state.manifest), namesIn(manifest));
  const failed = failuresOf(state).find(({ services }) => Object.keys(services).some(isOwn));
  if (failed && kept && keptOf(state, isOwn) && !failed.failure.superseded)
    return {
      later: all,
      kept,
      failed: { ...failedChange(offered, changes, failed.failure), revision: failed.revision },
    };
  const {
    revision: refusedRevision = Math.max(revisionOf(first, state), failed?.revision ?? 0),
    service = first,
    step = 'gate',
    message = 'its change was refused',
  } = gate?.refusal ?? {};
  const isBlamed = migrated.includes(service);
  const refused = union(kept?.refused, isBlamed ? [service] : []);
  const own = { migrated, refused: refused.filter(isOwn) };
  const failure = {
    service,
    step,
    ...coded('refused-by-controller', { detail: message }),
    output: '',
    undone: false,
  };
  return {
    later: all.filter((name) => isBlamed || name !== service),
    kept: {
      ...kept,
      migrated: union(
        kept?.migrated.filter((name) => !isOwn(name)),
        migrated,
      ),
      refused,
    },
    failed: {
      ...failedChange(offered, changes, running ? withKept(failure, own) : failure),
      revision: refusedRevision,
    },
  };
}

function versions(service: string, manifest: Manifest | null): string {
  const { tasks = [] } = manifest?.services.find(({ name }) => name === service) ?? {};
  return tasks.flatMap(({ version }) => version ?? []).join();
}
