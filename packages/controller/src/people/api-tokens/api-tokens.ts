import { randomBytes } from 'node:crypto';
import {
  type ApiToken,
  type ApiTokenView,
  encodeApiToken,
  type NewApiTokenView,
  type OperationInput,
  parseApiToken,
  parseDuration,
  ShoalError,
  utcTime,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { ignoreUnwritable } from '../../base/store/ignore-unwritable.js';
import {
  commitWithRetry,
  getJson,
  listJson,
  putJson,
  type Stored,
  updateJson,
} from '../../base/store/json.js';
import { keys } from '../../base/store/keys.js';
import type { Store } from '../../base/store/store.js';
import { type AuditLog, outcomeOf } from '../../records/audit/audit.js';
import type { BlueprintLibrary } from '../../records/blueprints/blueprint-library.js';
import { creatorOf } from '../access/links.js';
import { checkProgramRights } from '../access/rights.js';
import { hashOf, isSecretOf } from '../access/secrets.js';
import { type Suspension, suspensionOf } from '../access/suspension.js';
import { type TokenRecord, type TokenValue, tokenView } from './token-record.js';

export interface ApiTokensDeps {
  readonly store: Store;
  readonly cluster: { readonly id: string; readonly authority: { readonly fingerprint: string } };
  readonly audit: Pick<AuditLog, 'record'>;
  /** Default: no blueprint is built in. */
  readonly library?: Pick<BlueprintLibrary, 'builtinNames'>;
  /** Wall clock, ms since the epoch. */
  readonly now: () => number;
}

/** A stored token, and which of its values a caller has sent. */
interface Match extends Stored<TokenRecord> {
  readonly sent: TokenValue;
}

/** The last use is stored at most this often, ms. */
const touchMs = 60_000;
const ranges = { ttl: ['1m', '730d'], grace: ['0s', '30d'] } as const;

/** The identities of programs. Only hashes of their secrets are stored. */
export class ApiTokens {
  readonly #deps: ApiTokensDeps;

  constructor(deps: ApiTokensDeps) {
    this.#deps = deps;
  }

  /** Throws `conflict` if the name is in use. */
  async create(input: OperationInput<'api-token.create'>, actor: Actor): Promise<NewApiTokenView> {
    const { name, ttl = '90d' } = input;
    const rights = checkProgramRights(input, await this.#deps.library?.builtinNames());
    return this.#issue(name, durationOf('ttl', ttl), actor, (current, present) => {
      if (present === undefined) return { name, id: randomBytes(12).toString('hex'), rights, current };
      throw new ShoalError('api-token-exists', `The API token ${name} already exists`, {
        hint: `Choose another name, or give it a new value: shoal api-token rotate ${name}`,
      });
    });
  }

  /** Only the last two values work, and the grace period never extends the old one's lifetime. A suspended one has none. */
  async rotate(input: OperationInput<'api-token.rotate'>, actor: Actor): Promise<NewApiTokenView> {
    const { name, ttl, grace = '1h' } = input;
    const askedMs = durationOf('grace', grace);
    const { current: old } = (await this.#require(name)).value;
    const graceMs = (await suspensionOf(this.#deps.store, name, old)) ? 0 : askedMs;
    const ttlMs = ttl === undefined ? old.expiresAt - old.issuedAt : durationOf('ttl', ttl);
    return this.#issue(name, ttlMs, actor, (current, present) => {
      if (present === undefined) throw unknownToken(name);
      const expiresAt = Math.min(present.current.expiresAt, current.issuedAt + graceMs);
      // Without a grace period the hash is dropped, so that a clock that is set back can't revive it.
      const kept = graceMs === 0 ? {} : { previous: { ...present.current, expiresAt } };
      const { previous: _, ...lasting } = present;
      return { ...lasting, current, ...kept };
    });
  }

  /** Sorted by name. */
  async list(): Promise<ApiTokenView[]> {
    const { store, now } = this.#deps;
    const records = await listJson<TokenRecord>(store, keys.apiTokens);
    return Promise.all(records.map((record) => tokenView(store, record, now())));
  }

  /** Ends a suspension, for the current value only. The actor becomes the owner if the token has lost its own. */
  async resume(name: string, actor: Actor): Promise<ApiTokenView> {
    const { store, now } = this.#deps;
    const [key, heir] = [keys.apiToken(name), await this.#ownerFor(actor)];
    const resumed = await commitWithRetry(store, `The API token ${name}`, async () => {
      const { value: record, modRevision } = await this.#require(name);
      const suspension = await suspensionOf(store, name, record.current);
      if (suspension === undefined) return { result: record };
      const { previous: _previous, ...lasting } = record;
      const { owner: _owner, ...value } = record.current;
      const result = suspension === 'orphaned' ? { ...lasting, current: { ...value, ...heir } } : lasting;
      return { result, transaction: { compare: [{ key, modRevision }], writes: [putJson(key, result)] } };
    });
    return tokenView(store, resumed, now());
  }

  /** Deletes the token with both of its values. */
  async revoke(name: string): Promise<void> {
    await this.#require(name);
    await this.#deps.store.transact({ writes: [{ type: 'delete', key: keys.apiToken(name) }] });
  }

  /** Identifies the caller who sent this text. Records a refusal in the audit log, and throws `unauthenticated`. */
  async verify(text: string, from: Pick<Actor, 'door' | 'address'>): Promise<Actor> {
    const { store, audit, now } = this.#deps;
    let token: ApiToken | undefined;
    let actor: Actor | undefined;
    try {
      token = parseApiToken(text);
      const match = await this.#find(token);
      const credential = { kind: 'token', id: match.sent.hash.slice(0, 12) } as const;
      actor = {
        ...from,
        ...match.value.rights,
        name: `token:${token.name}`,
        accountId: match.value.id,
        credential,
      };
      if (now() >= match.sent.expiresAt) throw expired(match);
      const suspension = await suspensionOf(store, token.name, match.sent);
      if (suspension !== undefined) throw suspended(match, suspension);
      await this.#touch(match, from.address ?? '');
      return actor;
    } catch (thrown) {
      if (ShoalError.from(thrown).code !== 'unauthenticated') throw thrown;
      await audit.record({
        at: now(),
        actor: { ...from, name: actor?.name ?? '' },
        operation: 'authenticate',
        input: token === undefined ? null : { name: `token:${token.name}` },
        outcome: outcomeOf(thrown),
      });
      throw thrown;
    }
  }

  async #find({ clusterId, name, secret }: ApiToken): Promise<Match> {
    const { store, cluster } = this.#deps;
    if (clusterId !== cluster.id) {
      throw new ShoalError('api-token-foreign', 'The API token belongs to another cluster', {
        hint: "Check the controller's address.",
      });
    }
    const stored = await getJson<TokenRecord>(store, keys.apiToken(name));
    const values = [stored?.value.current, stored?.value.previous];
    const sent = values.find((value) => value !== undefined && isSecretOf(secret, value.hash));
    if (stored !== undefined && sent !== undefined) return { ...stored, sent };
    throw new ShoalError('api-token-revoked', `The API token ${name} was revoked or replaced`, {
      hint: 'Ask an administrator for a new one.',
    });
  }

  async #touch({ value: record, modRevision, sent }: Match, address: string): Promise<void> {
    const { store, now } = this.#deps;
    if (sent.lastUse !== null && Math.abs(now() - sent.lastUse.at) < touchMs) return;
    const key = keys.apiToken(record.name);
    const used = { ...sent, lastUse: { at: now(), address } };
    const write = putJson(key, { ...record, [sent === record.current ? 'current' : 'previous']: used });
    // Compared, so that a token that was just revoked isn't restored.
    await store.transact({ compare: [{ key, modRevision }], writes: [write] }).catch(ignoreUnwritable);
  }

  async #require(name: string): Promise<Stored<TokenRecord>> {
    const stored = await getJson<TokenRecord>(this.#deps.store, keys.apiToken(name));
    if (stored === undefined) throw unknownToken(name);
    return stored;
  }

  async #ownerFor(actor: Actor): Promise<Pick<TokenValue, 'owner'>> {
    if (actor.credential?.kind === 'token')
      throw new ShoalError(
        'api-token-needs-person',
        "An API token can't create, rotate or resume API tokens",
      );
    const { creator } = await creatorOf(this.#deps.store, actor);
    return creator ? { owner: creator } : {};
  }

  async #issue(
    name: string,
    ttlMs: number,
    actor: Actor,
    change: (value: TokenValue, present: TokenRecord | undefined) => TokenRecord,
  ): Promise<NewApiTokenView> {
    const { store, cluster, now } = this.#deps;
    const owned = await this.#ownerFor(actor);
    const secret = randomBytes(32).toString('hex');
    const issuedAt = now();
    const value: TokenValue = {
      hash: hashOf(secret),
      issuedAt,
      issuedBy: actor.name,
      ...owned,
      expiresAt: issuedAt + ttlMs,
      lastUse: null,
    };
    const record = await updateJson<TokenRecord>(store, keys.apiToken(name), (old) => change(value, old));
    const caFingerprint = cluster.authority.fingerprint;
    const token = encodeApiToken({ clusterId: cluster.id, caFingerprint, secret, name });
    return { ...(await tokenView(store, record as TokenRecord, issuedAt)), token };
  }
}

function durationOf(field: keyof typeof ranges, text: string): number {
  const [least, most] = ranges[field];
  const ms = parseDuration(text);
  if (ms >= parseDuration(least) && ms <= parseDuration(most)) return ms;
  throw new ShoalError('token-ttl-out-of-range', `${field}: expected ${least} to ${most}, found ${text}`);
}

function unknownToken(name: string): ShoalError {
  return new ShoalError('api-token-unknown', `There is no API token ${name}`, {
    hint: 'List them: shoal api-token ls',
  });
}

function suspended({ value: { name, current }, sent }: Match, suspension: Suspension): ShoalError {
  const why =
    suspension === 'restored' ? 'a backup was restored' : `${sent.owner?.name} is no longer an admin`;
  const remedy = `shoal api-token ${suspension === 'restored' ? 'resume' : 'rotate'} ${name}`;
  return new ShoalError('api-token-suspended', `The API token ${name} is suspended, because ${why}`, {
    hint: sent === current ? `Ask an administrator to run: ${remedy}` : 'It was rotated. Use its new value.',
  });
}

function expired({ value: { name, current }, sent }: Match): ShoalError {
  return new ShoalError('api-token-expired', `The API token ${name} expired on ${utcTime(sent.expiresAt)}`, {
    hint:
      sent === current
        ? `An administrator can renew it: shoal api-token rotate ${name}`
        : 'It was rotated. Use its new value.',
  });
}
