import type { OutdatedSide } from '@shoal/common';
import type { NodeRecord } from '../../records/cluster/node-record.js';
import type { NodeFacts } from './node-view.js';
import type { MeasuredState } from './report.js';
import type { Session } from './session.js';

/** A node's last report as stored, key `reports/<node>`. */
export interface StoredReport {
  readonly node: string;
  readonly facts: NodeFacts | null;
  readonly measured: MeasuredState;
  readonly at: number;
}

/** A node in the controller's memory. */
export interface Entry {
  record: NodeRecord;
  facts: NodeFacts | null;
  measured: MeasuredState | null;
  lastSeenAt: number | null;
  /**
   * Since when it has been disconnected, by `NodesDeps.monotonic`; initially the controller's start.
   */
  awaySince: number;
  session: Session | null;
  /** When its lease was last renewed, by the same clock; -Infinity: it is due. */
  leaseAt: number;
  dirty: boolean;
  /** `shoal upgrade` is replacing or judging its agent. */
  isUpgrading?: boolean;
}

/** Whose upgrade the node's next manifest waits for; undefined: nobody's. */
export function awaitedUpgrade({ session, isUpgrading }: Entry): OutdatedSide | undefined {
  return isUpgrading ? 'agent' : session?.needsUpgrade;
}

/** A node without reports. `now`: by `NodesDeps.monotonic`. */
export function newEntry(record: NodeRecord, now: number): Entry {
  return {
    record,
    facts: null,
    measured: null,
    lastSeenAt: null,
    awaySince: now,
    session: null,
    leaseAt: 0,
    dirty: false,
  };
}
