import type { DurationText } from '../../base/numbers.js';
import type { IncidentView, ReceiverTestView, SilenceTarget, SilenceView } from '../views/alert-views.js';
import type { Name, NoInput } from './inputs.js';

/** Alerts. Active ones are in `status.get`. */
export interface AlertOperations {
  'alert.test': { input: NoInput; output: { receivers: readonly ReceiverTestView[] } };
  /** Those that last come first, then the last 100 that have ended, each part with the newest first. */
  'alert.list-incidents': { input: NoInput; output: { incidents: readonly IncidentView[] } };
  'alert.list-silences': { input: NoInput; output: { silences: readonly SilenceView[] } };
  /** Needs at least one of `node`, `service` and `alert`. */
  'alert.silence': {
    input: SilenceTarget & {
      /** At most 30d. @maxLength 20 @default "2h" */
      duration?: DurationText;
      /** Why, for the others who are on call. @minLength 1 @maxLength 200 */
      reason: string;
    };
    output: SilenceView;
  };
  'alert.unsilence': { input: { id: Name }; output: SilenceView };
}
