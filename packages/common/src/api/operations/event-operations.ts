import type { Integer, Timestamp } from '../../base/numbers.js';
import type { EventKind, EventView } from '../views/event-views.js';
import type { Name } from './inputs.js';

type EventFilter = {
  /** Only events of this node. */
  node?: Name;
  /** Only events of this service. */
  service?: Name;
  /** Only these kinds. @maxItems 50 */
  kinds?: readonly EventKind[];
  /** Only events from this time on. */
  since?: Timestamp;
};

/** The timeline: what happened in the cluster. */
export interface EventOperations {
  'event.list': {
    input: EventFilter & {
      /** Only events up to this time. */
      until?: Timestamp;
      /** Maximum number of events. @minimum 1 @maximum 1000 @default 100 */
      limit?: Integer;
    };
    /** Newest first. */
    output: {
      events: readonly EventView[];
      /** There are more matching events; these are the newest. */
      truncated: boolean;
    };
  };
  'event.follow': {
    input: EventFilter & {
      /** How many existing events to return first. @minimum 0 @maximum 1000 @default 20 */
      backlog?: Integer;
    };
    output: EventView;
    stream: true;
  };
}
