import type { TrafficWindow } from '@shoal/common';

/** An exact count of requests that is under way. Until it is closed, the service's log is read without delay. */
export interface OpenTally {
  counted(): TrafficWindow;
  close(): void;
}

/** The traffic data that the converger needs. */
export interface TrafficReader {
  /**
   * Requests from `since` to `until` (milliseconds since the epoch, rounded up to whole seconds); undefined
   * if no log source of the service reports requests.
   */
  window(service: string, since: number, until: number): TrafficWindow | undefined;
  /**
   * When the last request was seen, milliseconds since the epoch; undefined if there was none or no source
   * reports them.
   */
  lastSeen(service: string): number | undefined;
  /**
   * Counts the requests that are certainly made after `since`, milliseconds since the epoch; undefined if no source
   * reports them. A service has one count at a time.
   */
  tally(service: string, since: number): OpenTally | undefined;
}

/** For an agent that reads no logs. */
export const noTraffic: TrafficReader = {
  window: () => undefined,
  lastSeen: () => undefined,
  tally: () => undefined,
};
