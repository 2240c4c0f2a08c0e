import { getOrAdd, isRolloutEnded, type Spec } from '@shoal/common';
import { settingsOf, settingsUnit } from '../../records/manifests/cluster-settings.js';
import type { Manifests, RevisionContent } from '../../records/manifests/manifests.js';
import type { Head } from '../../records/manifests/revisions.js';
import { goodRevision } from '../../records/manifests/revisions.js';
import { entryOf, targetRevision } from '../nodes/service-targets.js';
import type { Targets } from '../nodes/targets.js';
import { isWanted } from './overlap.js';
import type { RolloutState } from './state.js';
import { hasFailed, unitsOf } from './state.js';

export interface ServiceVersionsDeps {
  readonly manifests: Pick<Manifests, 'prepared' | 'content'>;
  readonly targets: Pick<Targets, 'get' | 'all'>;
}

/**
 * Answers for each service which version is the last good one, which is wanted, which is being rolled out, and which a node
 * should run. A version is given as a revision that contains it. It is a snapshot: `Rollouts` makes a new one with each change.
 */
export class ServiceVersions {
  /** The rollouts that run or wait, the newest, and ended ones that can still be retried, undone or watched. Oldest first. */
  readonly rollouts: readonly RolloutState[];
  readonly #head: Head;
  readonly #deps: ServiceVersionsDeps;
  #wanted: number | undefined;
  #wantedByRollouts: ReadonlyMap<string, number> | undefined;

  constructor(head: Head, rollouts: readonly RolloutState[], deps: ServiceVersionsDeps) {
    this.rollouts = rollouts;
    this.#head = head;
    this.#deps = deps;
  }

  /** The highest revision number, whatever became of it; 0: none. */
  get latest(): number {
    return this.#head.latest;
  }

  /** The newest revision that has succeeded; 0: none. It is only a number to show: for its contents, ask `goodContent`. */
  get lastSuccess(): number {
    return this.#head.active;
  }

  /**
   * The revision that has every service in its wanted version, and that the next change edits; 0: none. If a rollout fails
   * after later revisions have copied its change, the controller commits one without it: see `RolloutQueue`.
   */
  get wanted(): number {
    this.#wanted ??= Math.max(
      this.#head.active,
      ...this.rollouts.filter(isWanted).map(({ revision }) => revision),
    );
    return this.#wanted;
  }

  /** The same, or the revision that has failed if there is no other. This is the spec that people see and edit. */
  get spec(): number {
    return this.wanted || this.latest;
  }

  /** Some revision that has the service as it last succeeded; 0: nothing has succeeded yet. */
  goodOf(service: string): number {
    return goodRevision(this.#head, service);
  }

  /** The version that the service will have once all rollouts have succeeded. */
  wantedOf(service: string): number {
    // The newest rollout of a service comes last, and so keeps its entry.
    this.#wantedByRollouts ??= new Map(
      this.rollouts
        .filter(isWanted)
        .flatMap((one) => unitsOf(one).map((name) => [name, one.revision] as const)),
    );
    return this.#wantedByRollouts.get(service) ?? this.goodOf(service);
  }

  /** The rollout that is changing the service, or that last did and still matters. Queued ones haven't begun to. */
  rolloutOf(service: string): RolloutState | undefined {
    return this.rollouts.findLast(({ services, queued }) => !queued && services.includes(service));
  }

  /** The version that a node should run. */
  onNode(node: string, service: string): number {
    return targetRevision(this.#deps.targets.get(node), service, this.#head);
  }

  /** Whether some node has no target although a rollout has succeeded. It may then run anything. */
  get isRecovering(): boolean {
    return this.lastSuccess > 0 && this.#deps.targets.all.some(({ suspended }) => suspended);
  }

  /** The revisions that have the good versions. */
  get goodRevisions(): number[] {
    const { active, services = {} } = this.#head;
    return [...new Set([active, ...Object.values(services)])].filter(Boolean);
  }

  /** Each service, and the cluster's settings, as they last succeeded; undefined: nothing has yet. */
  get goodContent(): RevisionContent | undefined {
    const { manifests } = this.#deps;
    const { active, services = {} } = this.#head;
    const newest = manifests.prepared(active);
    if (newest === undefined || Object.keys(services).length === 0) return newest;
    return getOrAdd(goodContents, services, () =>
      Object.entries(services).reduce(
        (content, [name, revision]) => withUnit(content, name, manifests.prepared(revision)),
        newest,
      ),
    );
  }

  /**
   * What people should see: each service in its wanted version, or in that of an unsuccessful rollout that nodes still have.
   * Undefined: there is no revision.
   */
  async presentContent(): Promise<RevisionContent | undefined> {
    const { manifests } = this.#deps;
    if (this.spec === 0) return undefined;
    let content = await manifests.content(this.spec);
    for (const one of this.rollouts) {
      if (one.queued || one.undone || !(hasFailed(one) || one.status === 'undoing')) continue;
      const source = await manifests.content(one.revision);
      for (const name of one.services)
        if (this.rolloutOf(name) === one && entryOf(source.spec.services, name))
          content = withUnit(content, name, source);
    }
    return content;
  }

  /**
   * The contents in which nodes have the service, or will have it: that of its rollout, the good one and the wanted one, in this
   * order. So it is still found while its removal is queued, and after that was rolled back. Empty: there is no such service.
   */
  async contentsWith(service: string): Promise<RevisionContent[]> {
    const rollout = this.rolloutOf(service);
    const revisions = new Set([
      rollout && !rollout.undone ? rollout.revision : 0,
      this.goodOf(service),
      this.spec,
    ]);
    revisions.delete(0);
    const contents = await Promise.all([...revisions].map((one) => this.#deps.manifests.content(one)));
    return contents.filter(({ spec }) => entryOf(spec.services, service));
  }

  /** The rollouts that haven't ended, also queued ones. */
  get running(): readonly RolloutState[] {
    return this.rollouts.filter(({ status }) => !isRolloutEnded(status));
  }
}

const goodContents = new WeakMap<object, RevisionContent>();

/** `content` with one service, or the settings, as `source` has them. */
function withUnit(
  content: RevisionContent,
  name: string,
  source: RevisionContent | undefined,
): RevisionContent {
  if (source === undefined) return content;
  const mix = (spec: Spec, from: Spec): Spec => {
    if (name === settingsUnit) return { ...spec, ...settingsOf(from) };
    const service = entryOf(from.services, name);
    const others = Object.entries(spec.services).filter(([other]) => other !== name);
    return { ...spec, services: Object.fromEntries(service ? [...others, [name, service]] : others) };
  };
  const { blueprint } = entryOf(source.spec.services, name) ?? {};
  return {
    ...content,
    spec: mix(content.spec, source.spec),
    written: mix(content.written ?? content.spec, source.written ?? source.spec),
    blueprints: {
      get: (wanted) => (wanted === blueprint ? source : content).blueprints.get(wanted),
      list: () => content.blueprints.list(),
    },
    secrets: { ...source.secrets, ...content.secrets },
  };
}
