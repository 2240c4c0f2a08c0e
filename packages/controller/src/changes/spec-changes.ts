import {
  type ApplyResult,
  type BlueprintSet,
  type EditedSpec,
  type HiddenNames,
  type OperationInput,
  type Placement,
  parseSpecAsync,
  type RolloutStrategy,
  type SerialQueue,
  ShoalError,
  type Spec,
  type SpecAttachments,
} from '@shoal/common';
import { type Actor, byController } from '../base/callers/actor.js';
import { outsideScope } from '../base/callers/outside-scope.js';
import type { Transaction } from '../base/store/store.js';
import type { Rollouts } from '../fleet/rollout/rollouts.js';
import { wantedRevision } from '../fleet/rollout/wanted-revision.js';
import type { BlueprintLibrary } from '../records/blueprints/blueprint-library.js';
import { asWritten, type Manifests } from '../records/manifests/manifests.js';
import type { Revisions } from '../records/manifests/revisions.js';
import { checkKept } from '../records/vault/secrets.js';
import type { Vault } from '../records/vault/vault.js';
import { type OpenedAttachments, openAttachments } from './attachments.js';
import type { Change, Commits } from './commits.js';
import type { Creations } from './creations.js';
import type { Scopes } from './scopes/scopes.js';
import type { SpecChecker, SpecText } from './spec-checker.js';
import { editSpec } from './spec-editor.js';
import { hasContainers, type Pins, type SpecResolver } from './spec-resolver.js';
import type { ReleaseRequest, Releases } from './uploads/releases.js';
import { withCount } from './with-count.js';

export interface SpecChangesDeps {
  readonly checker: SpecChecker;
  readonly resolver: Pick<SpecResolver, 'pin' | 'foreign'>;
  readonly releases: Pick<Releases, 'check' | 'reverts' | 'missingWarnings'>;
  readonly commits: Commits;
  readonly creations: Creations;
  readonly scopes: Pick<Scopes, 'admit' | 'hiddenNames'>;
  readonly revisions: Pick<Revisions, 'record'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly rollouts: Pick<Rollouts, 'head' | 'newest'>;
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
   * Commits the spec as the next revision together with its audit record, and starts its rollout. A running
   * rollout is superseded.
   *
   * @throws ShoalError `invalid_input` with all problems, `conflict` if `basedOn` isn't the newest revision
   */
  async apply(
    input: SpecAttachments &
      Pick<ReleaseRequest, 'uploads'> &
      Pick<
        Change,
        | 'spec'
        | 'file'
        | 'reason'
        | 'basedOn'
        | 'confirmed'
        | 'allowReverts'
        | 'strategy'
        | 'accept'
        | 'commit'
        | 'together'
      >,
    actor: Actor,
  ): Promise<ApplyResult> {
    const { checker, releases, scopes, queue } = this.#deps;
    const hidden = await scopes.hiddenNames(actor);
    const attached = await openAttachments(input, actor, this.#deps);
    const {
      spec,
      blueprints,
      warnings: checked,
      document,
      text,
    } = await checker.check({ ...input, author: actor.name }, hidden, attached);
    const { images, warnings: pinned } = await this.#pin(
      { ...input, document },
      spec,
      blueprints,
      actor,
      attached,
    );
    const warnings = [...checked, ...pinned];
    const applied = await queue.run(async () => {
      checker.checkAgain({ spec, blueprints, document }, hidden, attached);
      await releases.check({ spec, blueprints, document }, actor);
      const reverts = await releases.reverts(spec, input);
      const change = { ...input, spec: text, sent: input.spec, reverts, document, images, attached };
      return this.#deps.commits.commit(change, spec, blueprints, actor);
    });
    return withWarnings(applied, warnings);
  }

  /**
   * Commits the spec of an earlier revision as the next one, with the blueprints and images that it used then.
   *
   * @throws ShoalError `not_found`, `invalid_input` if the spec doesn't fit the current nodes, `conflict`
   * like `apply`
   */
  async restore(
    input: { revision: number; reason?: string; basedOn?: number; strategy?: RolloutStrategy },
    actor: Actor,
  ): Promise<ApplyResult> {
    const { scopes, queue } = this.#deps;
    const { revision, reason, ...options } = input;
    const change = { ...options, reason: reason || `restores revision ${revision}` };
    return queue.run(async () => this.#restore(revision, change, actor, await scopes.hiddenNames(actor)));
  }

  /** Restores the revision `from`, because `revision` went bad. Must be called within the queue. */
  async undo(undo: {
    from: number;
    revision: number;
    reason: string;
    together: Transaction;
  }): Promise<ApplyResult> {
    const { from, revision, ...change } = undo;
    const { strategy, batch, nodeDeadline } =
      (await this.#deps.manifests.content(revision)).spec.rollout ?? {};
    // Nobody is there to promote a canary.
    const policy = {
      ...(strategy && { strategy: strategy === 'canary' ? 'batches' : strategy }),
      ...(batch && { batch }),
      ...(nodeDeadline && { nodeDeadline }),
      onFailure: 'stop',
    } as const;
    return this.#restore(from, { ...change, basedOn: revision, policy, isUndo: true }, byController);
  }

  async #restore(
    revision: number,
    options: Omit<Change, 'spec' | 'file'>,
    actor: Actor | typeof byController,
    hidden?: HiddenNames,
  ): Promise<ApplyResult> {
    const { checker, revisions, manifests, vault } = this.#deps;
    const { spec: text, file } = await revisions.record(revision);
    const content = await manifests.content(revision);
    checkKept(content.secrets, vault, revision);
    const change: Change = {
      ...options,
      spec: await checker.withPresentNames(text, revision),
      file,
      secrets: content.secrets,
      images: content.images,
      // Undoing is the purpose of a restore, also if pages disappear.
      confirmed: true,
      accept: ['/'],
      audited: { operation: 'spec.restore', input: { restored: revision, accept: undefined } },
    };
    const spec = await parseSpecAsync(change.spec, file);
    await checker.checkStored({ ...content, spec }, change, hidden);
    const warnings = await this.#deps.releases.missingWarnings(content);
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
    const { checker, revisions, manifests, rollouts, resolver, queue } = this.#deps;
    return queue.run(async () => {
      const { latest } = rollouts.head;
      if (latest === 0) throw new ShoalError('service-unknown', `There is no service "${name}"`);
      const base = wantedRevision(rollouts) || latest;
      const { spec: before, file, images } = await revisions.record(base);
      const content = asWritten(await manifests.content(base));
      if (resolver.foreign(content, actor.scope).has(name)) throw outsideScope(actor, `service ${name}`);
      const text = await withCount({ spec: await checker.withPresentNames(before, base), file }, name, count);
      const change: Change = {
        ...options,
        spec: text,
        file,
        reason: options.reason || `scales ${name} to ${count}`,
        secrets: content.secrets,
        images,
        confirmed: true,
        createsNothing: true,
        isGenerated: true,
        audited: { operation: 'service.scale', input: { name, count } },
      };
      const applied = await this.#deps.commits.commit(
        change,
        await parseSpecAsync(text, file),
        content.blueprints,
        actor,
      );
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
    readonly strategy: RolloutStrategy;
  }): Promise<number> {
    const { revision, placement, reason, strategy } = move;
    const { spec: text, file, images } = await this.#deps.revisions.record(revision);
    const { spec, blueprints, secrets } = asWritten(await this.#deps.manifests.content(revision));
    // Nobody is there to promote a canary, and the lost nodes would use up `maxUnavailable`.
    const nodeDeadline = spec.rollout?.nodeDeadline;
    const policy = { strategy, watch: '0s', ...(nodeDeadline && { nodeDeadline }) };
    const audited = { operation: 'spec.move', input: {} };
    const change = { spec: text, file, reason, secrets, images, placement, policy, audited };
    const committed = await this.#deps.commits.commit(
      { ...change, confirmed: true, createsNothing: true },
      spec,
      blueprints,
      byController,
    );
    return committed.revision;
  }

  /** Not within the queue, because registries can be slow. */
  async #pin(
    text: SpecText,
    spec: Spec,
    blueprints: BlueprintSet,
    actor: Actor,
    attached: OpenedAttachments | undefined,
  ): Promise<Pins> {
    const { resolver, scopes, creations } = this.#deps;
    if (!hasContainers(spec, blueprints)) return { warnings: [] };
    const creation = await creations.prepare({ spec, blueprints }, actor.name, { attached });
    const wanted = { spec, blueprints, secrets: creation.versions() };
    const secrets = await scopes.admit(wanted, actor, { created: creation.created });
    return resolver.pin(
      { content: { ...wanted, secrets }, text, scope: actor.scope },
      actor,
      creation.attached,
    );
  }
}
