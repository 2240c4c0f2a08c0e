import type { Notice, TextParts } from '@shoal/common';
import { hourAndMinute, withLocalTimes } from './time.js';

const severities: readonly Notice['severity'][] = ['critical', 'warning', 'info'];

/** The most severe notices first. */
export function sortNotices(notices: readonly Notice[]): readonly Notice[] {
  return notices.toSorted((a, b) => severities.indexOf(a.severity) - severities.indexOf(b.severity));
}

/** What notices and events have in common. */
interface Message {
  readonly text: string;
  readonly parts?: TextParts;
  readonly at?: number | null;
}

export interface NoticeParts extends TextParts {
  /** undefined: the text names no beginning, or only within `what`. */
  readonly since: number | undefined;
}

/** Separates the beginning of a problem. All other times in the text are given in the user's time zone. */
export function noticeParts({ text, parts, at }: Message): NoticeParts {
  return parts === undefined
    ? { what: withLocalTimes(text), since: undefined, more: '' }
    : { what: withLocalTimes(parts.what), more: withLocalTimes(parts.more), since: at ?? undefined };
}

/** The text of a notice with its beginning in the user's time zone. */
export function localText(notice: Message, now: number): string {
  const { what, since, more } = noticeParts(notice);
  if (since === undefined) return withLocalTimes(notice.text);
  return `${what}, since ${hourAndMinute(since, now)}${more === '' ? '' : `. ${more}`}`;
}
