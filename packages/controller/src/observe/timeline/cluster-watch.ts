import { getJson, putJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import type { RolloutState } from '../../fleet/rollout/state.js';
import { readRollout } from '../../fleet/rollout/stored.js';
import type { EventDraft, Finding } from './event-draft.js';
import { type KnownLicense, knownLicense, licenseEvents, type SeenLicense } from './license-events.js';
import { type Author, type KnownRollout, rolloutEvents } from './rollout-events.js';
import { type KnownRun, leaderEvent, startEvent } from './start-event.js';

/** What the timeline has reported about the cluster as a whole, key `timeline-cluster`. */
interface KnownCluster {
  readonly run: KnownRun;
  /** Null: there was no rollout yet. */
  readonly rollout: KnownRollout | null;
  /** The earlier rollouts that can still change. Absent: none. */
  readonly open?: readonly KnownRollout[];
  readonly license: KnownLicense;
}

/** Rollouts, license and the controller itself, as the timeline sees them. */
export interface WatchedCluster {
  readonly rollouts: { readonly current: readonly RolloutState[] };
  readonly revisions: { record(revision: number): Promise<Author> };
  readonly license: { readonly effective: SeenLicense };
  readonly version: string;
  /** This controller's name, if it was elected. */
  readonly leader?: string | undefined;
}

/** If more revisions than this were applied since the last look, the oldest ones are left out. */
const mostRollouts = 20;

/** Finds what happened to rollouts and the license since they were last reported. */
export class ClusterWatch {
  readonly #store: Store;
  readonly #parts: WatchedCluster;
  /** Who last requested a change of the license; null: unknown. */
  readonly #requester: () => string | null;
  #known: KnownCluster | undefined;
  #isStarted = false;

  private constructor(
    store: Store,
    parts: WatchedCluster,
    requester: () => string | null,
    known: KnownCluster | undefined,
  ) {
    this.#store = store;
    this.#parts = parts;
    this.#requester = requester;
    this.#known = known;
  }

  static async open(
    store: Store,
    parts: WatchedCluster,
    requester: () => string | null,
  ): Promise<ClusterWatch> {
    const known = await getJson<KnownCluster>(store, keys.timelineCluster);
    return new ClusterWatch(store, parts, requester, known?.value);
  }

  /**
   * False until the first look is stored: what the cluster looked like before isn't known, so nothing has
   * happened.
   */
  get hasHistory(): boolean {
    return this.#known !== undefined;
  }

  /** `isLast`: the controller stops. */
  async look(now: number, isLast: boolean): Promise<Finding> {
    const { license, rollouts, version, leader } = this.#parts;
    const before = this.#known;
    const { current } = rollouts;
    const statuses = current.map(({ revision, status }) => ({ revision, status }));
    const seenLicense = license.effective;
    const known: KnownCluster = {
      run: { version, leader, stoppedAt: isLast ? now : null },
      rollout: statuses.at(-1) ?? null,
      ...(statuses.length > 1 && { open: statuses.slice(0, -1) }),
      license: knownLicense(seenLicense),
    };
    const start = () =>
      leader === undefined
        ? startEvent(before?.run, version, now)
        : leaderEvent(before?.run, leader, version);
    const drafts = this.#isStarted ? [] : [start()];
    if (before !== undefined) {
      drafts.push(...(await this.#rolloutEvents(before, current)));
      drafts.push(...licenseEvents(before.license, seenLicense, { now, by: this.#requester() }));
    }
    const isSame = JSON.stringify(known) === JSON.stringify(before);
    return {
      drafts,
      writes: isSame ? [] : [putJson(keys.timelineCluster, known)],
      stored: () => {
        this.#known = known;
        this.#isStarted = true;
      },
    };
  }

  /** A rollout that was replaced in the meantime is read from the store. */
  async #rolloutEvents(
    { rollout, open = [] }: KnownCluster,
    current: readonly RolloutState[],
  ): Promise<EventDraft[]> {
    const known = new Map([...open, ...(rollout ? [rollout] : [])].map((one) => [one.revision, one.status]));
    const latest = current.at(-1)?.revision ?? 0;
    const first = Math.max((rollout?.revision ?? 0) + 1, latest - mostRollouts);
    const added = Array.from({ length: latest - first + 1 }, (_, index) => first + index);
    const drafts: EventDraft[] = [];
    for (const revision of [...known.keys(), ...added]) {
      const state =
        current.find((one) => one.revision === revision) ?? (await readRollout(this.#store, revision))?.value;
      const status = known.get(revision);
      if (state === undefined || state.status === status) continue;
      drafts.push(...rolloutEvents(status, state, await this.#parts.revisions.record(revision)));
    }
    return drafts;
  }
}
