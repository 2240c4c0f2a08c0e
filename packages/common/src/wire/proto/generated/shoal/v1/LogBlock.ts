// Original file: shoal/v1/link.proto

import type { Long } from '@grpc/proto-loader';

/**
 * Consecutive lines of one source. The agent compresses them once, and the controller stores them in that form.
 */
export interface LogBlock {
  /**
   * Of the first line. Each line has a number of its own, as a `LogRecord` has.
   */
  'firstSequence'?: (number | string | Long);
  'service'?: (string);
  'source'?: (string);
  /**
   * One of `Welcome.log_parsers`, or empty.
   */
  'parser'?: (string);
  /**
   * Of all lines: what isn't in their text, such as the journal's priority.
   */
  'fields'?: ({[key: string]: string});
  /**
   * The lines in UTF-8, each at most 64 KiB and followed by its only "\n", in the zlib format (RFC 1950).
   */
  'text'?: (Buffer | Uint8Array | string);
  /**
   * Length of `text` when decompressed; at most 1 MiB.
   */
  'textBytes'?: (number);
  /**
   * The lines' times (see `LogRecord.at_ms`), run-length encoded: the first `line_counts[0]` lines have `times_ms[0]`, and so on.
   */
  'timesMs'?: (number | string | Long)[];
  'lineCounts'?: (number)[];
}

/**
 * Consecutive lines of one source. The agent compresses them once, and the controller stores them in that form.
 */
export interface LogBlock__Output {
  /**
   * Of the first line. Each line has a number of its own, as a `LogRecord` has.
   */
  'firstSequence': (number);
  'service': (string);
  'source': (string);
  /**
   * One of `Welcome.log_parsers`, or empty.
   */
  'parser': (string);
  /**
   * Of all lines: what isn't in their text, such as the journal's priority.
   */
  'fields': ({[key: string]: string});
  /**
   * The lines in UTF-8, each at most 64 KiB and followed by its only "\n", in the zlib format (RFC 1950).
   */
  'text': (Buffer);
  /**
   * Length of `text` when decompressed; at most 1 MiB.
   */
  'textBytes': (number);
  /**
   * The lines' times (see `LogRecord.at_ms`), run-length encoded: the first `line_counts[0]` lines have `times_ms[0]`, and so on.
   */
  'timesMs': (number)[];
  'lineCounts': (number)[];
}
