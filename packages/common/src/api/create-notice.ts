import type { Notice } from '../base/errors/notice.js';

/** What a notice needs at least. */
export type NoticeDraft = Pick<Notice, 'code' | 'subject' | 'text'> & Partial<Notice>;

/** Completes a notice. Default: a warning without a time and without actions. */
export function createNotice(draft: NoticeDraft): Notice {
  return { severity: 'warning', at: null, actions: [], ...draft };
}
