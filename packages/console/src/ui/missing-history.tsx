import { missingHistoryText } from '@shoal/common/words';
import type { JSX } from 'preact';
import { Notice } from './notice.js';

interface MissingHistoryProps {
  /** The controllers that didn't answer; undefined if all did. */
  readonly missing: readonly string[] | undefined;
  /** A plural, such as `log lines`. */
  readonly what: string;
}

/** Warns that a chart or list is incomplete. */
export function MissingHistory({ missing, what }: MissingHistoryProps): JSX.Element | null {
  return missing === undefined ? null : <Notice tone="warn" title={missingHistoryText(missing, what)} />;
}
