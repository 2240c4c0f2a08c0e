import type { ClusterEvent } from '../views/cluster-views.js';
import type { RolloutDetailView, RolloutView } from '../views/rollout-views.js';
import type { ListLimit, RevisionNumber } from './inputs.js';

type RolloutInput = {
  /** Default: the newest rollout that runs, or else the newest. */
  revision?: RevisionNumber;
  /** Instead of `revision`: the running rollout of this service, or else its last one. @maxLength 63 */
  service?: string;
};

type RequestInput = {
  /** It must be the last rollout of its services. Required if several run. Default: the running one, or else the newest. */
  revision?: RevisionNumber;
  /** Instead of `revision`: the running rollout of this service, or else its last one. @maxLength 63 */
  service?: string;
};

/**
 * Rollouts. Only the last one of a service can be changed. A request that its current state doesn't allow fails with
 * `failed_precondition`.
 */
export interface RolloutOperations {
  'rollout.get': { input: RolloutInput; output: RolloutDetailView };
  'rollout.list': { input: ListLimit; output: { rollouts: readonly RolloutView[] } };
  /** Starts with the steps so far and the rollout. Ends when the rollout ends. */
  'rollout.watch': { input: RolloutInput; output: ClusterEvent; stream: true };
  /** If a node fails, it is still rolled back. */
  'rollout.pause': { input: RequestInput; output: RolloutView };
  'rollout.resume': { input: RequestInput; output: RolloutView };
  'rollout.promote': { input: RequestInput; output: RolloutView };
  'rollout.retry': {
    input: RequestInput & {
      /** Accept a version that was refused after its task had run. The rest of the rollout only checks health. */
      accept?: boolean;
    };
    output: RolloutView;
  };
  'rollout.abort': {
    input: RequestInput & {
      /** Leave the nodes as they are, even if they are being rolled back. */
      keep?: boolean;
    };
    output: RolloutView;
  };
}
