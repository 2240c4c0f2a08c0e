import type { EventKind, EventView } from '@shoal/common';
import type { Write } from '../../base/store/store.js';

/** An event to be added to the timeline. Default: severity `info`; the other fields are null. */
export interface EventDraft extends Partial<Omit<EventView, 'id' | 'at' | 'kind' | 'text'>> {
  readonly kind: EventKind;
  /** One sentence without a full stop. */
  readonly text: string;
  /**
   * The text if the same happens on many nodes at once: `312 nodes returned`. Events that return the same
   * text are merged.
   */
  readonly together?: (nodes: number) => string;
  /** How many events it stands for. Default: 1. */
  readonly times?: number;
}

/** An event as stored, without its id and time. */
export interface EventContent extends Omit<EventView, 'id' | 'at'> {
  /** All nodes that it is about, if there are several. `node` is null then. */
  readonly nodes?: readonly string[];
}

/** What was found in one look at the cluster. */
export interface Finding {
  readonly drafts: readonly EventDraft[];
  /** What to store in the same transaction, so that nothing is reported twice. */
  readonly writes: readonly Write[];
  /**
   * Must be called once everything is stored; otherwise the next look finds it again. `events`: how many were
   * stored.
   */
  readonly stored: (events: number) => void;
}
