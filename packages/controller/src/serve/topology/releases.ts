import { failureReason, isRolloutEnded, plainText, type RolloutView } from '@shoal/common';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { scopedFailure } from '../../changes/scopes/scoped-views.js';
import { touchedServices } from '../../fleet/rollout/change-summary.js';
import { isRejected } from '../../fleet/rollout/notice.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { RolloutState } from '../../fleet/rollout/state.js';
import type { Manifests, NodePlace } from '../../records/manifests/manifests.js';
import type { Release } from './snapshot.js';

export interface ReleasesDeps {
  readonly manifests: Pick<Manifests, 'content' | 'at'>;
  readonly rollouts: Pick<Rollouts, 'newest' | 'head' | 'list'>;
}

interface Change {
  readonly revision: number;
  readonly services: ReadonlySet<string>;
  /** The rollout that this one undoes, because it went bad after its end. */
  readonly bad: RolloutView | undefined;
}

/** Reads what the newest rollout changes, once for each revision. */
export class Releases {
  readonly #deps: ReleasesDeps;
  #change: Change | undefined;

  constructor(deps: ReleasesDeps) {
    this.#deps = deps;
  }

  /** Undefined if it has ended well, or was rejected before it changed anything. */
  async newest(places: readonly NodePlace[], scope: ResolvedScope | undefined): Promise<Release | undefined> {
    const state = this.#deps.rollouts.newest;
    if (state === undefined || isRejected(state)) return undefined;
    if (isRolloutEnded(state.status) && state.status !== 'failed' && !state.policy.isUndo) return undefined;
    const change = this.#change?.revision === state.revision ? this.#change : await this.#read(state, places);
    this.#change = change;
    const release = releaseOf(state, change, scope);
    const { failure } = release;
    const quoted = failure?.node === undefined ? [...release.nodes.keys()] : [failure.node];
    const isShown =
      scope === undefined || (quoted.length > 0 && quoted.every((node) => scope.has(node, failure?.service)));
    return isShown ? release : { ...release, failure: undefined };
  }

  async #read({ revision, from, policy }: RolloutState, places: readonly NodePlace[]): Promise<Change> {
    const { manifests, rollouts } = this.#deps;
    const bad = policy.isUndo ? (await rollouts.list(2)).find((one) => one.revision === from) : undefined;
    await Promise.all([from, revision].filter(Boolean).map((number) => manifests.content(number)));
    const services = touchedServices(
      places.map((place) => [manifests.at(place, from), manifests.at(place, revision)]),
    );
    return { revision, services, bad };
  }
}

function releaseOf(
  state: RolloutState,
  { services, bad }: Change,
  scope: ResolvedScope | undefined,
): Release {
  const { revision, status, startedAt, endedAt, undone } = state;
  const changed = state.nodes.filter(({ batch }) => batch > 0);
  if (bad?.watch !== undefined && (status === 'running' || status === 'succeeded')) {
    return {
      revision: bad.revision,
      state: status === 'running' ? 'undoing' : 'undone',
      startedAt: bad.startedAt,
      endedAt,
      services,
      nodes: new Map(changed.map((one) => [one.node, one.status === 'succeeded' ? 'undone' : 'undoing'])),
      failure: { service: bad.watch.service, message: plainText(bad.watch.text) },
    };
  }
  const { node = '', failure } = changed.find((one) => one.failure !== null) ?? {};
  const outcome =
    status === 'failed'
      ? undone && failure?.undone && !changed.some((one) => one.failure?.rollbackFailure)
        ? 'undone'
        : 'failed'
      : status === 'undoing'
        ? status
        : 'running';
  return {
    revision,
    state: outcome,
    startedAt,
    endedAt,
    services,
    nodes: new Map(changed.map((one) => [one.node, one.status])),
    failure: failure
      ? {
          node,
          service: failure.service,
          message: plainText(failureReason(scope ? scopedFailure(node, failure, scope) : failure)),
        }
      : undefined,
  };
}
