import type { Integer } from '../../base/numbers.js';
import type { NewTokenView } from '../views/cluster-views.js';
import type { Name, NoInput } from './inputs.js';

/** A token for `shoal controller add`. */
export interface ControllerTokenView extends NewTokenView {
  /** Where the leader can be reached, host:port. */
  readonly addresses: readonly string[];
}

/** Adding and removing controllers of a cluster on etcd. */
export interface ControllerChangeOperations {
  /** It is valid for 15 minutes. Anyone with it can get the cluster's keys. `token.revoke` revokes it. */
  'controller.token': { input: NoInput; output: ControllerTokenView };
  /** The leader can't be removed. An interrupted copy continues at the next call. */
  'controller.remove': {
    input: {
      name: Name;
      /** Remove it even if its logs and metrics cannot be copied from it. @default false */
      force?: boolean;
    };
    output: {
      name: string;
      leader: string;
      /** Size of the logs and metrics that the leader took over; null if it could not copy them. */
      historyBytes: Integer | null;
    };
  };
}
