import { isDeepStrictEqual } from 'node:util';
import {
  type ApplyResult,
  type BlueprintSet,
  contentHash,
  type Logger,
  type OperationInput,
  type Placement,
  parseSpec,
  type RolloutPolicy,
  type RolloutStrategy,
  ShoalError,
  type Spec,
} from '@shoal/common';
import { type Actor, byController } from '../audit/actor.js';
import { type AuditRecord, auditWrite } from '../audit/audit.js';
import {
  asWritten,
  type Manifests,
  type RevisionImages,
  snapshotBlueprints,
  withDecisions,
} from '../manifests/manifests.js';
import type { RevisionRecord, Revisions } from '../manifests/revisions.js';
import { policyOf } from '../rollout/policy.js';
import type { Rollouts } from '../rollout/rollouts.js';
import { beginRollout } from '../rollout/state.js';
import { wantedRevision } from '../rollout/wanted-revision.js';
import { outsideScope } from '../scopes/outside-scope.js';
import type { Scopes } from '../scopes/scopes.js';
import type { KeySetStore } from '../signing-keys/key-set-store.js';
import { putJson } from '../store/json.js';
import { keys } from '../store/keys.js';
import type { SerialQueue } from '../store/serial-queue.js';
import { allStaged } from '../store/staged.js';
import type { Transaction } from '../store/store.js';
import { checkKept, newestSecrets, useWrites } from '../vault/secrets.js';
import type { Vault } from '../vault/vault.js';
import type { Creations } from './creations.js';
import type { Losses } from './losses.js';
import type { SpecChecker, SpecText } from './spec-checker.js';
import { hasContainers, type Pins, type SpecResolver } from './spec-resolver.js';
import { withCount } from './with-count.js';

export interface SpecChangesComponents {
  readonly checker: SpecChecker;
  readonly resolver: SpecResolver;
  readonly creations: Creations;
  readonly losses: Pick<Losses, 'check'>;
  readonly scopes: Pick<Scopes, 'admit' | 'hiddenNames'>;
  readonly revisions: Pick<Revisions, 'head' | 'record' | 'list'>;
  readonly manifests: Pick<Manifests, 'content'>;
  readonly rollouts: Pick<Rollouts, 'head' | 'newest' | 'commit'>;
  readonly vault: Pick<Vault, 'value'>;
  readonly keySetStore: Pick<KeySetStore, 'stage'>;
  /** Commits run here, so that what they checked doesn't change before they are stored. */
  readonly queue: SerialQueue;
  readonly logger: Logger;
  readonly now: () => number;
}

/** A person or a program, or the controller itself. */
type Author = Omit<Actor, 'door' | 'role'> & { readonly door: AuditRecord['actor']['door'] };

/** A change to commit. */
interface Change extends SpecText {
  /** Versions of its secrets. Default: the newest. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Absent: it has no containers. */
  readonly images?: RevisionImages | undefined;
  /** See `Unresolved`. */
  readonly isGenerated?: boolean;
  /** Default: chosen now. */
  readonly placement?: Placement | undefined;
  readonly reason: string;
  readonly basedOn?: number;
  /** The author accepts its losses. */
  readonly confirmed?: boolean;
  /** Strategy for this rollout only. Default: from the spec. */
  readonly strategy?: RolloutStrategy;
  /** Settings for this rollout only. Default: from the spec. */
  readonly policy?: RolloutPolicy;
  /** The audit record. Default: `spec.apply`. */
  readonly audited?: { readonly operation: string; readonly input: Readonly<Record<string, unknown>> };
  /** Don't create what is missing from the spec's `create`. */
  readonly createsNothing?: boolean;
  /** More for the same transaction. */
  readonly together?: Transaction;
}

/** Commits specs as revisions, and starts their rollouts. */
export class SpecChanges {
  readonly #parts: SpecChangesComponents;

  constructor(parts: SpecChangesComponents) {
    this.#parts = parts;
  }

  /**
   * Commits the spec as the next revision together with its audit record, and starts its rollout. A running
   * rollout is superseded.
   *
   * @throws ShoalError `invalid_input` with all problems, `conflict` if `basedOn` isn't the newest revision
   */
  async apply(
    input: Pick<Change, 'spec' | 'file' | 'reason' | 'basedOn' | 'confirmed' | 'strategy'>,
    actor: Actor,
  ): Promise<ApplyResult> {
    const { checker, scopes, queue } = this.#parts;
    const hidden = await scopes.hiddenNames(actor);
    const { spec, blueprints, warnings: checked } = await checker.check(input, hidden);
    const { images, warnings: pinned } = await this.#pin(input, spec, blueprints, actor);
    const warnings = [...checked, ...pinned];
    const applied = await queue.run(() => {
      checker.checkAgain({ spec, blueprints }, input, hidden);
      return this.#commit({ ...input, images }, spec, blueprints, actor);
    });
    return warnings.length === 0
      ? applied
      : { ...applied, warnings: [...warnings, ...(applied.warnings ?? [])] };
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
    const { checker, scopes, revisions, manifests, vault, queue } = this.#parts;
    const { spec: text, file } = await revisions.record(input.revision);
    const content = await manifests.content(input.revision);
    const reason = input.reason || `restores revision ${input.revision}`;
    const { basedOn, strategy } = input;
    const change: Change = {
      spec: text,
      file,
      reason,
      secrets: content.secrets,
      images: content.images,
      // Undoing is the purpose of a restore.
      confirmed: true,
      ...(basedOn === undefined ? {} : { basedOn }),
      ...(strategy === undefined ? {} : { strategy }),
      audited: { operation: 'spec.restore', input: { restored: input.revision } },
    };
    return queue.run(async () => {
      checkKept(content.secrets, vault, input.revision);
      const present = { ...change, spec: checker.withPresentNames(text, input.revision) };
      const spec = parseSpec(present.spec, file);
      await checker.checkStored({ ...content, spec }, present, await scopes.hiddenNames(actor));
      return this.#commit(present, spec, content.blueprints, actor);
    });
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
    const { blueprints, secrets, images } = await this.#parts.manifests.content(edit.basedOn);
    const spec = parseSpec(edit.spec, edit.file);
    const change = { ...edit, secrets, images, confirmed: true, createsNothing: true };
    return (await this.#commit(change, spec, blueprints, actor)).revision;
  }

  /**
   * Commits the revision that runs or is being rolled out again, with another count for one service.
   * @throws ShoalError like `withCount`, `invalid_input` if there aren't enough nodes, `conflict` like `apply`
   */
  scale({ name, count, ...options }: OperationInput<'service.scale'>, actor: Actor): Promise<ApplyResult> {
    const { checker, revisions, manifests, rollouts, resolver, queue } = this.#parts;
    return queue.run(async () => {
      const { latest } = rollouts.head;
      if (latest === 0) throw new ShoalError('service-unknown', `There is no service "${name}"`);
      const base = wantedRevision(rollouts) || latest;
      const { spec: before, file, images } = await revisions.record(base);
      const content = asWritten(await manifests.content(base));
      if (resolver.foreign(content, actor.scope).has(name)) throw outsideScope(actor, `service ${name}`);
      const text = withCount({ spec: checker.withPresentNames(before, base), file }, name, count);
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
      const applied = await this.#commit(change, parseSpec(text, file), content.blueprints, actor);
      if (base === latest) return applied;
      const warning = `Revision ${latest} didn't succeed, so this change is based on revision ${base}`;
      return { ...applied, warnings: [warning, ...(applied.warnings ?? [])] };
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
    const { spec: text, file, images } = await this.#parts.revisions.record(revision);
    const { spec, blueprints, secrets } = asWritten(await this.#parts.manifests.content(revision));
    // Nobody is there to promote a canary, and the lost nodes would use up `maxUnavailable`.
    const nodeDeadline = spec.rollout?.nodeDeadline;
    const policy = { strategy, ...(nodeDeadline && { nodeDeadline }) };
    const audited = { operation: 'spec.move', input: {} };
    const change = { spec: text, file, reason, secrets, images, placement, policy, audited };
    const committed = await this.#commit(
      { ...change, confirmed: true, createsNothing: true },
      spec,
      blueprints,
      byController,
    );
    return committed.revision;
  }

  /** Not within the queue, because registries can be slow. */
  async #pin(text: SpecText, spec: Spec, blueprints: BlueprintSet, actor: Actor): Promise<Pins> {
    const { resolver, scopes, creations } = this.#parts;
    if (!hasContainers(spec, blueprints)) return { warnings: [] };
    const creation = creations.prepare(spec, actor.name);
    const wanted = { spec, blueprints, secrets: newestSecrets(spec, creation) };
    const secrets = await scopes.admit(wanted, actor, { created: creation.missing });
    return resolver.pin({ content: { ...wanted, secrets }, text, scope: actor.scope });
  }

  async #commit(input: Change, spec: Spec, blueprints: BlueprintSet, actor: Author): Promise<ApplyResult> {
    const { revisions, rollouts, creations, logger, now } = this.#parts;
    const head = await revisions.head();
    const { latest, active } = head.value;
    await this.#checkBase(input.basedOn, latest);
    const snapshot = snapshotBlueprints(spec, blueprints);
    const creation = creations.prepare(input.createsNothing ? {} : spec, actor.name);
    const content = { spec, blueprints, secrets: input.secrets ?? newestSecrets(spec, creation) };
    const versions = await this.#parts.scopes.admit(content, actor, {
      isRestore: input.secrets !== undefined,
      created: creation.missing,
    });
    const places =
      input.placement === undefined
        ? await this.#parts.resolver.place({
            content,
            text: input,
            scope: actor.scope,
            isGenerated: input.isGenerated,
          })
        : { placement: input.placement, views: [], warnings: [] };
    const { placement } = places;
    const { images } = input;
    const decisions = { ...(placement && { placement }), ...(images && { images }) };
    const record: RevisionRecord = {
      number: latest + 1,
      createdAt: now(),
      author: actor.name,
      reason: input.reason,
      file: input.file,
      spec: input.spec,
      specHash: contentHash(input.spec),
      basedOn: latest,
      blueprints: snapshot.hashes,
      secrets: versions,
      ...decisions,
    };
    const keySets = await this.#parts.keySetStore.stage(spec, actor.name);
    const isComplete = creation.missing === undefined && keySets.writes.length === 0;
    if (isComplete && (await this.#isSame(record, latest))) return { revision: latest, changed: false };
    const { reason, file, strategy } = input;
    const losses = input.confirmed
      ? []
      : await this.#parts.losses.check(withDecisions(content, decisions), actor.name, input.basedOn);
    const warnings = [...places.warnings, ...losses];
    const { number: revision, specHash, createdAt: at } = record;
    const created = allStaged([creation.staged({ actor, revision, at }), keySets]);
    const audit = auditWrite({
      at,
      actor,
      operation: input.audited?.operation ?? 'spec.apply',
      input: { revision, specHash, file, reason, basedOn: latest, strategy, ...input.audited?.input },
      outcome: 'ok',
    });
    const policy = policyOf(input.policy ?? { ...spec.rollout, ...(strategy && { strategy }) });
    const rollout = beginRollout({ revision, from: active, at, policy });
    const writes = [
      ...created.writes,
      putJson(keys.revision(revision), record),
      ...snapshot.writes,
      ...useWrites(versions, revision),
      audit,
      ...(input.together?.writes ?? []),
    ];
    const compare = [...created.compare, ...(input.together?.compare ?? [])];
    await rollouts.commit(rollout, head, writes, compare, created.committed);
    logger.info({ revision, author: actor.name, reason }, 'revision committed');
    const moved = places.views.filter(({ changes }) => changes.length > 0);
    return {
      revision,
      changed: true,
      ...(moved.length === 0 ? {} : { placement: moved }),
      ...(warnings.length === 0 ? {} : { warnings }),
    };
  }

  /** @throws ShoalError `conflict` that names the authors of newer revisions */
  async #checkBase(basedOn: number | undefined, latest: number): Promise<void> {
    if (basedOn === undefined || basedOn === latest) return;
    if (basedOn > latest) {
      throw new ShoalError(
        'base-revision-unknown',
        `Based on revision ${basedOn}, but the newest revision is ${latest}`,
      );
    }
    const since = await this.#parts.revisions.list(Math.min(latest - basedOn, 3));
    const who = since.map(
      ({ number, author, createdAt }) => `${number} by ${author} at ${new Date(createdAt).toISOString()}`,
    );
    const more = latest - basedOn > 3 ? ', and more' : '';
    throw new ShoalError(
      'spec-outdated',
      `Based on revision ${basedOn}, but there are newer ones: ${who.join(', ')}${more}`,
      {
        hint: `Check what they changed (shoal revision diff ${basedOn} ${latest}), add your change to it, and apply again.`,
      },
    );
  }

  /**
   * Whether the change is identical to the newest revision, and that one is running or being rolled out. A
   * failed revision can be applied again.
   */
  async #isSame(record: RevisionRecord, latest: number): Promise<boolean> {
    if (latest === 0 || wantedRevision(this.#parts.rollouts) !== latest) return false;
    const newest = await this.#parts.revisions.record(latest);
    const same = Object.entries(record.blueprints).every(([name, hash]) => newest.blueprints[name] === hash);
    const { secrets = {} } = newest;
    const isRenewed = Object.entries(record.secrets ?? {}).some(
      ([name, version]) => secrets[name] !== version,
    );
    const isDecidedAlike = isDeepStrictEqual(
      [newest.placement, newest.images],
      [record.placement, record.images],
    );
    return same && !isRenewed && isDecidedAlike && newest.spec === record.spec;
  }
}
