import type { DurationText, Integer } from '../../base/numbers.js';
import type { Ban } from '../views/ban-views.js';

/** An IP address, or a network such as `192.0.2.0/24`. @minLength 1 @maxLength 100 */
type NetworkText = string;

/** The cluster's list of blocked clients. */
export interface BanOperations {
  'ban.list': {
    input: {
      /** Only bans that overlap this address or network. */
      network?: NetworkText;
      /** Maximum number of bans. @minimum 1 @maximum 10000 @default 10000 */
      limit?: Integer;
    };
    output: {
      /** The newest first. */
      bans: readonly Ban[];
      /** How many match. */
      total: Integer;
      /** The services that block clients. Without one, bans have no effect. */
      enforcedBy: readonly string[];
    };
  };
  /** Adds all or none. An operator's earlier ban of the same network is replaced. */
  'ban.add': {
    input: {
      /** @minItems 1 @maxItems 1000 */
      networks: readonly NetworkText[];
      /** At most 90d. @maxLength 30 @default "4h" */
      duration?: DurationText;
      /** @maxLength 200 @default "" */
      reason?: string;
      /** Ban it even if the request comes from it. @default false */
      force?: boolean;
    };
    output: { bans: readonly Ban[]; enforcedBy: readonly string[] };
  };
  /** Removes all or none. */
  'ban.remove': {
    input: {
      /** @minItems 1 @maxItems 1000 */
      networks: readonly NetworkText[];
    };
    output: {
      removed: readonly string[];
      /** Other bans that overlap the removed ones. */
      remaining: readonly Ban[];
    };
  };
}
