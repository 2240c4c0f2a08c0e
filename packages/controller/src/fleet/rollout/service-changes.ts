import { isDeepStrictEqual } from 'node:util';
import type { Spec } from '@shoal/common';
import { dependenciesOf, isRolloutEnded, ShoalError } from '@shoal/common';
import type { CompiledManifest } from '../../records/manifests/compiler.js';
import type { Manifests, NodePlace, RevisionContent } from '../../records/manifests/manifests.js';
import type { ServiceRevisions } from '../../records/manifests/mixed-manifests.js';
import type { Head } from '../../records/manifests/revisions.js';
import { activeRevision, baseRevision } from '../../records/manifests/revisions.js';
import type { Nodes } from '../nodes/nodes.js';
import { entryOf, keptOut } from '../nodes/service-targets.js';
import type { Targets } from '../nodes/targets.js';
import { desiredManifest } from '../nodes/targets.js';
import { touchedServices } from './change-summary.js';
import { bringsBack, isWanted, sharedServices } from './overlap.js';
import type { RolloutState } from './state.js';
import { hasFailed } from './state.js';

export interface ServiceChangesDeps {
  readonly manifests: Pick<Manifests, 'prepare' | 'content' | 'compiler' | 'at' | 'mixed' | 'spec'>;
  readonly nodes: Pick<Nodes, 'places'>;
  readonly targets: Targets;
}

/** The rollouts that matter now. */
export interface RolloutSet {
  readonly head: Head;
  /** Oldest first. */
  readonly current: readonly RolloutState[];
}

/** A spec with its manifests. */
interface Version {
  readonly services: Spec['services'];
  readonly at: (place: NodePlace) => CompiledManifest | ShoalError | undefined;
}

/** Finds out which services a revision changes, given what runs and what is being rolled out. */
export class ServiceChanges {
  readonly #deps: ServiceChangesDeps;
  readonly #rollouts: RolloutSet;

  constructor(deps: ServiceChangesDeps, rollouts: RolloutSet) {
    this.#deps = deps;
    this.#rollouts = rollouts;
  }

  /**
   * The services that a new revision's rollout would own. `only`: see `Policy`. `isWhole`: all other services are already
   * as the revision has them.
   */
  async ownership(
    content: RevisionContent,
    only?: readonly string[],
  ): Promise<{ services: string[]; isWhole: boolean }> {
    const { current } = this.#rollouts;
    const compiler = this.#deps.manifests.compiler(content);
    const next = { services: content.spec.services, at: (place: NodePlace) => compiler.compile(place) };
    const all = [...new Set([...(await this.#changed(next)), ...(await this.leftovers())])].sort();
    let services = all;
    if (only !== undefined) {
      const edited = await this.#differing(wantedAmong(this.#rollouts), next);
      services = all.filter((name) => only.includes(name) || edited.has(name));
    } else if (all.length === 0) {
      // It asks for what the rollbacks lead to, so it ends when they have.
      services = current.flatMap((one) => (one.status === 'undoing' ? one.services : []));
    } else {
      const refused = await this.#refusedIn(next);
      // Without any other change, it is a retry.
      if (all.some((name) => !refused.includes(name)))
        services = all.filter((name) => !refused.includes(name));
    }
    return {
      services,
      isWhole: [...all, ...(await this.#lagging())].every((name) => services.includes(name)),
    };
  }

  /** The services that differ between two revisions. */
  async between(from: number, revision: number): Promise<ReadonlySet<string>> {
    return this.#differing(from, await this.#version(revision));
  }

  /** The services that a revision has differently from what is wanted now, each with the revision that is right. */
  async outdatedIn(revision: number): Promise<ServiceRevisions> {
    const changed = await this.#changed(await this.#version(revision));
    return Object.fromEntries(changed.map((name) => [name, this.#wantedOf(name)]));
  }

  /** The newest revision below `revision` that has these services as they last succeeded. */
  async before(services: readonly string[], revision: number): Promise<number> {
    const { head, current } = this.#rollouts;
    const actives = services.map((name) => activeRevision(head, name));
    const candidates = [
      head.active,
      ...current.flatMap((one) => (isWanted(one) ? [one.revision, one.from] : one.from)),
    ].filter((one) => one > 0 && one < revision);
    for (const candidate of new Set(candidates.sort((a, b) => b - a))) {
      const differing = await this.#differingAt(
        services,
        (name) => activeRevision(head, name),
        await this.#version(candidate),
      );
      if (differing.length === 0) return candidate;
    }
    return Math.max(baseRevision(head), ...actives);
  }

  /** The services that a rollout has left changed on some nodes, although it didn't succeed. */
  async leftovers(): Promise<string[]> {
    const { manifests, nodes, targets } = this.#deps;
    const { head, current } = this.#rollouts;
    const base = baseRevision(head);
    for (const revision of targets.revisions()) await manifests.prepare(revision);
    const unusual = nodes.places().flatMap((place) => {
      const target = targets.get(place.name);
      return target && (target.services || target.revision !== base || target.keepOut)
        ? { place, target }
        : [];
    });
    const found = [
      ...touchedServices(
        unusual.map(({ place }) => [
          desiredManifest(place, this.#deps),
          manifests.mixed(place, base, head.services),
        ]),
      ),
      ...unusual.flatMap(({ target }) => keptOut(target)),
      ...current.flatMap((one) => (hasFailed(one) && !one.undone && !one.queued ? one.services : [])),
    ];
    const owned = current.flatMap((one) => (isRolloutEnded(one.status) ? [] : one.services));
    return [...new Set(found)].filter((name) => !owned.includes(name));
  }

  /** Whether a queued revision contains or relies on something that a failed rollout had changed. */
  async reliesOn(queued: RolloutState, failed: RolloutState): Promise<boolean> {
    const { manifests, nodes } = this.#deps;
    const versions = await Promise.all(
      [failed.from, failed.revision, queued.revision].map((one) => this.#version(one)),
    );
    const seen = new Set<string>();
    for (const place of nodes.places()) {
      const compiled = versions
        .map(({ at }) => at(place))
        .map((one) => (ShoalError.is(one) ? undefined : one));
      if (seen.size === seen.add(compiled.map((one) => one?.hash).join()).size) continue;
      for (const name of sharedServices(queued, failed)) {
        const [before, undone, next] = compiled.map((one) =>
          one?.manifest.services.find((service) => service.name === name),
        );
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

  /** The services whose last release some node isn't known to run yet. Undoing a whole revision there would undo that too. */
  async #lagging(): Promise<string[]> {
    const base = baseRevision(this.#rollouts.head);
    const found: string[] = [];
    for (const good of new Set(this.#deps.targets.all.map((target) => target.good)))
      if (good > 0 && good < base) found.push(...(await this.between(good, base)));
    return found;
  }

  #wantedOf(service: string): number {
    const { head, current } = this.#rollouts;
    return (
      current.findLast((one) => isWanted(one) && one.services.includes(service))?.revision ??
      activeRevision(head, service)
    );
  }

  async #changed(next: Version): Promise<string[]> {
    const { head, current } = this.#rollouts;
    const names = [
      ...[next.services, (await this.#version(baseRevision(head))).services, head.services ?? {}].flatMap(
        Object.keys,
      ),
      ...current.flatMap(({ services }) => services),
    ];
    return this.#differingAt([...new Set(names)], (name) => this.#wantedOf(name), next);
  }

  /** The services of rollouts that were refused after a migration, if `next` still has them like that. */
  async #refusedIn(next: Version): Promise<string[]> {
    const found: string[] = [];
    for (const { revision, services } of this.#rollouts.current.filter(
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
    for (const revision of new Set(names.map(revisionOf))) {
      const differing = await this.#differing(revision, next);
      found.push(...names.filter((name) => revisionOf(name) === revision && differing.has(name)));
    }
    return found;
  }

  async #differing(revision: number, next: Version): Promise<ReadonlySet<string>> {
    const old = await this.#version(revision);
    const touched = touchedServices(
      this.#deps.nodes.places().map((place) => [old.at(place), next.at(place)]),
    );
    // Nodes that join later may get something else.
    const definition = ({ services }: Version, name: string) => ({
      ...entryOf(services, name),
      rollout: undefined,
    });
    const edited = Object.keys({ ...old.services, ...next.services }).filter(
      (name) => !isDeepStrictEqual(definition(old, name), definition(next, name)),
    );
    return new Set([...touched, ...edited]);
  }

  async #version(revision: number): Promise<Version> {
    const { manifests } = this.#deps;
    await manifests.prepare(revision);
    return {
      services: manifests.spec(revision)?.services ?? {},
      at: (place) => manifests.at(place, revision),
    };
  }
}

/** The revision whose spec runs or is being rolled out; 0: none. */
export function wantedAmong({ head, current }: RolloutSet): number {
  return Math.max(head.active, ...current.filter(isWanted).map(({ revision }) => revision));
}
