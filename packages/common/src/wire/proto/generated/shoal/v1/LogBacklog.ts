// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

/**
 * How far a node's logs are behind, and what it had to drop.
 */
export interface LogBacklog {
  /**
   * Unread bytes of log files, and the spool.
   */
  'lagBytes'?: (number | string | Long);
  /**
   * Age of the oldest line that the controller hasn't stored.
   */
  'lagSeconds'?: (number | string | Long);
  /**
   * Lines that were removed before they were sent.
   */
  'droppedLines'?: (number | string | Long);
  /**
   * When that last happened, by `HostState.clock_ms`; 0: never.
   */
  'droppedAtMs'?: (number | string | Long);
  /**
   * Why a log file can't be kept within its size limit; empty if all can.
   */
  'trimProblem'?: (string);
}

/**
 * How far a node's logs are behind, and what it had to drop.
 */
export interface LogBacklog__Output {
  /**
   * Unread bytes of log files, and the spool.
   */
  'lagBytes': (number);
  /**
   * Age of the oldest line that the controller hasn't stored.
   */
  'lagSeconds': (number);
  /**
   * Lines that were removed before they were sent.
   */
  'droppedLines': (number);
  /**
   * When that last happened, by `HostState.clock_ms`; 0: never.
   */
  'droppedAtMs': (number);
  /**
   * Why a log file can't be kept within its size limit; empty if all can.
   */
  'trimProblem': (string);
}
