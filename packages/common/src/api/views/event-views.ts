import type { QuotedFailure } from '../../base/errors/coded-text.js';
import type { TextParts } from '../../base/errors/notice.js';
import type { Timestamp } from '../../base/numbers.js';

/** Something that happened in the cluster. */
export type EventKind =
  | 'addition'
  | 'alert'
  | 'alert-resolved'
  | 'backup'
  | 'certificate'
  | 'change-rejected'
  | 'controller-changed'
  | 'controller-started'
  | 'drain'
  | 'drain-ended'
  | 'drift'
  | 'license'
  | 'user'
  | 'login'
  | 'login-failed'
  | 'maintenance'
  | 'node-crashed'
  | 'node-joined'
  | 'node-left'
  | 'node-removed'
  | 'node-changed'
  | 'node-returned'
  | 'node-unreachable'
  | 'recovery'
  | 'rollout'
  | 'rollout-ended'
  | 'service-healthy'
  | 'service-restarted'
  | 'service-switchover'
  | 'service-unhealthy'
  | 'signing-key'
  | 'under-attack';

/** An entry of the timeline. Programs should use the other fields, never `text`: its wording may change. */
export interface EventView {
  /** Orders events, also those with the same `at`. */
  readonly id: string;
  readonly at: Timestamp;
  readonly kind: EventKind;
  readonly severity: 'critical' | 'info' | 'warning';
  readonly node: string | null;
  readonly service: string | null;
  /** Who caused it; null if nobody did. */
  readonly by: string | null;
  /** One sentence without a full stop. */
  readonly text: string;
  /** For texts that say since when: the rest, because `at` is shown beside it. */
  readonly parts?: TextParts;
  /** The page of the console with details; null if there is none. */
  readonly link: string | null;
  /** Absent: the text quotes none, or it has no codes. */
  readonly failure?: QuotedFailure;
}
