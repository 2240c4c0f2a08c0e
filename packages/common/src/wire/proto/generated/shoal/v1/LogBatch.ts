// Original file: shoal/v1/link.proto

import type { LogRecord as _shoal_v1_LogRecord, LogRecord__Output as _shoal_v1_LogRecord__Output } from '../../shoal/v1/LogRecord.js';
import type { LogBlock as _shoal_v1_LogBlock, LogBlock__Output as _shoal_v1_LogBlock__Output } from '../../shoal/v1/LogBlock.js';

export interface LogBatch {
  /**
   * Identity of the agent's spool: random. Sequence numbers are counted within it. The agent uses another one for the records
   * of each run, so its first number may be above 1.
   */
  'spoolId'?: (string);
  'records'?: (_shoal_v1_LogRecord)[];
  /**
   * Both lists are sorted by sequence number, and their numbers may interleave.
   */
  'blocks'?: (_shoal_v1_LogBlock)[];
}

export interface LogBatch__Output {
  /**
   * Identity of the agent's spool: random. Sequence numbers are counted within it. The agent uses another one for the records
   * of each run, so its first number may be above 1.
   */
  'spoolId': (string);
  'records': (_shoal_v1_LogRecord__Output)[];
  /**
   * Both lists are sorted by sequence number, and their numbers may interleave.
   */
  'blocks': (_shoal_v1_LogBlock__Output)[];
}
