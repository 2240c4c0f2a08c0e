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
  readonly license: KnownLicense;
}

/** Rollouts, license and the controller itself, as the timeline sees them. */
export interface WatchedCluster {
  readonly rollouts: { readonly newest: RolloutState | undefined };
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
    const { newest } = rollouts;
    const seenLicense = license.effective;
    const known: KnownCluster = {
      run: { version, leader, stoppedAt: isLast ? now : null },
      rollout: newest === undefined ? null : { revision: newest.revision, status: newest.status },
      license: knownLicense(seenLicense),
    };
    const start = () =>
      leader === undefined
        ? startEvent(before?.run, version, now)
        : leaderEvent(before?.run, leader, version);
    const drafts = this.#isStarted ? [] : [start()];
    if (before !== undefined) {
      drafts.push(...(await this.#rolloutEvents(before.rollout, newest)));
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
  async #rolloutEvents(before: KnownRollout | null, newest: RolloutState | undefined): Promise<EventDraft[]> {
    if (newest === undefined) return [];
    if (before?.revision === newest.revision && before.status === newest.status) return [];
    const drafts: EventDraft[] = [];
    const first = Math.max(before?.revision ?? 1, newest.revision - mostRollouts);
    for (let revision = first; revision <= newest.revision; revision += 1) {
      const state = revision === newest.revision ? newest : (await readRollout(this.#store, revision))?.value;
      if (state === undefined) continue;
      const status = revision === before?.revision ? before.status : undefined;
      drafts.push(...rolloutEvents(status, state, await this.#parts.revisions.record(revision)));
    }
    return drafts;
  }
}
