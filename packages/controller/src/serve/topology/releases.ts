import { failureReason, isRolloutEnded, plainText } from '@shoal/common';
import type { ResolvedScope } from '../../base/callers/resolved-scope.js';
import { scopedFailure } from '../../changes/scopes/scoped-views.js';
import { isRejected, rollbackWords } from '../../fleet/rollout/notice.js';
import type { Rollouts } from '../../fleet/rollout/rollouts.js';
import type { RolloutState } from '../../fleet/rollout/state.js';
import type { Release } from './snapshot.js';

export interface ReleasesDeps {
  readonly rollouts: Pick<Rollouts, 'current' | 'read'>;
}

/** The rollouts that can explain what the map shows. */
export class Releases {
  readonly #deps: ReleasesDeps;
  /** By the revision that undoes them: the rollouts that went bad after their end. */
  readonly #bad = new Map<number, RolloutState | undefined>();

  constructor(deps: ReleasesDeps) {
    this.#deps = deps;
  }

  /** Oldest first. Without those that have ended well, or have changed nothing. */
  async current(scope: ResolvedScope | undefined): Promise<Release[]> {
    const { rollouts } = this.#deps;
    const states = rollouts.current.filter(matters);
    for (const known of this.#bad.keys())
      if (!states.some(({ revision }) => revision === known)) this.#bad.delete(known);
    for (const { revision, from, policy } of states)
      if (policy.isUndo && !this.#bad.has(revision)) this.#bad.set(revision, await rollouts.read(from));
    return states.map((state) => within(releaseOf(state, this.#bad.get(state.revision), scope), scope));
  }
}

/** The release that failed at this service, or else the last one that changes it. */
export function releaseFor(releases: readonly Release[], service: string): Release | undefined {
  return (
    releases.findLast(({ failure }) => failure?.service === service) ??
    releases.findLast(({ services }) => services.has(service))
  );
}

function matters(state: RolloutState): boolean {
  if (state.queued || isRejected(state)) return false;
  return !isRolloutEnded(state.status) || state.status === 'failed' || state.policy.isUndo === true;
}

function within(release: Release, scope: ResolvedScope | undefined): Release {
  const { failure } = release;
  const quoted = failure?.node === undefined ? [...release.nodes.keys()] : [failure.node];
  const isShown =
    scope === undefined || (quoted.length > 0 && quoted.every((node) => scope.has(node, failure?.service)));
  return isShown ? release : { ...release, failure: undefined };
}

function releaseOf(
  state: RolloutState,
  bad: RolloutState | undefined,
  scope: ResolvedScope | undefined,
): Release {
  const { revision, status, startedAt, endedAt, undone } = state;
  const services = new Set(state.services);
  const changed = state.nodes.filter(({ batch }) => batch > 0);
  if (bad?.watch !== undefined && (status === 'running' || status === 'succeeded')) {
    return {
      revision: bad.revision,
      state: status === 'running' ? 'undoing' : 'undone',
      startedAt: bad.startedAt,
      endedAt,
      services,
      nodes: new Map(changed.map((one) => [one.node, one.status === 'succeeded' ? 'undone' : 'undoing'])),
      restoredBy: revision,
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
    rollback: rollbackWords(state),
    failure: failure
      ? {
          node,
          service: failure.service,
          step: failure.step,
          message: plainText(failureReason(scope ? scopedFailure(node, failure, scope) : failure)),
        }
      : undefined,
  };
}
