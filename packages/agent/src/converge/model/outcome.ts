import type { Failure } from './state.js';

/**
 * Why an attempt runs. `manifest`: a new manifest; `facts`: the manifest in force with changed members or lease;
 * `repair`: drifted steps.
 */
export type Purpose = 'manifest' | 'facts' | 'repair';

/**
 * How an attempt ended. `interrupted`: the agent is stopping, the next one resumes it; `superseded`: rolled
 * back because another manifest is requested; `postponed`: rolled back, and to be retried because the cause
 * is temporary.
 */
export type Outcome =
  | { readonly kind: 'done' | 'interrupted' | 'superseded' }
  | { readonly kind: 'failed' | 'postponed'; readonly failure: Failure };

/** The repaired steps, or the step that failed; after a failure the repair was rolled back. */
export interface RepairOutcome {
  readonly repaired: readonly { readonly service: string; readonly step: string }[];
  readonly failure: Failure | null;
}
