import type { Loss } from '@shoal/common';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { RolloutState } from '../../fleet/rollout/state.js';
import { tasksIn } from '../../fleet/tasks/rollout-tasks.js';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';

export interface DowngradeDeps {
  readonly rollouts: Pick<Rollouts, 'versions' | 'read'> & {
    readonly changes: Pick<Rollouts['changes'], 'leftovers'>;
  };
  readonly manifests: Pick<Manifests, 'content'>;
}

/** A service that would start its old version on the data that `rollout` has migrated. */
export interface Downgrade {
  readonly service: string;
  /** The service itself, or the one that it extends. */
  readonly migrated: string;
  readonly rollout: Pick<RolloutState, 'revision' | 'services'>;
}

/** Which of these services `next` has in the version from before a migration whose rollout hasn't succeeded. */
export async function downgradesIn(
  next: RevisionContent,
  services: readonly string[],
  { rollouts, manifests }: DowngradeDeps,
): Promise<Downgrade[]> {
  const found: Downgrade[] = [];
  for (const service of services) {
    const definition = next.spec.services[service];
    if (definition === undefined || definition.count === 0) continue;
    for (const migrated of [service, ...(definition.extends ? [definition.extends] : [])]) {
      const versionIn = (content: RevisionContent) =>
        tasksIn(content).find((task) => task.service === migrated && task.version)?.version;
      const active = rollouts.versions.goodOf(migrated);
      const old = active === 0 ? undefined : versionIn(await manifests.content(active));
      if (versionIn(next) !== old) continue;
      const rollout =
        rollouts.versions.rolloutOf(migrated) ?? (old ? await formerOwner(rollouts, migrated) : undefined);
      if (rollout?.migrated?.includes(migrated) && rollout.status !== 'succeeded')
        found.push({ service, migrated, rollout });
    }
  }
  return found;
}

/** A failed rollout is no longer current once one of its services is released again, but the others keep what it left. */
async function formerOwner(
  rollouts: DowngradeDeps['rollouts'],
  service: string,
): Promise<RolloutState | undefined> {
  if (!(await rollouts.changes.leftovers()).includes(service)) return undefined;
  for (let revision = rollouts.versions.latest; revision > 0; revision -= 1) {
    const state = await rollouts.read(revision);
    if (state?.services.includes(service) && !state.queued) return state;
  }
  return undefined;
}

/** For a change that can't leave the service alone. */
export function downgradeLoss({ migrated, rollout }: Downgrade): Loss {
  const text = `It starts the old version of ${migrated}, but revision ${rollout.revision} has migrated its data.`;
  return { kind: 'migration', service: migrated, text };
}

/** The warning for a change that does leave it alone. */
export function downgradeWarning({ migrated, rollout }: Downgrade): string {
  return `${migrated} stays as it is: the spec has its old version, but revision ${rollout.revision} has migrated its data. To return to the old version anyway: shoal undo ${migrated}`;
}
