import { isDeepStrictEqual } from 'node:util';
import { type Logger, ShoalError } from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { putJson, type Stored } from '../../base/store/json.js';
import type { Transaction } from '../../base/store/store.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { ServiceVersions } from '../../fleet/rollout/service-versions.js';
import { auditWrite } from '../../records/audit/audit.js';
import { asWritten } from '../../records/manifests/manifests.js';
import { changedKeys } from '../edits/merge-edit.js';
import type { SpecChanges } from '../spec-changes.js';
import type { SpecPlanner } from '../spec-planner.js';
import { type ClusterChangesDeps, caughtUp } from './cluster-changes.js';
import { type Content, serviceHashes } from './content.js';
import { decide, type Facts, type Obstacle } from './decide.js';
import { keptRevisions, revisionInTheWay } from './other-rollouts.js';
import { type Progress, withAttempt, withSameContent } from './progress.js';
import { type Head, obstacleOf } from './read-head.js';
import { type RemovalSources, removalsOf } from './removals.js';
import { type CommitSelection, selectAll, selectServices } from './selection.js';
import { gitSourceKey, type Settings, type Source } from './source.js';

export interface TakeDeps extends ClusterChangesDeps, RemovalSources {
  readonly rollouts: Pick<Rollouts, 'versions' | 'current'>;
  readonly planner: Pick<SpecPlanner, 'plan'>;
  readonly specChanges: Pick<SpecChanges, 'apply'>;
  /** Nothing may be changed now. */
  readonly isPaused: () => boolean;
  readonly logger: Logger;
  readonly now: () => number;
}

/** `seen`: the rollouts that the facts come from. */
type Situation = Facts & { readonly seen: ServiceVersions; readonly selection: CommitSelection };

/** Stops a commit that leaves failed changes out, and then changes no service. */
class NothingElse extends Error {}

/** These pass by themselves. */
const transientErrors = [
  'spec-outdated',
  'revision-race',
  'rollout-queue-full',
  'unavailable',
  'deadline_exceeded',
];

/** A viewer only applies a commit that a person has approved. Until then, it only gets a preview. */
function actorOf({ branch, rights }: Settings): Actor {
  return {
    ...rights,
    role: rights.role === 'viewer' ? 'operator' : rights.role,
    name: `git:${branch}`,
    door: 'controller',
  };
}

/** Stores the progress only if nobody has changed the source since it was read. */
function transactionOf({ value, modRevision }: Stored<Source>, progress: Progress): Transaction {
  return {
    compare: [{ key: gitSourceKey, modRevision }],
    writes: [putJson(gitSourceKey, { ...value, progress })],
  };
}

/**
 * Does what `decide` says with the newest commit, and stores the progress. Without a commit, it only takes note of
 * what has happened in the cluster. Returns whether it should be called again soon.
 */
export async function takeCommit(
  deps: TakeDeps,
  source: Stored<Source>,
  head: Head | undefined,
): Promise<boolean> {
  const { store, logger, now } = deps;
  const { settings, progress: old } = source.value;
  // Read first: if a rollout has ended, the progress then has its outcome.
  const seen = deps.rollouts.versions;
  let progress = await caughtUp(deps, old);
  if (head !== undefined) {
    const next = await act(deps, source, await situationOf(deps, { settings, progress }, head, seen), head);
    if (next === 'stored') return false;
    progress = next;
  }
  const { waiting } = progress;
  if (isDeepStrictEqual(progress, old)) return waiting?.reason === 'busy';
  const { compare = [], writes } = transactionOf(source, progress);
  const isNew = waiting !== null && waiting.reason !== 'busy' && !isDeepStrictEqual(waiting, old.waiting);
  // Without the text, which may quote the files.
  const held = (isNew ? [waiting] : []).map(({ commit, reason }) => ({ commit: commit.id, reason }));
  const audit = held.map((input) =>
    auditWrite({ at: now(), actor: actorOf(settings), operation: 'git.hold', input, outcome: 'ok' }),
  );
  const { committed } = await store.transact({ compare, writes: [...writes, ...audit] });
  if (committed && isNew) logger.warn(held[0], 'commit not applied');
  return !committed || waiting?.reason === 'busy';
}

async function hashesAt(
  { manifests }: TakeDeps,
  revision: number,
  { services }: Content,
): Promise<Content['services']> {
  return revision === 0 ? {} : serviceHashes(asWritten(await manifests.content(revision)).spec, services);
}

async function situationOf(
  deps: TakeDeps,
  { settings, progress }: Source,
  candidate: Head,
  seen: ServiceVersions,
): Promise<Situation> {
  const { content } = candidate;
  const known = { progress, candidate, role: settings.rights.role, seen };
  if ('reason' in content) return { ...known, rollingOut: undefined, selection: selectAll([]) };
  const edited = changedKeys(await hashesAt(deps, seen.wanted, content), content.services);
  // Until something has succeeded, there is no release to keep instead of a failed one.
  const selection = seen.lastSuccess === 0 ? selectAll(edited) : selectServices(progress, content, edited);
  const changed = edited.filter((name) => !selection.held.includes(name));
  const skipped = selection.services.length > 0 ? selection.skipped : [];
  return { ...known, rollingOut: revisionInTheWay(seen, changed), skipped, selection };
}

async function act(
  deps: TakeDeps,
  source: Stored<Source>,
  facts: Situation,
  head: Head,
): Promise<Progress | 'stored'> {
  const { progress } = facts;
  const wait = (obstacle: Obstacle): Progress => ({
    ...progress,
    waiting: { commit: head.commit, ...obstacle },
  });
  const decision = decide(facts);
  if (decision === 'note') return withSameContent(progress, head.commit);
  if (decision === 'nothing') return { ...progress, waiting: null };
  if (typeof decision === 'object') return wait(decision);
  try {
    const result = await applyCommit(deps, source, facts, head);
    return result === 'stored' || 'attempts' in result ? result : wait(result);
  } catch (thrown) {
    if (!ShoalError.is(thrown)) throw thrown;
    // A preview decrypts nothing, so only the commit finds this.
    if (thrown.reason === 'secret-replaced')
      return wait({ reason: 'old-secret', text: thrown.message.replace(/\.$/, '') });
    const isTransient = transientErrors.includes(thrown.reason) || transientErrors.includes(thrown.code);
    return wait(
      obstacleOf(
        isTransient ? 'busy' : 'refused',
        ShoalError.from(head.folder?.rendered.locateError(thrown)),
      ),
    );
  }
}

/**
 * Failed changes are only tried again if the commit changes no other service. What it changes instead, such as a secret
 * or the settings of rollouts, may be their fix.
 */
async function applyCommit(
  deps: TakeDeps,
  source: Stored<Source>,
  facts: Situation,
  head: Head,
): Promise<Progress | Obstacle | 'stored'> {
  const { services, held } = facts.selection;
  const retry = () => {
    const selection = selectAll(held);
    return planAndApply(deps, source, { ...facts, selection }, head);
  };
  if (services.length === 0 && facts.progress.isForced) return retry();
  return planAndApply(deps, source, facts, head).catch((thrown: unknown) => {
    if (thrown instanceof NothingElse) return retry();
    throw thrown;
  });
}

async function planAndApply(
  deps: TakeDeps,
  source: Stored<Source>,
  facts: Situation,
  { commit, content, folder }: Head,
): Promise<Progress | Obstacle | 'stored'> {
  const { planner, specChanges, rollouts, isPaused } = deps;
  const { progress, selection } = facts;
  if (folder === undefined || 'reason' in content) return progress;
  const { spec, file, blueprints, secretFiles } = folder.rendered;
  const { held, skipped, replaced } = selection;
  // A person has asked for all that is pending.
  const renewed = progress.isForced
    ? Object.keys(content.services).filter((name) => !held.includes(name))
    : [];
  const text = {
    spec,
    file,
    downgrades: replaced,
    ...(!(progress.isForced && held.length === 0) && {
      selection: { services: [...selection.services, ...renewed], held },
    }),
    ...(blueprints.length > 0 && { blueprints }),
    ...(secretFiles.length > 0 && { secretFiles }),
  };
  const actor = actorOf(source.value.settings);
  // The commit may still have to wait for a person, so it must not use a secret or reach a registry yet.
  const plan = await planner.plan({ ...text, onNodes: false, isPreview: true }, actor);
  const decision = decide({ ...facts, removals: await removalsOf(plan, deps) });
  if (typeof decision === 'object') return decision;
  if (isPaused()) return { reason: 'busy', text: 'The controller makes no changes at the moment' };
  const before = await hashesAt(deps, rollouts.versions.lastSuccess, content);
  const after = (revision: number, owned: readonly string[] = []): Progress => {
    if (held.length > 0 && owned.length + selection.services.length === 0) throw new NothingElse();
    const keeps = [...new Set([...keptRevisions(progress, facts.seen, owned), ...skipped])];
    return withAttempt(progress, { commit, revision, content, owned, keeps }, before);
  };
  const { accept, despite } = (progress.permit?.commit === commit.id && progress.permit) || {};
  const { revision, changed } = await specChanges.apply(
    {
      ...text,
      ...(accept && { accept }),
      reason: commit.subject,
      commit,
      // A change by hand that arrives meanwhile wins.
      basedOn: progress.seen,
      confirmed: true,
      pastMigrations: plan.losses?.some(({ kind }) => kind === 'migration') ?? false,
      oldSecrets: despite?.includes('old-secret') ?? false,
      together(number, services) {
        // Secrets, blueprints and images can change a service whose text is the same.
        const busy = revisionInTheWay(facts.seen, services);
        if (busy !== undefined && !despite?.includes('busy'))
          throw new ShoalError('revision-race', `Revision ${busy} is being rolled out`);
        return transactionOf(source, after(number, services));
      },
    },
    actor,
  );
  return changed ? 'stored' : caughtUp(deps, after(revision));
}
