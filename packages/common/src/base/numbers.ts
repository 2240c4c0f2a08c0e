/*
 * The compiler treats these types as `number`. The schemas that are generated from them are more precise
 * (docs/decisions/0004-one-table-of-operations.md).
 */

/** Milliseconds since the epoch. @asType integer @minimum 0 */
export type Timestamp = number;

/** @asType integer */
export type Integer = number;
