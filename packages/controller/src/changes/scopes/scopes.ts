import {
  type CertificateView,
  coversHost,
  groupBy,
  type HiddenNames,
  inScope,
  isRolloutEnded,
  listed,
  originalNameOf,
  type PlanCreate,
  type RolloutView,
  runsOn,
  type Scope,
  type SecretView,
  scopeListHas,
  withImplied,
} from '@shoal/common';
import { type Caller, outsideScope } from '../../base/callers/outside-scope.js';
import { ResolvedScope } from '../../base/callers/resolved-scope.js';
import type { Nodes } from '../../fleet/nodes/nodes.js';
import type { Targets } from '../../fleet/nodes/targets.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { CertificateStore } from '../../records/certificates/certificate-store.js';
import {
  asWritten,
  type Manifests,
  type NodePlace,
  type RevisionContent,
  type SecretVersions,
} from '../../records/manifests/manifests.js';
import type { ReferenceKind } from '../../records/manifests/references.js';
import type { Vault } from '../../records/vault/vault.js';
import { addedReferences, type ReferenceUsers, referenceUsers } from './reference-users.js';
import { changesOutside, changesOutsideAt, noContent, withFuturePlaces } from './spec-effect.js';

/** How many things a refusal names. */
const named = 5;

export interface ScopesDeps {
  readonly manifests: Pick<Manifests, 'content' | 'spec'>;
  readonly nodes: Pick<Nodes, 'places' | 'place' | 'measured'>;
  readonly targets: Pick<Targets, 'revisions'>;
  readonly rollouts: Pick<Rollouts, 'versions' | 'current'>;
  readonly vault: Pick<Vault, 'names' | 'newest' | 'value'>;
  readonly certificateStore: Pick<CertificateStore, 'list' | 'get' | 'previous'>;
}

/**
 * Judges requests of callers with a scope by their effect on the cluster as it is now. Checks of changes must run
 * in the queue of commits. They throw ShoalError `permission_denied`, and pass for callers without a scope.
 */
export class Scopes {
  readonly #deps: ScopesDeps;

  constructor(deps: ScopesDeps) {
    this.#deps = deps;
  }

  /** The caller, whose scope has a renamed service under its present and its original name if it lists one of them. */
  followingRenames<T extends Caller>(caller: T): T {
    const { manifests, rollouts } = this.#deps;
    const listed = caller.scope?.services;
    if (listed === undefined) return caller;
    const more = Object.entries(manifests.spec(rollouts.versions.wanted)?.services ?? {})
      .map(([name, { originalName = name }]) => [name, originalName])
      .filter((names) => names.some((name) => listed.includes(name)));
    const services = [...new Set([...listed, ...more.flat()])];
    return services.length === listed.length ? caller : { ...caller, scope: { ...caller.scope, services } };
  }

  /** The other name under which a service is in a scope; its own, unless it was renamed. */
  originalNameOf(service: string): string {
    const { manifests, rollouts } = this.#deps;
    return originalNameOf(manifests.spec(rollouts.versions.wanted) ?? noContent.spec, service);
  }

  /** The nodes and services in the caller's scope. */
  reach(caller: Caller): ResolvedScope {
    const { nodes, manifests, rollouts } = this.#deps;
    return new ResolvedScope(caller, {
      siteOf: (node) => nodes.place(node)?.site,
      runs: (node, name) => {
        if (nodes.measured(node)?.services.some(({ service }) => service === name)) return true;
        const place = nodes.place(node);
        return [rollouts.versions.goodOf(name), rollouts.versions.wanted, rollouts.versions.latest].some(
          (revision) => {
            const service = manifests.spec(revision)?.services[name];
            return place !== undefined && service?.nodes !== undefined && runsOn(service, place);
          },
        );
      },
    });
  }

  /**
   * Checks a new revision, and returns the versions of its secrets: those that are used outside the scope keep
   * their value, so that a pending one is neither rolled out nor in the way. `created`: what the revision creates,
   * also from files.
   */
  async admit(
    wanted: RevisionContent,
    caller: Caller,
    { isRestore = false, created, base = this.#deps.rollouts.versions.wanted }: Admission = {},
  ): Promise<SecretVersions> {
    const { scope } = caller;
    if (scope === undefined) return wanted.secrets;
    await this.#checkCreated(created, caller);
    this.#checkOriginalNames(wanted, caller, await this.#content(base));
    const { vault } = this.#deps;
    const users = await this.#users('secret', scope);
    const current = [...new Set([...this.#current(), base])];
    const kept = Object.entries((await this.#content(base)).secrets).filter(
      ([name, version]) =>
        Object.hasOwn(wanted.secrets, name) &&
        users.outside.has(name) &&
        vault.value(name, version) !== undefined,
    );
    const content = { ...completed(wanted), secrets: { ...wanted.secrets, ...Object.fromEntries(kept) } };
    const outside = changesOutside(scope, await this.#content(base), content, this.#deps.nodes.places());
    if (outside.length > 0)
      throw outsideScope(caller, `the change affects ${listed(outside, named)}`, this.#advice(scope));
    // A revision fixes the values of its secrets, but the name of a certificate may stand for another key by now.
    const isOwn = (kind: ReferenceKind, name: string): boolean =>
      (kind === 'secret' && (isRestore || created?.secrets.includes(name) === true)) ||
      this.#setter(kind, name) === caller.name;
    const places = this.#deps.nodes.places();
    const before = await Promise.all(current.map((revision) => this.#content(revision)));
    const foreign = (kind: ReferenceKind, present: ReferenceUsers): string[] =>
      [
        ...new Set([
          ...referenceUsers(kind, scope, [content], places).inside.keys(),
          ...addedReferences(kind, before, content, places),
        ]),
      ]
        .filter((name) => !present.inside.has(name))
        .filter((name) => present.outside.has(name) || !isOwn(kind, name))
        .map((name) => `${kind} ${name}`);
    const keys = foreign('signing key', await this.#users('signing key', scope));
    if (keys.length > 0) {
      const advice =
        'Add public: true to the reference, or ask someone without a scope to apply this change.';
      throw outsideScope(caller, `the change uses the private keys of ${listed(keys, named)}`, advice);
    }
    const secrets = foreign('secret', users);
    const used = [...secrets, ...foreign('certificate', await this.#users('certificate', scope))];
    if (used.length === 0) return content.secrets;
    const own =
      secrets.length > 0
        ? 'Set a secret of your own (shoal secret set NAME)'
        : 'Add a certificate of your own (shoal certificate add NAME FILE...)';
    throw outsideScope(
      caller,
      `the change uses ${listed(used, named)}`,
      `${own}, or ask someone without a scope to apply this change.`,
    );
  }

  /** Checks that a rollout of the `owned` services neither completes nor reverts a change outside the scope. */
  async checkOwned(wanted: RevisionContent, owned: readonly string[], caller: Caller): Promise<void> {
    if (caller.scope === undefined) return;
    if (this.#deps.rollouts.versions.isRecovering)
      throw outsideScope(
        caller,
        'after a recovery, the next change affects all services',
        "Ask an administrator to finish the recovery's rollout first: shoal rollout resume",
      );
    const outside = await this.#outside(caller.scope, completed(wanted), owned);
    if (outside.length > 0)
      throw outsideScope(
        caller,
        `the change affects ${listed(outside, named)}`,
        this.#advice(caller.scope, owned),
      );
  }

  /** Checks that neither continuing nor undoing a rollout affects anything outside the scope. */
  async checkRollout(
    caller: Caller,
    {
      revision,
      from,
      nodes,
      services,
      settings,
    }: Pick<RolloutView, 'revision' | 'from' | 'nodes' | 'services' | 'settings'>,
  ): Promise<void> {
    const { scope } = caller;
    if (scope === undefined) return;
    const [before, content] = [await this.#content(from), await this.#content(revision)];
    const owned = services ?? Object.keys({ ...before.spec.services, ...content.spec.services });
    const undone = nodes
      .filter(({ batch, status }) => batch > 0 && status !== 'offline' && status !== 'untouched')
      .map(({ node, previous }) => ({ node, revision: previous }));
    const outside = new Set([
      // The text may also have the changes of others.
      ...changesOutside(scope, before, content, this.#deps.nodes.places(), settings ? undefined : owned),
      ...(await this.#outside(scope, content, owned, undone)),
    ]);
    // A move changes no text.
    if (outside.size === 0 && !owned.some((name) => scopeListHas(scope.services, name)))
      for (const name of owned) outside.add(`service ${name}`);
    if (outside.size > 0)
      throw outsideScope(
        caller,
        `the rollout of revision ${revision} affects ${listed([...outside], named)}`,
      );
  }

  /** Checks that the caller may set or remove a secret. An unused one belongs to the caller who set it. */
  checkSecret(name: string, caller: Caller): Promise<void> {
    return this.#checkChange('secret', name, caller);
  }

  /** Leaves out the secrets that are used outside the caller's scope, and does `checkSecret` for the others. */
  async settableSecrets(names: readonly string[], caller: Caller): Promise<readonly string[]> {
    if (caller.scope === undefined || names.length === 0) return names;
    const users = await this.#users('secret', caller.scope);
    const own = names.filter((name) => !users.outside.has(name));
    for (const name of own) this.#checkOwner('secret', name, users, caller);
    return own;
  }

  /** Checks that no service outside the scope uses a version of this blueprint. */
  async checkBlueprint(name: string, caller: Caller): Promise<void> {
    const { scope } = caller;
    if (scope === undefined) return;
    for (const revision of new Set(this.#protected())) {
      const content = await this.#content(revision);
      const places = withFuturePlaces(this.#deps.nodes.places(), [content]);
      for (const [service, definition] of Object.entries(content.spec.services)) {
        if (content.blueprints.get(definition.blueprint)?.name !== name) continue;
        const isOutside =
          !scopeListHas(scope.services, service) ||
          places.some((place) => runsOn(definition, place) && !inScope(scope, { site: place.site, service }));
        if (isOutside) throw outsideScope(caller, `a use of blueprint ${name} by service ${service}`);
      }
    }
  }

  /**
   * Like `checkSecret`. `isRestore`: the previous version is wanted. If someone else has replaced it with one
   * for fewer hosts, its key isn't the caller's to use.
   */
  async checkCertificate(name: string, caller: Caller, isRestore = false): Promise<void> {
    await this.#checkChange('certificate', name, caller);
    if (caller.scope === undefined || !isRestore) return;
    const { certificateStore } = this.#deps;
    const newest = certificateStore.get(name);
    if (newest === undefined || newest.updatedBy === caller.name) return;
    const previous = await certificateStore.previous(name);
    if (previous?.hosts.some((host) => !newest.hosts.includes(host) && !coversHost(newest.hosts, host))) {
      throw outsideScope(
        caller,
        `the previous version of certificate ${name}, which is for other hosts`,
        'Ask someone without a scope to restore it.',
      );
    }
  }

  /** The secrets that the caller may use in a spec. */
  async usableSecrets(all: readonly SecretView[], caller: Caller): Promise<readonly SecretView[]> {
    if (caller.scope === undefined) return all;
    const users = await this.#users('secret', caller.scope);
    return all
      .filter(({ name }) => this.#isUsable('secret', name, users, caller))
      .map((secret) => (users.outside.has(secret.name) ? { ...secret, isShared: true } : secret));
  }

  /** The certificates that the caller may use in a spec. */
  async usableCertificates(
    all: readonly CertificateView[],
    caller: Caller,
  ): Promise<readonly CertificateView[]> {
    if (caller.scope === undefined) return all;
    const users = await this.#users('certificate', caller.scope);
    return all.filter(({ name }) => this.#isUsable('certificate', name, users, caller));
  }

  /** The secrets and certificates that the caller can't list. Undefined for a caller without a scope. */
  async hiddenNames(caller: Caller): Promise<HiddenNames | undefined> {
    const { scope } = caller;
    if (scope === undefined) return undefined;
    const { vault, certificateStore } = this.#deps;
    const hidden = async (kind: ReferenceKind, all: readonly string[]): Promise<Set<string>> => {
      const users = await this.#users(kind, scope);
      return new Set(all.filter((name) => !this.#isUsable(kind, name, users, caller)));
    };
    return {
      secrets: await hidden('secret', vault.names()),
      certificates: await hidden(
        'certificate',
        certificateStore.list().map(({ name }) => name),
      ),
    };
  }

  /** An original name gives a service the data and the backups that have it. */
  #checkOriginalNames({ spec }: RevisionContent, caller: Caller, before: RevisionContent): void {
    for (const [name, { originalName = name }] of Object.entries(spec.services))
      if (
        originalName !== originalNameOf(before.spec, name) &&
        !scopeListHas(caller.scope?.services, originalName)
      )
        throw outsideScope(caller, `the data of service ${originalName}`);
  }

  /** The rules of `secret.set` and `certificate.issue`. */
  async #checkCreated(created: PlanCreate | undefined, caller: Caller): Promise<void> {
    const secrets = created?.secrets ?? [];
    const own = new Set(await this.settableSecrets(secrets, caller));
    for (const name of secrets) if (!own.has(name)) await this.checkSecret(name, caller);
    const certificate = created?.certificates[0];
    if (certificate === undefined) return;
    throw outsideScope(
      caller,
      `the change creates certificate ${certificate.name} from the cluster's CA`,
      'Ask someone without a scope to apply this change.',
    );
  }

  async #checkChange(kind: ReferenceKind, name: string, caller: Caller): Promise<void> {
    if (caller.scope === undefined) return;
    this.#checkOwner(kind, name, await this.#users(kind, caller.scope), caller);
  }

  #checkOwner(kind: ReferenceKind, name: string, { inside, outside }: ReferenceUsers, caller: Caller): void {
    if (outside.has(name))
      throw outsideScope(caller, `a use of ${kind} ${name} by service ${outside.get(name)}`);
    if (inside.has(name) || (this.#setter(kind, name) ?? caller.name) === caller.name) return;
    throw outsideScope(caller, `${kind} ${name}, which someone else has set`, 'Choose another name.');
  }

  #isUsable(kind: ReferenceKind, name: string, { inside, outside }: ReferenceUsers, caller: Caller): boolean {
    return inside.has(name) || (!outside.has(name) && this.#setter(kind, name) === caller.name);
  }

  /**
   * What differs outside the scope between these services in `content` and as they last succeeded, as single nodes have
   * them, such as after a failure that wasn't undone, and as in `more`.
   */
  async #outside(
    scope: Scope,
    content: RevisionContent,
    services: readonly string[],
    more: readonly NodeRevision[] = [],
  ): Promise<string[]> {
    const { nodes, rollouts } = this.#deps;
    const found: string[] = [];
    for (const name of services) {
      const active = rollouts.versions.goodOf(name);
      found.push(...changesOutside(scope, await this.#content(active), content, nodes.places(), [name]));
      for (const [revision, having] of groupBy([...this.#targets(name), ...more], (one) => one.revision)) {
        if (revision === 0 || revision === active) continue;
        const places: NodePlace[] = having.flatMap(({ node }) => nodes.place(node) ?? []);
        found.push(...changesOutsideAt(scope, await this.#content(revision), content, places, [name]));
      }
    }
    return [...new Set(found)];
  }

  /** The revisions with the good versions, and the one with the wanted ones. */
  #current(): readonly number[] {
    const { goodRevisions, wanted } = this.#deps.rollouts.versions;
    return [...goodRevisions, wanted];
  }

  #targets(service: string): NodeRevision[] {
    const { nodes, rollouts } = this.#deps;
    return nodes.places().map(({ name: node }) => ({
      node,
      revision: rollouts.versions.onNode(node, service),
    }));
  }

  #advice({ sites }: Scope, owned: readonly string[] = []): string {
    const { wanted, rollouts: current } = this.#deps.rollouts.versions;
    const other = current.findLast(({ services }) => services?.some((name) => owned.includes(name)));
    if (other !== undefined && !isRolloutEnded(other.status))
      return `If that is part of revision ${other.revision}, wait for its rollout to end: shoal rollout watch --revision ${other.revision}`;
    if (other?.undone === false && other.status !== 'succeeded')
      return `If that is part of revision ${other.revision}, ask its author to retry or undo it first.`;
    const how = sites === undefined ? '' : ' For a service that also runs at other locations, use perSite.';
    const start = wanted === 0 ? '' : `Start from the running spec (shoal revision show ${wanted}). `;
    return `${start}Change only what is in your scope.${how}`;
  }

  async #users(kind: ReferenceKind, scope: Scope): Promise<ReferenceUsers> {
    const { nodes } = this.#deps;
    const usersIn = async (revisions: readonly number[]): Promise<ReferenceUsers> => {
      const contents = await Promise.all([...new Set(revisions)].map((revision) => this.#content(revision)));
      return referenceUsers(kind, scope, contents, nodes.places());
    };
    const { inside } = await usersIn(this.#current());
    const { outside } = await usersIn(this.#protected());
    return { inside, outside };
  }

  /** A revision that was rolled back grants nothing, but it can be retried, so what it uses stays protected. */
  #protected(): number[] {
    const { targets, rollouts } = this.#deps;
    return [
      ...rollouts.versions.goodRevisions,
      ...rollouts.current.map(({ revision }) => revision),
      ...targets.revisions(),
    ];
  }

  /** Who set the newest version; undefined if there is none. */
  #setter(kind: ReferenceKind, name: string): string | undefined {
    const { vault, certificateStore } = this.#deps;
    // Signing keys belong to the cluster.
    if (kind === 'signing key') return undefined;
    return kind === 'secret'
      ? vault.value(name, vault.newest(name) ?? '')?.createdBy
      : certificateStore.get(name)?.updatedBy;
  }

  /** A service with a count belongs to every node that it may move to. */
  async #content(revision: number): Promise<RevisionContent> {
    return revision === 0 ? noContent : completed(asWritten(await this.#deps.manifests.content(revision)));
  }
}

/**
 * A login also changes its provider, and uses secrets that the spec doesn't name. So do off-site backups, but the
 * bucket's key doesn't become a service's own by that.
 */
function completed(content: RevisionContent): RevisionContent {
  return { ...content, spec: withImplied(content.spec, content.blueprints, '') };
}

interface Admission {
  readonly isRestore?: boolean;
  /** The revision that the change starts from. Default: the wanted one. */
  readonly base?: number | undefined;
  readonly created?: PlanCreate | undefined;
}

interface NodeRevision {
  readonly node: string;
  readonly revision: number;
}
