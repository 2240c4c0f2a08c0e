import { randomBytes } from 'node:crypto';
import {
  type ErrorReason,
  encodeJoinToken,
  formatDuration,
  hashSecret,
  nearest,
  ShoalError,
  type TokenView,
} from '@shoal/common';
import { getJson, listJson, putJson, type Stored, updateJson } from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import { isRestored } from '../../base/store/restored.js';
import type { Compare, Store, Write } from '../../base/store/store.js';
import { checkSiteName } from '../../records/cluster/node-record.js';
import { isLinkValid, type Link } from '../access/links.js';

/** A stored join token. Its key is the hash of its secret, which isn't stored anywhere. */
export interface TokenRecord {
  /** Identifies the token in lists; not secret. */
  readonly id: string;
  readonly secretHash: string;
  readonly createdAt: number;
  readonly createdBy: string;
  readonly expiresAt: number;
  readonly uses: number;
  readonly used: number;
  readonly revokedAt: number | null;
  /** Absent: it is for nodes. */
  readonly for?: 'controller';
  /** The only site at which nodes can join with it. Absent: any. */
  readonly site?: string;
  /** The labels of its nodes, sorted. Absent: none. */
  readonly labels?: readonly string[];
  /** Absent: its nodes aren't ephemeral. */
  readonly forgetAfterMs?: number;
  /** Hash of the secret of the new controller that used it. */
  readonly usedBy?: string;
  /** A controller's token ends with its creator's rights. */
  readonly origin?: Omit<Link, 'hash'> | undefined;
}

/** The token as operations return it. */
function tokenView(record: TokenRecord, now: number): TokenView {
  const { id, createdAt, createdBy, expiresAt, uses, used } = record;
  return {
    id,
    createdAt,
    createdBy,
    expiresAt,
    uses,
    usesLeft: uses - used,
    state: stateOf(record, now),
    ...(record.for && { for: record.for }),
    ...(record.site && { site: record.site }),
    ...(record.labels && { labels: record.labels }),
    ...(record.forgetAfterMs && { forgetAfter: formatDuration(record.forgetAfterMs) }),
  };
}

function stateOf(record: TokenRecord, now: number): 'active' | 'expired' | 'used' | 'revoked' {
  if (record.revokedAt !== null) return 'revoked';
  if (record.used >= record.uses) return 'used';
  return now >= record.expiresAt ? 'expired' : 'active';
}

/** @throws ShoalError `unauthenticated` with the reason why the token can't be used */
function checkUsable(
  record: TokenRecord | undefined,
  now: number,
  usedAlready: boolean,
  use?: TokenRecord['for'],
): TokenRecord {
  const hint = `Create a new one on the controller: ${use ? 'shoal controller token' : 'shoal token create'}`;
  const refused = (cause: ErrorReason, message: string) => new ShoalError(cause, message, { hint });
  if (record === undefined) throw refused('join-token-invalid', 'This controller has no such join token');
  const { id, uses, expiresAt } = record;
  if (record.for !== use)
    throw refused(
      'join-token-invalid',
      `The join token ${id} is for a ${record.for ?? 'node'}, not for a ${use ?? 'node'}`,
    );
  const state = stateOf(usedAlready ? { ...record, used: 0 } : record, now);
  if (state === 'revoked') throw refused('join-token-revoked', `The join token ${id} was revoked`);
  if (state === 'used')
    throw refused('join-token-used-up', `The join token ${id} is used up (${uses} of ${uses} uses)`);
  if (state === 'expired')
    throw refused(
      'join-token-expired',
      `The join token ${id} expired at ${new Date(expiresAt).toISOString()}`,
    );
  return record;
}

/** Creates, lists and revokes join tokens, and counts their uses. */
export class Tokens {
  readonly #store: Store;
  readonly #cluster: { readonly id: string; readonly caFingerprint: string };
  readonly #now: () => number;

  constructor(
    store: Store,
    cluster: { readonly id: string; readonly caFingerprint: string },
    now: () => number,
  ) {
    this.#store = store;
    this.#cluster = cluster;
    this.#now = now;
  }

  /** The token is only returned here and can't be shown again. @throws ShoalError `site-name-invalid` */
  async create(options: {
    ttlMs: number;
    uses: number;
    createdBy: string;
    site?: string | undefined;
    labels?: readonly string[];
    forgetAfterMs?: number;
    for?: 'controller';
    origin?: TokenRecord['origin'];
  }): Promise<TokenView & { token: string }> {
    if (options.site !== undefined) checkSiteName(options.site);
    const secret = randomBytes(24).toString('base64url');
    const now = this.#now();
    const record: TokenRecord = {
      id: randomBytes(5).toString('hex'),
      secretHash: hashSecret(secret),
      createdAt: now,
      createdBy: options.createdBy,
      expiresAt: now + options.ttlMs,
      uses: options.uses,
      used: 0,
      revokedAt: null,
      ...(options.site && { site: options.site }),
      ...(options.labels && { labels: options.labels }),
      ...(options.forgetAfterMs && { forgetAfterMs: options.forgetAfterMs }),
      ...(options.for && { for: options.for, origin: options.origin }),
    };
    await this.#store.transact({ writes: [putJson(keys.token(record.secretHash), record)] });
    const { id: clusterId, caFingerprint } = this.#cluster;
    const token = encodeJoinToken({ clusterId, caFingerprint, id: record.id, secret });
    return { ...tokenView(record, now), token };
  }

  /** Newest first. */
  async list(): Promise<readonly TokenView[]> {
    const records = await listJson<TokenRecord>(this.#store, keys.tokens);
    return records.map((record) => tokenView(record, this.#now())).sort((a, b) => b.createdAt - a.createdAt);
  }

  /**
   * Prevents further use of a token.
   * @throws ShoalError `not_found`
   */
  async revoke(id: string): Promise<TokenView> {
    const records = await listJson<TokenRecord>(this.#store, keys.tokens);
    const record = records.find((candidate) => candidate.id === id);
    if (record === undefined) {
      const near = nearest(
        id,
        records.map((candidate) => candidate.id),
      );
      const hint = near === undefined ? 'List them: shoal token ls' : `Did you mean ${near}?`;
      throw new ShoalError('join-token-unknown', `There is no join token ${id}`, { hint });
    }
    const revoked = await updateJson<TokenRecord>(this.#store, keys.token(record.secretHash), (present) =>
      present === undefined || present.revokedAt !== null
        ? undefined
        : { ...present, revokedAt: this.#now() },
    );
    return tokenView(revoked ?? record, this.#now());
  }

  /**
   * Finds and checks the token with this secret. `usedAlready`: the caller has used it before, so it may be
   * used up.
   * @throws ShoalError `unauthenticated`
   */
  async find(secret: string, usedAlready = false): Promise<Stored<TokenRecord>> {
    const stored = await getJson<TokenRecord>(this.#store, keys.token(hashSecret(secret)));
    return {
      value: checkUsable(stored?.value, this.#now(), usedAlready),
      modRevision: stored?.modRevision ?? 0,
    };
  }

  /** The write that counts one use. Commit it with a comparison of the record's `modRevision`. */
  useWrite(record: TokenRecord): Write {
    return putJson(keys.token(record.secretHash), { ...record, used: record.used + 1 });
  }

  /**
   * Checks a controller's token, and returns the change that binds it to one host.
   * @throws ShoalError `unauthenticated`
   */
  async useForController(
    secret: string,
    hostSecret: string,
  ): Promise<{ token: TokenRecord; compare: Compare; write: Write }> {
    const [key, usedBy] = [keys.token(hashSecret(secret)), hashSecret(hostSecret)];
    // It may have been used or revoked after the backup.
    const stored = (await isRestored(this.#store, key))
      ? undefined
      : await getJson<TokenRecord>(this.#store, key);
    const token = checkUsable(stored?.value, this.#now(), stored?.value.usedBy === usedBy, 'controller');
    if (!(await isLinkValid(this.#store, { ...token.origin, hash: token.secretHash }, this.#now()))) {
      throw new ShoalError(
        'join-token-revoked',
        `The creator of the join token ${token.id} is no longer an admin`,
        { hint: 'Create a new one: shoal controller token' },
      );
    }
    return {
      token,
      compare: { key, modRevision: stored?.modRevision ?? 0 },
      write: putJson(key, { ...token, used: 1, usedBy }),
    };
  }

  /** Deletes tokens that expired more than a week ago. */
  async prune(): Promise<void> {
    const limit = this.#now() - 7 * 86_400_000;
    const over = (await listJson<TokenRecord>(this.#store, keys.tokens)).filter(
      ({ expiresAt }) => expiresAt < limit,
    );
    for (const { secretHash } of over) {
      await this.#store.transact({ writes: [{ type: 'delete', key: keys.token(secretHash) }] });
    }
  }
}
