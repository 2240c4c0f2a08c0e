import { isDeepStrictEqual } from 'node:util';
import type { RevisionImages } from '@shoal/common';
import {
  type ApplyResult,
  type BlueprintSet,
  contentHash,
  type Logger,
  type Loss,
  listed,
  type Placement,
  type RevisionCommit,
  type RolloutPolicy,
  type RolloutStrategy,
  rolloutSettings,
  ShoalError,
  type Spec,
  uploadUses,
} from '@shoal/common';
import { type Actor, byController } from '../base/callers/actor.js';
import { changedMeanwhile } from '../base/store/changed-meanwhile.js';
import { putJson } from '../base/store/json.js';
import { keys } from '../base/store/keys.js';
import { allStaged } from '../base/store/staged.js';
import type { Transaction } from '../base/store/store.js';
import { networkWarnings } from '../fleet/network/exposure.js';
import type { NetworkNodes } from '../fleet/network/network-node.js';
import { PlainLinkGuard } from '../fleet/network/plain-link-guard.js';
import { policyOf } from '../fleet/rollout/policy.js';
import type { Rollouts } from '../fleet/rollout/rollouts.js';
import { beginRollout } from '../fleet/rollout/state.js';
import { type AuditRecord, auditWrite } from '../records/audit/audit.js';
import {
  asWritten,
  type Manifests,
  type RevisionContent,
  snapshotBlueprints,
  withDecisions,
} from '../records/manifests/manifests.js';
import type { RevisionRecord, Revisions } from '../records/manifests/revisions.js';
import type { KeySetStore } from '../records/signing-keys/key-set-store.js';
import { useWrites } from '../records/vault/secrets.js';
import type { OpenedAttachments } from './attachments.js';
import type { Creations } from './creations.js';
import { removedDatabaseWarnings } from './databases/removed-databases.js';
import { settingsWarnings } from './edits/settings-warnings.js';
import { identityServers } from './identity/identity-servers.js';
import { needsDowntime, versionWarnings, withDowntime } from './identity/keycloak-versions.js';
import { realmWarnings } from './identity/realm-removals.js';
import type { LossDetector } from './loss-detector.js';
import type { Scopes } from './scopes/scopes.js';
import type { SpecText } from './spec-reader.js';
import type { Reach, ResolvedPlacement, SpecResolver } from './spec-resolver.js';
import { type RevisionWithSpec, summarizeRevision } from './summarize-revision.js';
import type { WayBack, WayBackRequest } from './way-back/way-back.js';

export interface CommitsDeps {
  readonly resolver: Pick<SpecResolver, 'place' | 'keepForeign' | 'dormant' | 'ownership'>;
  readonly creations: Creations;
  readonly losses: Pick<LossDetector, 'check'>;
  readonly wayBack: Pick<WayBack, 'check'>;
  readonly scopes: Pick<Scopes, 'admit' | 'checkOwned'>;
  readonly revisions: Pick<Revisions, 'record' | 'list'>;
  readonly manifests: Pick<Manifests, 'content' | 'parsed' | 'compiled'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'commit' | 'lastChange'>;
  readonly keySetStore: Pick<KeySetStore, 'stage'>;
  readonly nodes: NetworkNodes;
  readonly logger: Logger;
  readonly now: () => number;
}

/** A person or a program, or the controller itself. */
type Author = Omit<Actor, 'door' | 'role'> & { readonly door: AuditRecord['actor']['door'] };

/** A change to commit. */
export interface Change extends SpecText, Reach {
  /** The text before the controller wrote uploads into it. Default: `spec`. */
  readonly sent?: string;
  /** See `Releases.reverts`. */
  readonly reverts?: readonly Loss[];
  /** Versions of its secrets. Default: the newest. */
  readonly secrets?: Readonly<Record<string, string>>;
  /** Absent: it has no containers. */
  readonly images?: RevisionImages | undefined;
  /** See `UnresolvedSpec`. */
  readonly isGenerated?: boolean;
  /** Default: chosen now. */
  readonly placement?: Placement | undefined;
  readonly reason: string;
  readonly basedOn?: number;
  /** See `CommitOptions`. */
  readonly unchangedSince?: number;
  /** The author accepts its losses. */
  readonly confirmed?: boolean;
  /** The author accepts that it reverts changes of others. */
  readonly allowReverts?: boolean;
  /** Default: its author accepts no way back. The controller's own changes aren't checked. */
  readonly wayBack?: WayBackRequest;
  readonly attached?: OpenedAttachments | undefined;
  readonly commit?: RevisionCommit;
  /** Strategy for this rollout only. Default: from the spec. */
  readonly strategy?: RolloutStrategy;
  /** Settings for this rollout only. Default: from the spec. */
  readonly policy?: RolloutPolicy;
  /** See `Policy`. */
  readonly accept?: readonly string[];
  readonly isUndo?: true;
  readonly isUrgent?: true;
  /** See `RevisionView`. */
  readonly isCorrection?: true;
  /** The audit record. Default: `spec.apply`. */
  readonly audited?: { readonly operation: string; readonly input: Readonly<Record<string, unknown>> };
  /** Don't create what is missing from the spec's `create`. */
  readonly createsNothing?: boolean;
  /** More for the same transaction. It isn't written if nothing changes. */
  readonly together?: Transaction | ((revision: number, owned: readonly string[]) => Transaction);
}

/** Stores a change as the next revision together with its audit record, and starts its rollout. */
export class Commits {
  readonly #deps: CommitsDeps;
  readonly #plainLinks = new PlainLinkGuard();

  constructor(deps: CommitsDeps) {
    this.#deps = deps;
  }

  /**
   * Must be called within the queue. `spec`: as it was written.
   * @throws ShoalError `conflict`, `permission_denied` outside the author's scope, `invalid_input` for a count
   */
  async commit(input: Change, spec: Spec, blueprints: BlueprintSet, actor: Author): Promise<ApplyResult> {
    const { rollouts, creations, logger, now } = this.#deps;
    const { latest, wanted } = rollouts.versions;
    await this.checkBase(input.basedOn, latest);
    const snapshot = snapshotBlueprints(spec, blueprints);
    const creation = await creations.prepare({ spec, blueprints }, actor.name, input);
    const content = { spec, blueprints, secrets: input.secrets ?? creation.versions(input.subset) };
    const versions = await this.#deps.scopes.admit(content, actor, {
      isRestore: input.secrets !== undefined,
      created: creation.created,
    });
    const { decisions, places } = await this.#decide(input, content, actor);
    const decided = withDecisions({ ...content, secrets: versions }, decisions);
    const { owned, only, ...ownership } = input.isCorrection
      ? { owned: [], only: [], warnings: [] }
      : await this.#deps.resolver.ownership(decided, actor.scope, input);
    await this.#deps.scopes.checkOwned(asWritten(decided), owned, actor);
    await this.#checkUnchanged(input.unchangedSince, owned);
    const uploads = [...new Set(uploadUses(content).flatMap(({ sha256 }) => sha256 ?? []))];
    const { sent = input.spec } = input;
    const record: Omit<RevisionRecord, 'summary'> = {
      number: latest + 1,
      createdAt: now(),
      author: actor.name,
      door: actor.door,
      reason: input.reason,
      file: input.file,
      spec: input.spec,
      specHash: contentHash(input.spec),
      ...(sent !== input.spec && { sentHash: contentHash(sent) }),
      ...(uploads.length > 0 && { uploads }),
      basedOn: latest,
      blueprints: snapshot.hashes,
      secrets: versions,
      ...decisions,
      ...(input.commit && { commit: input.commit }),
      ...(input.isCorrection && { isCorrection: true }),
      ...(input.updates && { isUpdate: true }),
    };
    const keySets = await this.#deps.keySetStore.stage(spec, actor.name);
    const isComplete = creation.missing === undefined && keySets.writes.length === 0;
    if (isComplete && owned.length === 0 && (await this.#isSame(record, latest))) {
      const warnings = [...creation.warnings, ...ownership.warnings];
      return { revision: latest, changed: false, ...(warnings.length > 0 && { warnings }) };
    }
    const { reason, file, strategy, accept, isUndo, isUrgent } = input;
    if (actor !== byController && !input.isCorrection)
      await this.#deps.wayBack.check(decided, owned, { ...input.wayBack, repeated: creation.repeated });
    // An author who names the base revision has seen the changes of others.
    const mayRevert = input.allowReverts === true || input.basedOn !== undefined;
    const losses = input.confirmed
      ? []
      : await this.#deps.losses.check(decided, actor.name, mayRevert, input.reverts, input.subset?.services);
    const running = wanted === 0 ? undefined : await this.#deps.manifests.content(wanted);
    // Restores, renames and moves bring their own secrets, and must never wait for the tunnel.
    if (input.secrets === undefined || input.audited?.operation === 'service.scale') {
      const change = { content: decided, before: running, isScoped: actor.scope !== undefined };
      this.#plainLinks.check(change, this.#deps.nodes, now());
    }
    const removed = removedDatabaseWarnings(running, content);
    const servers = identityServers(running, content, owned);
    const warnings = [
      ...creation.warnings,
      ...places.warnings,
      ...ownership.warnings,
      ...losses,
      ...removed,
      ...versionWarnings(servers, now()),
      ...realmWarnings(servers),
      ...settingsWarnings(spec, owned),
      ...networkWarnings(decided, running, this.#deps.nodes, input.subset?.services),
    ];
    const { number: revision, specHash, createdAt: at } = record;
    const created = allStaged([creation.staged({ actor, revision, at }), keySets]);
    const audit = auditWrite({
      at,
      actor,
      operation: input.audited?.operation ?? 'spec.apply',
      input: {
        revision,
        specHash,
        file,
        reason,
        basedOn: latest,
        strategy,
        accept,
        ...(input.wayBack?.pastMigrations && { pastMigrations: true }),
        ...(input.wayBack?.oldSecrets && { oldSecrets: true }),
        ...(input.commit && { commit: input.commit.id }),
        ...input.audited?.input,
      },
      outcome: 'ok',
    });
    const settings = input.policy ?? { ...rolloutSettings(spec, owned), ...(strategy && { strategy }) };
    const policy = {
      ...(needsDowntime(servers)
        ? { ...policyOf(withDowntime(settings)), isAccepted: true as const }
        : policyOf(settings)),
      ...(accept && { accept }),
      ...(isUndo && { isUndo, watchMs: 0 }),
      ...(isUrgent && { isUrgent }),
      ...(only && { only }),
      ...(input.isCorrection && { isCorrection: input.isCorrection }),
    };
    const rollout = { ...beginRollout({ revision, from: wanted, at, policy }), editOf: wanted };
    const summary = summarizeRevision(await this.#withSpec(wanted), { ...record, spec });
    const together = typeof input.together === 'function' ? input.together(revision, owned) : input.together;
    const writes = [
      ...created.writes,
      putJson(keys.revision(revision), { ...record, summary }),
      ...snapshot.writes,
      ...useWrites(versions, revision),
      audit,
      ...(together?.writes ?? []),
    ];
    const compare = [...created.compare, ...(together?.compare ?? [])];
    this.#deps.manifests.parsed(input.spec, spec);
    this.#deps.manifests.compiled(record, decided);
    await rollouts.commit(rollout, decided, {
      writes,
      compare,
      committed: created.committed,
    });
    logger.info({ revision, author: actor.name, reason }, 'revision committed');
    const moved = places.views.filter(({ changes }) => changes.length > 0);
    return {
      revision,
      changed: true,
      ...(moved.length === 0 ? {} : { placement: moved }),
      ...(warnings.length === 0 ? {} : { warnings }),
    };
  }

  async #withSpec(revision: number): Promise<RevisionWithSpec | undefined> {
    if (revision === 0) return undefined;
    const { revisions, manifests } = this.#deps;
    return { ...(await revisions.record(revision)), spec: asWritten(await manifests.content(revision)).spec };
  }

  async #decide(
    input: Change,
    content: RevisionContent,
    { scope }: Author,
  ): Promise<{
    decisions: Pick<RevisionRecord, 'placement' | 'images' | 'dormant'>;
    places: ResolvedPlacement;
  }> {
    const { resolver } = this.#deps;
    const open = { content, text: input, scope, isGenerated: input.isGenerated, subset: input.subset };
    const places = input.placement
      ? { placement: input.placement, views: [], warnings: [] }
      : await resolver.place(open);
    const { placement } = places;
    const images = input.images && (await resolver.keepForeign(input.images, open));
    const decisions = { ...(placement && { placement }), ...(images && { images }) };
    const dormant = await resolver.dormant(withDecisions(content, decisions).spec);
    return { decisions: { ...decisions, ...(dormant && { dormant }) }, places };
  }

  /** @throws ShoalError `conflict` that names the authors of newer revisions */
  async checkBase(basedOn: number | undefined, latest: number): Promise<void> {
    if (basedOn === undefined || basedOn === latest) return;
    if (basedOn > latest) {
      throw new ShoalError(
        'base-revision-unknown',
        `Based on revision ${basedOn}, but the newest revision is ${latest}`,
      );
    }
    const since = await this.#deps.revisions.list(Math.min(latest - basedOn, 3));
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

  /** @throws ShoalError `changed-meanwhile` if a revision after `since` has changed one of these units */
  async #checkUnchanged(since: number | undefined, units: readonly string[]): Promise<void> {
    const last = since === undefined ? undefined : await this.#deps.rollouts.lastChange(units, since);
    if (last === undefined) return;
    const services = last.services.filter((name) => units.includes(name));
    const what = services.length === 0 ? "the cluster's settings" : listed(services, 3);
    throw changedMeanwhile(`Revision ${last.revision} has changed ${what}`);
  }

  /**
   * Whether the change is identical to the newest revision, and that one is running or being rolled out. A
   * failed revision can be applied again.
   */
  async #isSame(record: Omit<RevisionRecord, 'summary'>, latest: number): Promise<boolean> {
    if (latest === 0 || this.#deps.rollouts.versions.wanted !== latest) return false;
    const newest = await this.#deps.revisions.record(latest);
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
