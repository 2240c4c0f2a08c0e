import { type Notice, noticeText } from '@shoal/common';
import { type Palette, printable } from './text.js';

/** A notice after the word `warning` or `problem`. */
export function noticeLine(notice: Notice, paint: Palette): string {
  const word = notice.severity === 'critical' ? paint.bad('problem') : paint.warn('warning');
  return `${word}     ${printable(noticeText(notice))}`;
}

/** A notice after the word `cause`. */
export function causeLine(notice: Notice, paint: Palette): string {
  const word = notice.severity === 'critical' ? paint.bad('cause') : paint.warn('cause');
  return `${word}       ${printable(noticeText(notice))}`;
}

/** Whether it only reports that a service suffers from one of the `causes`, whose line names it too. */
export function isEffect({ isExplained, subject }: Notice, causes: readonly Notice[] = []): boolean {
  const isCause = causes.some(
    (cause) => cause.subject.kind === 'service' && cause.subject.name === subject.name,
  );
  return isExplained === true && subject.kind === 'service' && !isCause;
}
