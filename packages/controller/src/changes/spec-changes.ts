import {
  type ApplyResult,
  type BlueprintSet,
  type EditedSpec,
  type HiddenNames,
  meantOrKnown,
  type OperationInput,
  type Placement,
  parseSpecAsync,
  type RolloutStrategy,
  rolloutSettings,
  type SerialQueue,
  ShoalError,
  type Spec,
  type SpecAttachments,
  type WayBackOptions,
} from '@shoal/common';
import { type Actor, byController } from '../base/callers/actor.js';
import { outsideScope } from '../base/callers/outside-scope.js';
import type { Transaction } from '../base/store/store.js';
import type { Rollouts } from '../fleet/rollout/rollouts.js';
import { owning, unitsOf } from '../fleet/rollout/state.js';
import type { BlueprintLibrary } from '../records/blueprints/blueprint-library.js';
import { asWritten, type Manifests } from '../records/manifests/manifests.js';
import type { Revisions } from '../records/manifests/revisions.js';
import { checkKept } from '../records/vault/secrets.js';
import type { Vault } from '../records/vault/vault.js';
import { type OpenedAttachments, openAttachments, withAttached } from './attachments.js';
import type { Change, Commits } from './commits.js';
import type { Creations } from './creations.js';
import type { RestoredSpec } from './edits/restore-services.js';
import type { EditRequest, ServiceEdits } from './edits/service-edits.js';
import { keepImages, type Subset, withExtenders } from './edits/subset.js';
import type { Scopes } from './scopes/scopes.js';
import type { SpecChecker } from './spec-checker.js';
import { editSpec } from './spec-editor.js';
import type { SpecText } from './spec-reader.js';
import { hasContainers, type Pins, type SpecResolver } from './spec-resolver.js';
import type { Releases } from './uploads/releases.js';
import { withCount } from './with-count.js';

export interface SpecChangesDeps {
  readonly checker: SpecChecker;
  readonly resolver: Pick<SpecResolver, 'pin' | 'foreign'>;
  readonly releases: Pick<Releases, 'check' | 'reverts' | 'missingWarnings'>;
  readonly commits: Commits;
  readonly serviceEdits: ServiceEdits;
  readonly creations: Creations;
  readonly scopes: Pick<Scopes, 'admit' | 'hiddenNames'>;
  readonly revisions: Pick<Revisions, 'record'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly rollouts: Pick<Rollouts, 'versions'>;
  readonly vault: Pick<Vault, 'value' | 'ageKey'>;
  readonly library: Pick<BlueprintLibrary, 'stage'>;
  /** Commits run here, so that what they checked doesn't change before they are stored. */
  readonly queue: SerialQueue;
}

function withWarnings(applied: ApplyResult, warnings: readonly string[]): ApplyResult {
  return warnings.length === 0
    ? applied
    : { ...applied, warnings: [...warnings, ...(applied.warnings ?? [])] };
}

/** The ways to make a revision: from a new spec, or from an earlier revision. */
export class SpecChanges {
  readonly #deps: SpecChangesDeps;

  constructor(deps: SpecChangesDeps) {
    this.#deps = deps;
  }

  /** The spec for a next revision: see `editSpec`. */
  edit(input: OperationInput<'spec.edit'>, actor: Actor): Promise<EditedSpec> {
    return editSpec(input, actor, this.#deps);
  }

  /**
   * Commits the spec as the next revision together with its audit record, and starts its rollout.
   *
   * @throws ShoalError `invalid_input` with all problems, `conflict` if `basedOn` isn't the newest revision
   */
  async apply(
    input: SpecAttachments &
      EditRequest &
      WayBackOptions &
      Pick<
        Change,
        | 'audited'
        | 'reason'
        | 'basedOn'
        | 'unchangedSince'
        | 'confirmed'
        | 'allowReverts'
        | 'strategy'
        | 'accept'
        | 'commit'
        | 'together'
      >,
    actor: Actor,
  ): Promise<ApplyResult> {
    const { checker, releases, scopes, serviceEdits, commits, queue } = this.#deps;
    const hidden = await scopes.hiddenNames(actor);
    const attached = await openAttachments(input, actor, this.#deps);
    const check = async (edit: EditRequest) => {
      const request = {
        ...edit,
        ...(await serviceEdits.merge(edit, (known) => withAttached(known, attached))),
        author: actor.name,
        scope: actor.scope,
      };
      return { request, subset: request.subset, ...(await checker.check(request, hidden, attached)) };
    };
    const { base } = serviceEdits;
    const first = await check(input);
    const pins = await this.#pin(
      { ...first.request, document: first.document },
      first.spec,
      first.blueprints,
      actor,
      attached,
    );
    return queue.run(async () => {
      // Other changes may have been committed or undone meanwhile.
      const editOf = input.editOf ?? first.subset?.revision;
      const isCurrent = (editOf === undefined ? base : first.subset?.revision) === serviceEdits.base;
      const checked = isCurrent ? first : await check({ ...input, ...(editOf !== undefined && { editOf }) });
      const { spec, blueprints, document, text, subset } = checked;
      checker.checkAgain(checked, hidden, attached);
      await releases.check(checked, actor);
      const reverts = await releases.reverts(spec, checked.request);
      const images = subset ? keepImages(subset, spec, pins.images) : pins.images;
      const change = { ...input, spec: text, sent: input.spec, reverts, document, images, attached, subset };
      const wayBack = {
        pastMigrations: input.pastMigrations === true,
        oldSecrets: input.oldSecrets === true,
      };
      return withWarnings(await commits.commit({ ...change, wayBack }, spec, blueprints, actor), [
        ...checked.warnings,
        ...pins.warnings,
      ]);
    });
  }

  /**
   * Commits the spec of an earlier revision as the next one, with the blueprints and images that it used then.
   *
   * @throws ShoalError `not_found`, `invalid_input` if the spec doesn't fit the current nodes, `conflict`
   * like `apply`
   */
  async restore(input: OperationInput<'spec.restore'>, actor: Actor): Promise<ApplyResult> {
    const { scopes, serviceEdits, queue } = this.#deps;
    const {
      revision,
      services = [],
      settings,
      pastMigrations = false,
      oldSecrets = false,
      reason,
      ...options
    } = input;
    const units = unitsOf({ services, ...(settings && { settings }) });
    const wayBack = { pastMigrations, oldSecrets, restores: revision };
    const change = { ...options, wayBack, reason: reason || `restores revision ${revision}` };
    return queue.run(async () => {
      if (units.length === 0) return this.#restore(revision, change, actor, await scopes.hiddenNames(actor));
      const restored = await serviceEdits.restoredAt(revision, units);
      const checked = await this.checkRestore(restored, revision, actor);
      const known = Object.keys({ ...restored.subset.base.spec.services, ...restored.content.spec.services });
      const unknown = services.find(
        (name) => !known.includes(name) && !this.#deps.rollouts.versions.rolloutOf(name),
      );
      if (unknown)
        throw new ShoalError(
          'service-unknown',
          `There is no service "${unknown}"${meantOrKnown(unknown, known)}`,
        );
      const noted = { restored: revision, services, settings, accept: undefined };
      return this.commitRestore(
        checked,
        { ...change, audited: { operation: 'spec.restore', input: noted } },
        actor,
      );
    });
  }

  /** Restores what `revision` owns from the revision `from`, because it went bad. Must be called within the queue. */
  async undo(undo: {
    from: number;
    revision: number;
    reason: string;
    units: readonly string[];
    together: Transaction;
  }): Promise<ApplyResult> {
    const { from, revision, units, ...change } = undo;
    const { services } = owning(units);
    const { manifests, serviceEdits } = this.#deps;
    const { strategy, batch, nodeDeadline } = rolloutSettings(
      (await manifests.content(revision)).spec,
      services,
    );
    // Nobody is there to promote a canary.
    const policy = {
      ...(strategy && { strategy: strategy === 'canary' ? 'batches' : strategy }),
      ...(batch && { batch }),
      ...(nodeDeadline && { nodeDeadline }),
      onFailure: 'stop',
    } as const;
    const options = { ...change, policy, isUndo: true, isUrgent: true, downgrades: 'all' } as const;
    const restored = await serviceEdits.restored(Object.fromEntries(units.map((name) => [name, from])), true);
    const audited = { operation: 'spec.restore', input: { restored: from, services, accept: undefined } };
    return this.commitRestore(await this.checkRestore(restored, from), { ...options, audited }, byController);
  }

  /**
   * Corrects the spec: commits it with these services as they are in these revisions. It changes no node, so nothing is
   * checked. Must be called within the queue.
   */
  async takeBack({
    services,
    reason,
  }: {
    services: Readonly<Record<string, number>>;
    reason: string;
  }): Promise<ApplyResult> {
    const { text, file, content, placement } = await this.#deps.serviceEdits.restored(services, true);
    const { spec, blueprints, secrets, images } = content;
    const audited = { operation: 'spec.restore', input: { services } };
    const change = { spec: text, file, reason, secrets, images, placement, audited, policy: { watch: '0s' } };
    const flags = { isCorrection: true, confirmed: true, createsNothing: true } as const;
    return this.#deps.commits.commit({ ...change, ...flags }, spec, blueprints, byController);
  }

  /**
   * Checks services from `revision` against the rest of the spec, the cluster and the actor's scope. Adds warnings.
   * @throws ShoalError `invalid_input`, `secret-value-removed`, `outside-scope`
   */
  async checkRestore(restored: RestoredSpec, revision: number, actor?: Actor): Promise<RestoredSpec> {
    const { checker, scopes, releases, vault } = this.#deps;
    const { content, text, file, subset } = restored;
    const older = Object.entries(content.secrets).filter(
      ([name, version]) => subset.base.secrets[name] !== version,
    );
    checkKept(Object.fromEntries(older), vault, revision);
    await checker.checkStored(content, { spec: text, file }, actor && (await scopes.hiddenNames(actor)), {
      isMixed: true,
      isRequested: actor !== undefined,
    });
    if (actor) await scopes.admit(content, actor, { isRestore: true, base: subset.revision });
    return { ...restored, warnings: [...restored.warnings, ...(await releases.missingWarnings(content))] };
  }

  /** Commits the result of `checkRestore`. Both must be called in the same turn of the queue. */
  async commitRestore(
    { text, file, content, subset, warnings }: RestoredSpec,
    options: Omit<Change, 'spec' | 'file'>,
    actor: Actor | typeof byController,
  ): Promise<ApplyResult> {
    const { spec, blueprints, secrets, images } = content;
    // A rollback shouldn't stop halfway and wait for a promotion.
    const hasCanary = rolloutSettings(spec, subset.services).strategy === 'canary';
    const change: Change = {
      ...(hasCanary && { strategy: 'batches' }),
      downgrades: subset.services,
      ...options,
      ...{ spec: text, file, secrets, images, subset },
      confirmed: true,
      createsNothing: true,
      isGenerated: true,
      isUrgent: true,
      accept: ['/'],
    };
    return withWarnings(await this.#deps.commits.commit(change, spec, blueprints, actor), warnings);
  }

  async #restore(
    revision: number,
    options: Omit<Change, 'spec' | 'file'>,
    actor: Actor,
    hidden: HiddenNames | undefined,
  ): Promise<ApplyResult> {
    const { checker, serviceEdits, releases, vault } = this.#deps;
    const { text, file, content, warnings: unproved } = await serviceEdits.wholeAt(revision);
    checkKept(content.secrets, vault, revision);
    const change: Change = {
      ...options,
      spec: text,
      file,
      secrets: content.secrets,
      images: content.images,
      // Undoing is the purpose of a restore, also if pages disappear.
      confirmed: true,
      accept: ['/'],
      downgrades: 'all',
      audited: { operation: 'spec.restore', input: { restored: revision, accept: undefined } },
    };
    const spec = await parseSpecAsync(change.spec, file);
    await checker.checkStored({ ...content, spec }, change, hidden, { isRequested: true });
    const warnings = [...unproved, ...(await releases.missingWarnings(content))];
    return withWarnings(await this.#deps.commits.commit(change, spec, content.blueprints, actor), warnings);
  }

  /**
   * Commits an edited text of the newest revision, `basedOn`, with the same blueprints, secrets and images. Must be
   * called within the queue. Returns the new revision.
   */
  async amend(
    edit: Required<Pick<Change, 'spec' | 'file' | 'reason' | 'basedOn' | 'together'>> &
      Pick<Change, 'placement'>,
    actor: Actor,
  ): Promise<number> {
    const { blueprints, secrets, images } = await this.#deps.manifests.content(edit.basedOn);
    const spec = await parseSpecAsync(edit.spec, edit.file);
    const change = { ...edit, secrets, images, confirmed: true, createsNothing: true };
    return (await this.#deps.commits.commit(change, spec, blueprints, actor)).revision;
  }

  /**
   * Commits the revision that runs or is being rolled out again, with another count for one service.
   * @throws ShoalError like `withCount`, `invalid_input` if there aren't enough nodes, `conflict` like `apply`
   */
  scale({ name, count, ...options }: OperationInput<'service.scale'>, actor: Actor): Promise<ApplyResult> {
    const { serviceEdits, rollouts, resolver, queue } = this.#deps;
    return queue.run(async () => {
      const { latest } = rollouts.versions;
      if (latest === 0) throw new ShoalError('service-unknown', `There is no service "${name}"`);
      const { revision: base, text: before, file, content } = await serviceEdits.snapshot();
      if (resolver.foreign(asWritten(content), actor.scope).has(name))
        throw outsideScope(actor, `service ${name}`);
      const text = await withCount({ spec: before, file }, name, count);
      const spec = await parseSpecAsync(text, file);
      const subset =
        rollouts.versions.wanted === 0
          ? undefined
          : { services: withExtenders([name], spec), revision: base, base: content };
      const change: Change = {
        ...options,
        spec: text,
        file,
        reason: options.reason || `scales ${name} to ${count}`,
        secrets: content.secrets,
        images: content.images,
        subset,
        confirmed: true,
        createsNothing: true,
        isGenerated: true,
        audited: { operation: 'service.scale', input: { name, count } },
      };
      const applied = await this.#deps.commits.commit(change, spec, content.blueprints, actor);
      if (base === latest) return applied;
      const warning = `Revision ${latest} didn't succeed, so this change is based on revision ${base}`;
      return withWarnings(applied, [warning]);
    });
  }

  /** Commits a revision again, with other nodes for its counts. Must be called within the queue. Returns the new one. */
  async move(move: {
    readonly revision: number;
    readonly placement: Placement;
    readonly reason: string;
    readonly only?: readonly string[];
    readonly isUrgent?: true;
    readonly strategy: RolloutStrategy;
  }): Promise<number> {
    const { revision, placement, reason, strategy, ...options } = move;
    const { spec: text, file, images } = await this.#deps.revisions.record(revision);
    const { spec, blueprints, secrets } = asWritten(await this.#deps.manifests.content(revision));
    // Nobody is there to promote a canary, and the lost nodes would use up `maxUnavailable`.
    const { nodeDeadline } = rolloutSettings(spec, move.only);
    const policy = { strategy, watch: '0s', ...(nodeDeadline && { nodeDeadline }) };
    const audited = { operation: 'spec.move', input: {} };
    const change = { spec: text, file, reason, secrets, images, placement, policy, audited };
    const committed = await this.#deps.commits.commit(
      { ...change, ...options, confirmed: true, createsNothing: true, downgrades: 'all' },
      spec,
      blueprints,
      byController,
    );
    return committed.revision;
  }

  /** Not within the queue, because registries can be slow. */
  async #pin(
    { subset, ...text }: SpecText & { readonly subset?: Subset },
    spec: Spec,
    blueprints: BlueprintSet,
    actor: Actor,
    attached: OpenedAttachments | undefined,
  ): Promise<Pins> {
    const { resolver, scopes, creations } = this.#deps;
    if (!hasContainers(spec, blueprints)) return { warnings: [] };
    const creation = await creations.prepare({ spec, blueprints }, actor.name, { attached });
    const wanted = { spec, blueprints, secrets: creation.versions(subset) };
    const secrets = await scopes.admit(wanted, actor, { created: creation.created, base: subset?.revision });
    return resolver.pin(
      { content: { ...wanted, secrets }, text, scope: actor.scope, subset },
      actor,
      creation.attached,
    );
  }
}
