import type { Notice } from '../base/errors/notice.js';
import type { NoticeCode } from './notice-code.js';

/** What a notice needs at least. */
export type NoticeDraft = Pick<Notice, 'subject' | 'text'> & Partial<Notice> & { readonly code: NoticeCode };

/** Completes a notice. Default: a warning without a time and without actions. */
export function createNotice(draft: NoticeDraft): Notice {
  return { severity: 'warning', at: null, actions: [], ...draft };
}
