import {
  createNotice,
  listed,
  type Notice,
  type NoticeAction,
  type NoticeCode,
  seeAction,
  utcTime,
} from '@shoal/common';
import { getJson, listJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { RestoredMark } from '../../base/store/restored.js';
import type { Store } from '../../base/store/store.js';
import type { Users } from '../access/users.js';
import { stateOf, type TokenRecord } from './token-record.js';

const weekMs = 7 * 86_400_000;
const page = '/api-tokens';

/** Notices about tokens that expire, that a former administrator knows, or that a restore brought back. */
export async function tokenNotices(store: Store, users: Pick<Users, 'get'>, now: number): Promise<Notice[]> {
  const tokens = await listJson<TokenRecord>(store, keys.apiTokens);
  const valid = tokens.filter(({ current }) => now < current.expiresAt);
  const notices = tokens.flatMap((token) => expiryNotices(token, now));
  for (const token of valid.filter(({ current }) => current.issuedByUser)) {
    const { issuedBy, issuedAt } = token.current;
    const user = await users.get(issuedBy);
    // A user who was created later only has the same name.
    if (user?.role === 'admin' && user.disabled !== true && user.createdAt <= issuedAt) continue;
    const text = `was issued by ${issuedBy}, who is no longer an administrator`;
    notices.push(noticeAbout(token, 'api-token-orphaned', text));
  }
  const mark = await getJson<RestoredMark>(store, keys.restored);
  return [...notices, ...(mark === undefined ? [] : restoreNotices(valid, mark.value, now))];
}

function expiryNotices(token: TokenRecord, now: number): Notice[] {
  const { issuedAt, expiresAt } = token.current;
  const state = stateOf(token.current, now);
  // Tokens for less than a week are meant to expire.
  if (state === 'active' || expiresAt - issuedAt < weekMs || now - expiresAt > weekMs) return [];
  const text = `${state === 'expired' ? 'expired' : 'expires'} on ${utcTime(expiresAt)}`;
  return [{ ...noticeAbout(token, `api-token-${state}`, text), at: expiresAt }];
}

function restoreNotices(
  valid: readonly TokenRecord[],
  { at, backupAt }: RestoredMark,
  now: number,
): Notice[] {
  const names = valid.filter(({ current }) => current.issuedAt <= backupAt).map(({ name }) => name);
  if (names.length === 0 || now - at > weekMs) return [];
  return [
    createNotice({
      code: 'api-tokens-restored',
      subject: { kind: 'controller', name: '' },
      text: `API tokens were restored from a backup: ${listed(names, 5)}. If you revoked or rotated one after ${utcTime(backupAt)}, do it again`,
      actions: [seeAction('shoal api-token ls', page)],
    }),
  ];
}

function noticeAbout({ name }: TokenRecord, code: NoticeCode, text: string): Notice {
  const command = `shoal api-token rotate ${name}`;
  const rotate: NoticeAction = { code: 'rotate', text: 'Revoke or rotate it', command, link: page };
  const subject = { kind: 'controller', name: `token:${name}` } as const;
  return createNotice({ code, subject, text: `The API token ${name} ${text}`, actions: [rotate] });
}
