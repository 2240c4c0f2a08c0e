import { listed, ShoalError } from '@shoal/common';
import { unitName } from '../../records/manifests/cluster-settings.js';
import type { ServiceRevisions } from '../../records/manifests/mixed-manifests.js';
import { isWanted } from './overlap.js';
import { states } from './requests.js';
import type { Rollouts } from './rollouts.js';
import type { ClockReading, RolloutState } from './state.js';
import { hasFailed, isAwaitingTurn } from './state.js';

export interface RolloutQueueDeps {
  readonly rollouts: Rollouts;
  /** Throws if a queued revision no longer fits the cluster. Default: it does. */
  readonly recheck?: (revision: number) => Promise<void>;
  /** Commits the wanted spec with these services from other revisions. Default: nothing does. */
  readonly takeBack?: (change: { services: ServiceRevisions; reason: string }) => Promise<unknown>;
  readonly clocks: () => ClockReading;
}

/**
 * The queued rollouts whose answer can't have changed since `judged`. Their turn only depends on the other rollouts, and
 * not on those that were queued after them.
 */
function stillWaiting(judged: readonly RolloutState[], current: readonly RolloutState[]): Set<RolloutState> {
  const isSame = judged.every((one, index) => one === current[index]);
  const isOnlyLonger = isSame && current.slice(judged.length).every(({ queued }) => queued);
  return new Set(isOnlyLonger ? judged.filter(({ queued }) => queued) : []);
}

/** Does what follows when a rollout ends or waits: starts queued ones, and corrects the spec. */
export class RolloutQueue {
  readonly #deps: RolloutQueueDeps;
  /** The rollouts' statuses when the spec was last looked at. */
  #corrected = '';
  /** The rollouts as they were when the queued ones last got their answer. */
  #judged: readonly RolloutState[] = [];

  constructor(deps: RolloutQueueDeps) {
    this.#deps = deps;
  }

  /** Must be called within the queue of commits. Returns whether a rollout has started, continued or failed. */
  async advance(): Promise<boolean> {
    const { rollouts } = this.#deps;
    const { current } = rollouts;
    const waiting = stillWaiting(this.#judged, current);
    let hasChanged = false;
    for (const { revision } of rollouts.running) {
      const state = rollouts.find(revision);
      if (state?.status !== 'running' || waiting.has(state)) continue;
      if (await (state.queued ? this.#admit(state) : this.#continue(state))) hasChanged = true;
    }
    this.#judged = current;
    await this.#correctSpec();
    return hasChanged;
  }

  async #continue(state: RolloutState): Promise<boolean> {
    const { rollouts, clocks } = this.#deps;
    if (!isAwaitingTurn(state)) return false;
    const next = rollouts.inTurn(state, clocks().at);
    if (next !== state) await rollouts.put({ state: next, targets: [] });
    return !isAwaitingTurn(next);
  }

  async #admit(state: RolloutState): Promise<boolean> {
    const { rollouts, clocks } = this.#deps;
    const { at } = clocks();
    const { behind, waits, replaces } = rollouts.turnOf(state);
    if (waits !== '') {
      if (waits !== state.waits)
        await rollouts.put({ state: { ...state, waits, queued: { behind } }, targets: [] });
      return false;
    }
    const cause = await this.#obstacle(state);
    if (cause === undefined) await rollouts.start(state, replaces, at);
    else
      await rollouts.put({
        state: { ...state, status: 'failed', endedAt: at, undone: true, waits: '', cause },
        targets: [],
      });
    return true;
  }

  async #obstacle(state: RolloutState): Promise<string | undefined> {
    const { rollouts, recheck } = this.#deps;
    for (const revision of state.buildsOn ?? []) {
      const earlier = await rollouts.read(revision);
      if (earlier && hasFailed(earlier) && (await rollouts.changes.reliesOn(state, earlier)))
        return `It builds on revision ${revision}, which ${states[earlier.status]} in the meantime. Make the change again`;
    }
    try {
      await recheck?.(state.revision);
      return undefined;
    } catch (thrown) {
      const { message, problems } = ShoalError.from(thrown);
      if (problems.length === 0) throw thrown;
      return `It no longer fits the cluster: ${message}`;
    }
  }

  /**
   * A revision's text contains the changes of all rollouts that were running when it was written. If one of those fails, the
   * next edit would bring its change back, and if one is retried, the next edit would lose it. So the controller commits a
   * revision that has each service in its wanted version. That revision owns nothing, and changes no node.
   */
  async #correctSpec(): Promise<void> {
    const { rollouts, takeBack } = this.#deps;
    const key = (): string =>
      JSON.stringify(rollouts.current.map((one) => [one.revision, isWanted(one), hasFailed(one)]));
    const { wanted } = rollouts.versions;
    if (this.#corrected === key() || wanted === 0) return;
    const services = await rollouts.changes.outdatedIn(wanted);
    const names = Object.entries(services).map(
      ([name, revision]) => `${unitName(name)} as in revision ${revision}`,
    );
    if (names.length > 0) await takeBack?.({ services, reason: `keeps ${listed(names, 5)}` });
    this.#corrected = key();
  }
}
