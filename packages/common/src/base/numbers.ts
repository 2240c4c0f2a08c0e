/*
 * The compiler treats these types as `number` and `string`. The schemas that are generated from them are more
 * precise (docs/internals/decisions/0004-one-table-of-operations.md).
 */

/** Milliseconds since the epoch. @asType integer @format epoch-ms @minimum 0 */
export type Timestamp = number;

/** A length of time, such as 90s, 24h or 7d. @format duration-text */
export type DurationText = string;

/** @contentEncoding base64 */
export type Base64 = string;

/** @asType integer */
export type Integer = number;
