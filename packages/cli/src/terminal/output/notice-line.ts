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
