import {
  type ApplyResult,
  type Loss,
  meantOrKnown,
  type OperationInput,
  type ReleaseList,
  type RestorePlan,
  type SerialQueue,
  ShoalError,
  shortUpload,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { Header } from '../../fleet/rollout/stored.js';
import { changedSecrets } from '../../records/manifests/changed-secrets.js';
import { diffImages } from '../../records/manifests/diff-decisions.js';
import { diffSpecs } from '../../records/manifests/diff-specs.js';
import { asWritten, type Manifests, type RevisionContent } from '../../records/manifests/manifests.js';
import { nameIn } from '../../records/manifests/renamed-content.js';
import { blueprintChanges } from '../blueprint-changes.js';
import { leftRelease } from '../edits/left-release.js';
import type { ServiceEdits } from '../edits/service-edits.js';
import type { Scopes } from '../scopes/scopes.js';
import type { SpecChanges } from '../spec-changes.js';
import type { WayBack } from '../way-back/way-back.js';
import { ReleaseHistory, type ReleaseHistoryDeps, resultOf } from './release-history.js';

export interface ServiceReleasesDeps extends ReleaseHistoryDeps {
  readonly rollouts: Pick<Rollouts, 'view' | 'versions' | 'changes'>;
  readonly manifests: Pick<Manifests, 'content' | 'spec'>;
  readonly serviceEdits: ServiceEdits;
  readonly specChanges: Pick<SpecChanges, 'apply' | 'checkRestore' | 'commitRestore'>;
  readonly wayBack: Pick<WayBack, 'losses'>;
  readonly scopes: Pick<Scopes, 'reach'>;
  readonly queue: SerialQueue;
}

/** How many releases are compared to find the previous one. */
const mostCandidates = 100;

function differences(
  before: RevisionContent,
  after: RevisionContent,
): Pick<RestorePlan, 'changes' | 'secrets'> {
  return {
    changes: [
      ...diffSpecs(asWritten(before).spec, after.spec),
      ...diffImages(before.images, after.images),
      ...blueprintChanges(before, after).map(
        ({ service, ...versions }) =>
          ({ kind: 'changed', path: `blueprint of ${service}`, ...versions }) as const,
      ),
    ],
    secrets: changedSecrets(after.spec, before.secrets, after.secrets),
  };
}

/** Lists, deploys and restores the releases of one service: see `ReleaseOperations`. */
export class ServiceReleases {
  readonly #deps: ServiceReleasesDeps;
  readonly #history: ReleaseHistory;

  constructor(deps: ServiceReleasesDeps) {
    this.#deps = deps;
    this.#history = new ReleaseHistory(deps);
  }

  /** @throws ShoalError `service-unknown`, `outside-scope` */
  async list(
    { service, limit = 20, before }: OperationInput<'release.list'>,
    actor: Actor,
  ): Promise<ReleaseList> {
    const scope = actor.scope && this.#deps.scopes.reach(actor);
    scope?.check({ service });
    const { found, next } = await this.#history.page(service, limit, before);
    if (found.length === 0 && !next && !before) await this.#checkExists(service);
    const current = before ? undefined : found.find(({ status }) => status === 'succeeded');
    const releases = [];
    for (const { revision } of found) {
      const view = await this.#history.view(service, revision, scope);
      if (view) releases.push({ ...view, isCurrent: revision === current?.revision });
    }
    const previous = before ? undefined : await this.#previous(service, found, !next);
    return { releases, ...(previous && { previous }), ...(next && { next }) };
  }

  /** @throws ShoalError like `SpecChanges.apply` */
  async deploy(
    { service, upload, ...options }: OperationInput<'release.deploy'>,
    actor: Actor,
  ): Promise<ApplyResult> {
    const { serviceEdits, specChanges, scopes } = this.#deps;
    scopes.reach(actor).check({ service });
    await this.#checkExists(service);
    const { revision: editOf, text: spec, file } = await serviceEdits.snapshot();
    const reason =
      options.reason || `deploys ${upload === undefined ? `${service} again` : shortUpload(upload)}`;
    const named = upload === undefined ? { renews: [service] } : { uploads: { [service]: upload } };
    const audited = { operation: 'release.deploy', input: { service, upload } };
    return specChanges.apply({ ...options, spec, file, editOf, reason, audited, ...named }, actor);
  }

  /** @throws ShoalError `undo-impossible`, `not_found`; like `SpecChanges.checkRestore` */
  async plan(input: OperationInput<'release.plan'>, actor: Actor): Promise<RestorePlan> {
    const { serviceEdits, wayBack } = this.#deps;
    const { restored, source } = await this.#prepare(input.service, await this.#target(input, actor), actor);
    const { content, subset, warnings } = restored;
    const losses = await wayBack.losses(content, subset.services, { restores: source });
    const textsOf = (kind: Loss['kind']) => losses.flatMap((loss) => (loss.kind === kind ? loss.text : []));
    const changes = differences(await serviceEdits.lastReleases(subset.services), content);
    const [migrations, oldSecrets] = [textsOf('migration'), textsOf('old-secret')];
    return { revision: source, ...changes, migrations, oldSecrets, warnings };
  }

  /** @throws ShoalError like `plan`; like `WayBack.check` */
  async restore(input: OperationInput<'release.restore'>, actor: Actor): Promise<ApplyResult> {
    const { service, revision: _, pastMigrations = false, oldSecrets = false, ...options } = input;
    const revision = await this.#target(input, actor);
    return this.#deps.queue.run(async () => {
      const { restored, source } = await this.#prepare(service, revision, actor);
      const reason = options.reason || `restores ${service} from revision ${revision}`;
      const audited = { operation: 'release.restore', input: { service, restored: revision } };
      const wayBack = { pastMigrations, oldSecrets, restores: source };
      return this.#deps.specChanges.commitRestore(restored, { ...options, reason, audited, wayBack }, actor);
    });
  }

  async #prepare(service: string, revision: number, actor: Actor) {
    const { serviceEdits, specChanges } = this.#deps;
    if (!(await this.#has(revision, service)))
      throw new ShoalError('service-unknown', `Revision ${revision} has no service "${service}"`, {
        hint: `List its releases: shoal service releases ${service}`,
      });
    const { sources, ...found } = await serviceEdits.restoredAt(revision, [service]);
    const source = sources[service] ?? revision;
    return { restored: await specChanges.checkRestore(found, source, actor), source };
  }

  async #target({ service, revision }: OperationInput<'release.plan'>, actor: Actor): Promise<number> {
    this.#deps.scopes.reach(actor).check({ service });
    if (revision !== undefined) return revision;
    const { found, next } = await this.#history.page(service, mostCandidates);
    const [last] = found;
    if (last === undefined) await this.#checkExists(service);
    const previous = await this.#previous(service, found, !next);
    const hint = `List its releases (shoal service releases ${service}), and name one: shoal undo ${service} --to ${previous ?? 'REVISION'}`;
    if (last === undefined || previous === undefined)
      throw new ShoalError('undo-impossible', `No earlier release of ${service} was found`, { hint });
    // A pipeline that undoes after a failure must not go back twice.
    const isUndone = (await this.#isUnfinished(service, last))
      ? last.status === 'undoing'
      : last.status !== 'succeeded';
    if (isUndone || last.policy?.isUndo)
      throw new ShoalError('undo-impossible', `The last change of ${service} was rolled back already`, {
        hint,
      });
    return previous;
  }

  /** Whether nodes have a version that hasn't succeeded, even if that belongs to a rollout which the last one replaced. */
  async #isUnfinished(service: string, last: Header): Promise<boolean> {
    const { rollouts } = this.#deps;
    if (resultOf(last) === 'rolling-out' || leftRelease(rollouts, service) !== undefined) return true;
    return (await rollouts.changes.leftOnNodes()).includes(service);
  }

  /** The newest good release that differs from the last one. `isComplete`: no older ones are stored. */
  async #previous(
    service: string,
    found: readonly Header[],
    isComplete: boolean,
  ): Promise<number | undefined> {
    const { serviceEdits } = this.#deps;
    const good = found.filter((one) => resultOf(one) === 'succeeded').map(({ revision }) => revision);
    // Retention may have removed the release itself, but later revisions still contain it.
    const oldest = isComplete ? found.slice(-1).map(({ from }) => from) : [];
    for (const revision of [...good, ...oldest]) {
      if ((await this.#history.record(revision)) === undefined) continue;
      if (!(await this.#has(revision, service))) continue;
      if (found[0] && (await this.#isUnfinished(service, found[0]))) return revision;
      const restored = await serviceEdits.restored({ [service]: revision }).catch((thrown: unknown) => {
        if (ShoalError.from(thrown).code !== 'invalid_input') throw thrown;
      });
      if (!restored) continue;
      const { changes, secrets } = differences(restored.subset.base, restored.content);
      if (changes.length + secrets.length > 0) return revision;
    }
    return undefined;
  }

  /** Whether a revision has the service, under any name. */
  async #has(revision: number, service: string): Promise<boolean> {
    const { manifests, serviceEdits } = this.#deps;
    const [{ spec }, today] = [await manifests.content(revision), manifests.spec(serviceEdits.base)];
    return Object.hasOwn(spec.services, service) || nameIn(spec, service, today) !== undefined;
  }

  async #checkExists(service: string): Promise<void> {
    const names = Object.keys((await this.#deps.serviceEdits.snapshot()).content.spec.services);
    if (!names.includes(service))
      throw new ShoalError(
        'service-unknown',
        `There is no service "${service}"${meantOrKnown(service, names)}`,
      );
  }
}
