import { isRolloutEnded, listed, runsOn, type Scope, type SecretView } from '@shoal/common';
import type { Manifests, NodePlace, RevisionContent, SecretVersions } from '../manifests/manifests.js';
import type { Nodes } from '../nodes/nodes.js';
import type { Targets } from '../nodes/targets.js';
import type { Rollouts } from '../rollout/rollouts.js';
import type { Vault } from '../vault/vault.js';
import { type Caller, outsideScope } from './outside-scope.js';
import { Reach } from './reach.js';
import { type SecretUsers, secretUsers } from './secret-users.js';
import { changesOutside, changesOutsideAt, noContent } from './spec-effect.js';

/** How many things a refusal names. */
const named = 5;

export interface ScopesComponents {
  readonly manifests: Pick<Manifests, 'content' | 'spec'>;
  readonly nodes: Pick<Nodes, 'places' | 'place' | 'measured'>;
  readonly targets: Pick<Targets, 'get' | 'revisions'>;
  readonly rollouts: Pick<Rollouts, 'head' | 'newest'>;
  readonly vault: Pick<Vault, 'newest' | 'value'>;
}

/**
 * Judges requests of callers with a scope by their effect on the cluster as it is now. Checks of changes must run
 * in the queue of commits. They throw ShoalError `permission_denied`, and pass for callers without a scope.
 */
export class Scopes {
  readonly #parts: ScopesComponents;

  constructor(parts: ScopesComponents) {
    this.#parts = parts;
  }

  /** The nodes and services in the caller's scope. */
  reach(caller: Caller): Reach {
    const { nodes, manifests, rollouts } = this.#parts;
    return new Reach(caller, {
      siteOf: (node) => nodes.place(node)?.site,
      runs: (node, name) => {
        if (nodes.measured(node)?.services.some(({ service }) => service === name)) return true;
        const place = nodes.place(node);
        return [rollouts.head.active, rollouts.head.latest].some((revision) => {
          const service = manifests.spec(revision)?.services[name];
          return place !== undefined && service?.nodes !== undefined && runsOn(service, place);
        });
      },
    });
  }

  /**
   * Checks a new revision, and returns the versions of its secrets: those that are used outside the scope keep
   * their value, so that a pending one is neither rolled out nor in the way.
   */
  async admit(wanted: RevisionContent, caller: Caller, isRestore = false): Promise<SecretVersions> {
    const { scope } = caller;
    if (scope === undefined) return wanted.secrets;
    const { nodes, vault } = this.#parts;
    const users = await this.#secretUsers(scope);
    const current = this.#current();
    const kept = Object.entries((await this.#content(Math.max(...current))).secrets).filter(
      ([name, version]) =>
        Object.hasOwn(wanted.secrets, name) &&
        users.outside.has(name) &&
        vault.value(name, version) !== undefined,
    );
    const content = { ...wanted, secrets: { ...wanted.secrets, ...Object.fromEntries(kept) } };
    const outside = await this.#outside(scope, content, current, this.#targets());
    if (outside.length > 0)
      throw outsideScope(caller, `the change affects ${listed(outside, named)}`, this.#advice(scope));
    const foreign = [...secretUsers(scope, [content], nodes.places()).inside.keys()].filter(
      (name) =>
        !users.inside.has(name) && (users.outside.has(name) || !(isRestore || this.#isSetBy(name, caller))),
    );
    if (foreign.length === 0) return content.secrets;
    throw outsideScope(
      caller,
      `the change uses ${listed(
        foreign.map((name) => `secret ${name}`),
        named,
      )}`,
      'Set a secret of your own (shoal secret set NAME), or ask someone without a scope to apply this change.',
    );
  }

  /** Checks that neither continuing nor undoing the newest rollout affects anything outside the scope. */
  async checkRollout(caller: Caller): Promise<void> {
    const { newest } = this.#parts.rollouts;
    if (caller.scope === undefined || newest === undefined) return;
    const { revision, from, nodes } = newest;
    const undone = nodes
      .filter(({ batch, status }) => batch > 0 && status !== 'offline' && status !== 'untouched')
      .map(({ node, previous }) => ({ node, revision: previous }));
    const outside = await this.#outside(
      caller.scope,
      await this.#content(revision),
      [from],
      [...this.#targets(), ...undone],
    );
    if (outside.length > 0)
      throw outsideScope(caller, `the rollout of revision ${revision} affects ${listed(outside, named)}`);
  }

  /** Checks that the caller may set or remove a secret. An unused one belongs to the caller who set it. */
  async checkSecret(name: string, caller: Caller): Promise<void> {
    if (caller.scope === undefined) return;
    const { inside, outside } = await this.#secretUsers(caller.scope);
    if (outside.has(name))
      throw outsideScope(caller, `a use of secret ${name} by service ${outside.get(name)}`);
    if (inside.has(name) || this.#parts.vault.newest(name) === undefined || this.#isSetBy(name, caller))
      return;
    throw outsideScope(caller, `secret ${name}, which someone else has set`, 'Choose another name.');
  }

  /** The secrets that the caller may use in a spec. */
  async usableSecrets(all: readonly SecretView[], caller: Caller): Promise<readonly SecretView[]> {
    if (caller.scope === undefined) return all;
    const { inside, outside } = await this.#secretUsers(caller.scope);
    return all
      .filter(({ name }) => inside.has(name) || (!outside.has(name) && this.#isSetBy(name, caller)))
      .map((secret) => (outside.has(secret.name) ? { ...secret, isShared: true } : secret));
  }

  /**
   * What differs outside the scope between `content` and each revision in `whole`, and on single nodes that have
   * another revision, such as one that failed and wasn't undone.
   */
  async #outside(
    scope: Scope,
    content: RevisionContent,
    whole: readonly number[],
    single: readonly NodeRevision[],
  ): Promise<string[]> {
    const { nodes } = this.#parts;
    const found: string[] = [];
    for (const revision of whole)
      found.push(...changesOutside(scope, await this.#content(revision), content, nodes.places()));
    for (const revision of new Set(single.map((one) => one.revision))) {
      if (revision === 0 || whole.includes(revision)) continue;
      const places: NodePlace[] = single
        .filter((one) => one.revision === revision)
        .flatMap(({ node }) => nodes.place(node) ?? []);
      found.push(...changesOutsideAt(scope, await this.#content(revision), content, places));
    }
    return [...new Set(found)];
  }

  /** The active revision, and the one that is being rolled out. */
  #current(): readonly number[] {
    const { head, newest } = this.#parts.rollouts;
    return newest === undefined || isRolloutEnded(newest.status) ? [head.active] : [head.active, head.latest];
  }

  #targets(): NodeRevision[] {
    const { nodes, targets } = this.#parts;
    return nodes.places().flatMap(({ name }) => targets.get(name) ?? []);
  }

  #advice({ sites }: Scope): string {
    const {
      head: { active, latest },
      newest,
    } = this.#parts.rollouts;
    if (newest !== undefined && !isRolloutEnded(newest.status))
      return `If that is part of revision ${latest}, wait for its rollout to end: shoal rollout watch`;
    if (active !== latest && newest?.undone === false)
      return `If that is part of revision ${latest}, ask its author to retry or undo it first.`;
    const how = sites === undefined ? '' : ' For a service that also runs at other sites, use perSite.';
    const start = active === 0 ? '' : `Start from the running spec (shoal revision show ${active}). `;
    return `${start}Change only what is in your scope.${how}`;
  }

  async #secretUsers(scope: Scope): Promise<SecretUsers> {
    const { nodes, targets, rollouts } = this.#parts;
    const usersIn = async (revisions: readonly number[]): Promise<SecretUsers> => {
      const contents = await Promise.all([...new Set(revisions)].map((revision) => this.#content(revision)));
      return secretUsers(scope, contents, nodes.places());
    };
    // A revision that was rolled back grants nothing, but it can be retried, so its secrets stay protected.
    const { inside } = await usersIn(this.#current());
    const { outside } = await usersIn([rollouts.head.active, rollouts.head.latest, ...targets.revisions()]);
    return { inside, outside };
  }

  #isSetBy(name: string, caller: Caller): boolean {
    const { vault } = this.#parts;
    return vault.value(name, vault.newest(name) ?? '')?.createdBy === caller.name;
  }

  async #content(revision: number): Promise<RevisionContent> {
    return revision === 0 ? noContent : this.#parts.manifests.content(revision);
  }
}

interface NodeRevision {
  readonly node: string;
  readonly revision: number;
}
