import {
  createNotice,
  listed,
  type Notice,
  type NoticeAction,
  type NoticeCode,
  utcTime,
} from '@shoal/common';
import { listJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { suspensionOf } from '../access/suspension.js';
import { stateOf, type TokenRecord } from './token-record.js';

const weekMs = 7 * 86_400_000;
const page = '/api-tokens';

/** Notices about tokens that expire or are suspended. */
export async function tokenNotices(store: Store, now: number): Promise<Notice[]> {
  const tokens = await listJson<TokenRecord>(store, keys.apiTokens);
  const notices = tokens.flatMap((token) => expiryNotices(token, now));
  const restored: string[] = [];
  for (const token of tokens.filter(({ current }) => now < current.expiresAt)) {
    const suspension = await suspensionOf(store, token.name, token.current);
    const text = `is suspended, because ${token.current.owner?.name} is no longer an admin`;
    if (suspension === 'orphaned') notices.push(noticeAbout(token, 'api-token-orphaned', text));
    if (suspension === 'restored') restored.push(token.name);
  }
  return restored.length === 0 ? notices : [...notices, restoreNotice(restored)];
}

function expiryNotices(token: TokenRecord, now: number): Notice[] {
  const { issuedAt, expiresAt } = token.current;
  const state = stateOf(token.current, now);
  // Tokens for less than a week are meant to expire.
  if (state === 'active' || expiresAt - issuedAt < weekMs || now - expiresAt > weekMs) return [];
  const text = `${state === 'expired' ? 'expired' : 'expires'} on ${utcTime(expiresAt)}`;
  return [{ ...noticeAbout(token, `api-token-${state}`, text), at: expiresAt }];
}

function restoreNotice(names: readonly string[]): Notice {
  const command = `shoal api-token resume ${names.length === 1 ? names[0] : 'NAME'}`;
  return createNotice({
    code: 'api-tokens-restored',
    subject: { kind: 'controller', name: '' },
    text: `API tokens from a backup are suspended: ${listed(names, 5)}. They may have been revoked or rotated after it was made`,
    actions: [
      { code: 'resume-token', text: 'Revoke those again, and resume the others', command, link: page },
    ],
  });
}

function noticeAbout({ name }: TokenRecord, code: NoticeCode, text: string): Notice {
  const command = `shoal api-token rotate ${name}`;
  const rotate: NoticeAction = { code: 'rotate', text: 'Revoke or rotate it', command, link: page };
  const subject = { kind: 'controller', name: `token:${name}` } as const;
  return createNotice({ code, subject, text: `The API token ${name} ${text}`, actions: [rotate] });
}
