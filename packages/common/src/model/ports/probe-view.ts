/** How an attempt to reach a port ended. `unknown`: it couldn't be made. */
export type ProbeOutcome = 'answered' | 'refused' | 'silent' | 'unknown';

/** Whether a gossip port can be reached. */
export interface ProbeView {
  readonly tcp: ProbeOutcome;
  readonly udp: ProbeOutcome;
}
