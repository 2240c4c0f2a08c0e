import { installed } from '@shoal/common/testing/needs';

/** A compiled program, and its version of memberlist. */
export interface MemberlistProgram {
  readonly version: string;
  readonly path: string;
}

/** The compiled peers. */
export interface MemberlistPrograms {
  readonly older: MemberlistProgram;
  readonly newer: MemberlistProgram;
}

/** The compiled peers. The test must declare `needs('memberlist-peer')`. */
export function memberlistPrograms(): MemberlistPrograms {
  return installed('memberlist-peer');
}
