import { isDeepStrictEqual } from 'node:util';
import type { Spec } from '@shoal/common';
import { dependenciesOf, groupBy, runsOn, type ShoalError, serviceHash } from '@shoal/common';
import { settingsOf, settingsUnit } from '../../records/manifests/cluster-settings.js';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { Manifests, NodePlace, RevisionContent } from '../../records/manifests/manifests.js';
import { entryAt, type ServiceRevisions } from '../../records/manifests/mixed-manifests.js';
import type { GoodVersions } from '../../records/manifests/revisions.js';
import type { Nodes } from '../nodes/nodes.js';
import { entryOf } from '../nodes/service-targets.js';
import type { Targets } from '../nodes/targets.js';
import { touchedServices } from './change-summary.js';
import { isLeftover } from './keep-targets.js';
import { bringsBack, isWanted, sharedUnits } from './overlap.js';
import type { ServiceVersions } from './service-versions.js';
import type { RolloutState } from './state.js';
import { hasFailed, unitsOf } from './state.js';

export interface ServiceChangesDeps {
  readonly manifests: Pick<Manifests, 'prepare' | 'content' | 'compiler' | 'at' | 'spec'>;
  readonly nodes: Pick<Nodes, 'places'>;
  readonly targets: Pick<Targets, 'get' | 'all' | 'revisions'>;
}

/** A spec with its manifests. */
interface Version {
  readonly spec: Spec | undefined;
  readonly at: (place: NodePlace) => CompiledManifest | ShoalError | undefined;
}

/** The nodes that may have one of these services in one of the versions. An old spec has other names for renamed nodes. */
function placesOf(
  names: readonly string[],
  versions: readonly Version[],
  places: readonly NodePlace[],
): NodePlace[] {
  const services = versions.flatMap(({ spec }) =>
    names.flatMap((name) => entryOf(spec?.services, name) ?? []),
  );
  return places.filter((place) => place.formerNames || services.some((service) => runsOn(service, place)));
}

/**
 * Finds out which services a revision changes, given what runs and what is being rolled out. The cluster's settings count as
 * one more service here: see `settingsUnit`.
 */
export class ServiceChanges {
  readonly #deps: ServiceChangesDeps;
  readonly #versions: () => ServiceVersions;

  constructor(deps: ServiceChangesDeps, versions: () => ServiceVersions) {
    this.#deps = deps;
    this.#versions = versions;
  }

  /**
   * What a new revision's rollout would own: the services that it has differently from their wanted version, and those that
   * unsuccessful rollouts have left changed. A command about `only` some services takes no other leftovers along.
   */
  async ownership(content: RevisionContent, only?: readonly string[]): Promise<string[]> {
    const { wanted, running } = this.#versions();
    const next = this.#preview(content);
    const all = [...new Set([...(await this.#changed(next)), ...(await this.leftovers())])].sort();
    if (only !== undefined) {
      const edited = await this.#differing(wanted, next);
      return all.filter((name) => only.includes(name) || edited.has(name));
    }
    // An unchanged spec asks for what running rollbacks lead to. By owning their services, it is queued behind them, so its
    // command ends when the nodes really run that spec.
    if (all.length === 0) return running.flatMap((one) => (one.status === 'undoing' ? one.services : []));
    // A version that was refused after its migration is only tried again by a spec that changes nothing else.
    const refused = await this.#refusedIn(next);
    const others = all.filter((name) => !refused.includes(name));
    return others.length > 0 ? others : all;
  }

  /**
   * Before the first success, and after a recovery, some node has no version to keep for the services that a rollout leaves
   * alone. Then each rollout has to own these as well: all that there are. Otherwise none.
   */
  async withoutVersion(content: RevisionContent): Promise<string[]> {
    const { lastSuccess, isRecovering, running } = this.#versions();
    if (lastSuccess > 0 && !isRecovering) return [];
    const all = [...(await this.#names(content.spec)), ...running.flatMap(({ services }) => services)];
    return [...all.filter((name) => name !== settingsUnit), ...(await this.leftovers())];
  }

  /** The services that differ between two revisions. */
  async between(from: number, revision: number): Promise<ReadonlySet<string>> {
    return this.#differing(from, await this.#version(revision));
  }

  /** The services that a revision has differently from what is wanted now, each with the revision that is right. */
  async outdatedIn(revision: number): Promise<ServiceRevisions> {
    const changed = await this.#changed(await this.#version(revision));
    return Object.fromEntries(changed.map((name) => [name, this.#versions().wantedOf(name)]));
  }

  /** The good versions once a rollout has succeeded. */
  async goodAfter(state: RolloutState): Promise<GoodVersions> {
    const versions = this.#versions();
    const active = Math.max(versions.lastSuccess, state.revision);
    const own = new Set(unitsOf(state));
    const goodOf = (name: string): number => (own.has(name) ? state.revision : versions.goodOf(name));
    const newest = await this.#version(active);
    const others = await this.#differingAt(await this.#names(newest.spec), goodOf, newest);
    const services = Object.fromEntries(others.map((name) => [name, goodOf(name)]));
    return others.length === 0 ? { active } : { active, services };
  }

  /** The newest revision below `revision` that has these services as they last succeeded. */
  async before(services: readonly string[], revision: number): Promise<number> {
    const versions = this.#versions();
    const good = services.map((name) => versions.goodOf(name));
    const candidates = [
      versions.lastSuccess,
      ...versions.rollouts.flatMap((one) => (isWanted(one) && !one.queued ? [one.revision, one.from] : [])),
      ...good,
    ].filter((one) => one > 0 && one < revision);
    for (const candidate of new Set(candidates.sort((a, b) => b - a))) {
      const next = await this.#version(candidate);
      if ((await this.#differingAt(services, (name) => versions.goodOf(name), next)).length === 0)
        return candidate;
    }
    return Math.max(0, ...good);
  }

  /** The services that a rollout has left changed on some nodes, although it didn't succeed. */
  async leftovers(): Promise<string[]> {
    const { running, rollouts } = this.#versions();
    const owned = new Set(running.flatMap(({ services }) => services));
    const notUndone = rollouts.filter((one) => hasFailed(one) && !one.undone && !one.queued);
    const found = [...(await this.leftOnNodes()), ...notUndone.flatMap(({ services }) => services)];
    return [...new Set(found)].filter((name) => !owned.has(name));
  }

  /** Those of them that a node's target keeps from their good version. */
  async leftOnNodes(): Promise<string[]> {
    const { manifests, nodes, targets } = this.#deps;
    const versions = this.#versions();
    const owned = new Set(versions.running.flatMap(({ services }) => services));
    for (const revision of targets.revisions()) await manifests.prepare(revision);
    return nodes.places().flatMap((place) => {
      const target = targets.get(place.name);
      const entries = Object.entries(target?.services ?? {}).filter(([name]) => !owned.has(name));
      return entries.flatMap(([name, entry]) =>
        isLeftover(place, name, entry, versions, manifests) ? name : [],
      );
    });
  }

  /** Whether a queued revision contains or relies on something that a failed rollout had changed. */
  async reliesOn(queued: RolloutState, failed: RolloutState): Promise<boolean> {
    const { manifests, nodes } = this.#deps;
    const versions = await Promise.all(
      [failed.from, failed.revision, queued.revision].map((one) => this.#version(one)),
    );
    const shared = sharedUnits(queued, failed);
    const [old, bad, wanted] = versions.map(({ spec }) => settingsOf(spec));
    if (shared.includes(settingsUnit) && bringsBack(old, bad, wanted)) return true;
    const seen = new Set<string>();
    for (const place of nodes.places()) {
      for (const name of shared) {
        const [before, undone, next] = versions.map(({ at }) => entryAt(at(place), name));
        // Most nodes have the same three versions.
        if (seen.size === seen.add([before, undone, next].map(serviceHash).join()).size) continue;
        if (bringsBack(before, undone, next)) return true;
      }
    }
    const [own, theirs] = [queued.services, failed.services];
    const links = (content: RevisionContent): string =>
      [
        ...dependenciesOf(own, content).filter((name) => theirs.includes(name)),
        ...dependenciesOf(theirs, content).filter((name) => own.includes(name)),
      ].join();
    return links(await manifests.content(failed.from)) !== links(await manifests.content(queued.revision));
  }

  /** The services of this spec and of the good versions, and those that rollouts own. */
  async #names(spec: Spec | undefined): Promise<string[]> {
    const { goodRevisions, rollouts } = this.#versions();
    const specs = [spec];
    for (const revision of goodRevisions) specs.push((await this.#version(revision)).spec);
    const names = specs.flatMap((one) => Object.keys(one?.services ?? {}));
    return [...new Set([...names, ...rollouts.flatMap(({ services }) => services), settingsUnit])];
  }

  async #changed(next: Version): Promise<string[]> {
    const versions = this.#versions();
    return this.#differingAt(await this.#names(next.spec), (name) => versions.wantedOf(name), next);
  }

  /** The services of rollouts that were refused after a migration, if `next` still has them like that. */
  async #refusedIn(next: Version): Promise<string[]> {
    const found: string[] = [];
    for (const { revision, services } of this.#versions().rollouts.filter(
      (one) => hasFailed(one) && one.migrated?.length,
    ))
      if ((await this.#differingAt(services, () => revision, next)).length === 0) found.push(...services);
    return found;
  }

  async #differingAt(
    names: readonly string[],
    revisionOf: (name: string) => number,
    next: Version,
  ): Promise<string[]> {
    const found: string[] = [];
    // In a long queue, each service has its own revision.
    for (const [revision, own] of groupBy(names, revisionOf)) {
      const differing = await this.#differing(revision, next, own);
      found.push(...own.filter((name) => differing.has(name)));
    }
    return found;
  }

  /** `only`: the services to compare. Default: all. */
  async #differing(revision: number, next: Version, only?: readonly string[]): Promise<ReadonlySet<string>> {
    const old = await this.#version(revision);
    const places = this.#deps.nodes.places();
    const touched = touchedServices(
      (only ? placesOf(only, [old, next], places) : places).map((place) => [old.at(place), next.at(place)]),
      only,
    );
    // A definition can change without changing a manifest, and nodes that join later would get something else. How a service
    // is rolled out is no part of its version.
    const isEdited = (name: string): boolean => {
      const [before, after] = [old, next].map(({ spec }) =>
        name === settingsUnit ? settingsOf(spec) : entryOf(spec?.services, name),
      );
      return before !== after && !isDeepStrictEqual({ ...before, rollout: 0 }, { ...after, rollout: 0 });
    };
    const names = only ?? [...Object.keys({ ...old.spec?.services, ...next.spec?.services }), settingsUnit];
    return new Set([...touched, ...names.filter(isEdited)]);
  }

  async #version(revision: number): Promise<Version> {
    const { manifests } = this.#deps;
    await manifests.prepare(revision);
    return { spec: manifests.spec(revision), at: (place) => manifests.at(place, revision) };
  }

  #preview(content: RevisionContent): Version {
    const compiler = this.#deps.manifests.compiler(content);
    return { spec: content.spec, at: (place) => compiler.compile(place) };
  }
}
