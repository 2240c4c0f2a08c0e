import { createHmac, hkdfSync } from 'node:crypto';
import {
  type CredentialKind,
  type Logger,
  openText,
  ShoalError,
  sealKeyBytes,
  sealText,
  sha256,
  sortKeys,
} from '@shoal/common';
import type { Actor } from '../../base/callers/actor.js';
import { changedNothing } from './changed-nothing.js';
import { idempotencyPrefix, type KeptRequest, type KeptRequests } from './kept-requests.js';
import { parseKey } from './parse-key.js';

/** Limits in bytes, as stored. A caller's is enough for about 8,000 usual requests. */
const answerBytes = 64 * 1024;
const callerBytes = 4 * 1024 * 1024;

/** A write with an idempotency key. Its permission and input have been checked. */
export interface KeyedRequest {
  /** As the caller sent it. */
  readonly key: string;
  readonly actor: Actor;
  readonly operation: string;
  readonly input: unknown;
}

/** The first answer to a repeated request. */
export interface Replay {
  readonly output: unknown;
  /** When the first request began, ms since the epoch. */
  readonly firstAt: number;
}

/** The sole use of a free key. Other requests with that key wait until `release`. */
export interface Claim {
  /** Stores the key, makes the change, and stores its outcome. The signal only aborts when the leader stops. */
  run(change: (signal: AbortSignal) => Promise<unknown>): Promise<unknown>;
  release(): void;
}

export interface IdempotencyDeps {
  readonly kept: KeptRequests;
  readonly sealingKey: Buffer | ShoalError;
  /** Aborts when the leader stops. */
  readonly signal: AbortSignal;
  readonly logger: Logger;
  readonly now: () => number;
}

/** The start of the store keys of a caller's requests. By name, so that a new login or a rotated token has the same. */
export function requestsPrefix(kind: CredentialKind | undefined, name: string): string {
  return `${idempotencyPrefix}${sha256(JSON.stringify([kind, name])).slice(0, 32)}/`;
}

/** Lets a write with an idempotency key run at most once, and answers its retries. */
export class Idempotency {
  readonly #deps: IdempotencyDeps;
  readonly #claimed = new Map<string, Promise<void>>();
  readonly #keys: { requests?: Buffer; answers?: Buffer } = {};

  constructor(deps: IdempotencyDeps) {
    this.#deps = deps;
  }

  /**
   * Waits for a request in progress with the same key. Then returns the first answer, or claims the key.
   * @throws ShoalError `idempotency-...`, `secrets-key-...`
   */
  async claim({ key, actor, operation, input }: KeyedRequest): Promise<Replay | Claim> {
    const { kept, now } = this.#deps;
    const id = requestsPrefix(actor.credential?.kind, actor.name) + sha256(parseKey(key));
    // A retry may order its fields differently. `canonicalJson` would refuse some valid inputs.
    const fingerprint = createHmac('sha256', this.#key('requests'))
      .update(JSON.stringify([operation, input, actor.role, actor.scope], sortKeys))
      .digest('base64');
    while (this.#claimed.has(id)) await this.#claimed.get(id);
    const first = kept.get(id);
    // The caller may only have the name of a revoked token or a removed user.
    if (first !== undefined && first.accountId === actor.accountId)
      return this.#replay(id, first, fingerprint);
    let wake = (): void => undefined;
    this.#claimed.set(
      id,
      new Promise((resolve) => {
        wake = resolve;
      }),
    );
    return {
      run: (change) =>
        this.#run(id, { at: now(), operation, accountId: actor.accountId, fingerprint }, change),
      release: () => {
        this.#claimed.delete(id);
        wake();
      },
    };
  }

  #replay(id: string, first: KeptRequest, fingerprint: string): Replay {
    const { at, operation, answer, failure } = first;
    const request = `${operation} at ${new Date(at).toISOString()}`;
    if (first.fingerprint !== fingerprint) {
      throw new ShoalError(
        'idempotency-key-reused',
        `This idempotency key was used for ${request}. The operation, its input or your rights differ now`,
        { hint: 'Use a new key for each change, and the same input for each retry.' },
      );
    }
    if (answer === undefined) {
      const end = failure === undefined ? 'was interrupted' : `failed with ${failure}`;
      throw new ShoalError(
        'idempotency-outcome-unknown',
        `The first request with this idempotency key, ${request}, ${end}. The change may or may not have been made`,
        {
          hint: 'Check the result, shoal events or shoal audit. If the change is missing, send it with a new key.',
        },
      );
    }
    if (answer === null) {
      throw new ShoalError(
        'idempotency-answer-not-kept',
        `The first request with this idempotency key, ${request}, succeeded, but its answer was too large to keep`,
        { hint: "Don't repeat the change. Read the current state instead." },
      );
    }
    const text = openText(Buffer.from(answer, 'base64'), this.#key('answers'), [id], 'The stored answer');
    return { output: JSON.parse(text), firstAt: at };
  }

  async #run(id: string, request: KeptRequest, change: Parameters<Claim['run']>[0]): Promise<unknown> {
    const { kept, signal, logger } = this.#deps;
    const room = () => callerBytes - kept.callerBytes(id);
    // The caller must get the outcome anyway. A later leader will report it as unknown.
    const warn = (err: unknown) =>
      logger.warn({ err, operation: request.operation }, 'outcome for an idempotency key not stored');
    if (room() < answerBytes) {
      throw new ShoalError(
        'idempotency-keys-too-many',
        `Your idempotency keys of the last 24 hours and their answers fill the limit of ${callerBytes / 2 ** 20} MiB`,
        {
          hint: 'Nothing was changed. Wait until older keys expire, or give each pipeline its own API token.',
        },
      );
    }
    await kept.put(id, request).catch(async (thrown: unknown) => {
      await kept.free(id).catch(warn);
      throw thrown;
    });
    const output = await change(signal).catch(async (thrown: unknown) => {
      const failure = ShoalError.from(thrown).reason;
      await (changedNothing(thrown) ? kept.free(id) : kept.put(id, { ...request, failure })).catch(warn);
      throw thrown;
    });
    const sealed = sealText(JSON.stringify(output), this.#key('answers'), [id]).toString('base64');
    const answer = sealed.length <= Math.min(answerBytes, room()) ? sealed : null;
    await kept.put(id, { ...request, answer }).catch(warn);
    return output;
  }

  #key(purpose: 'requests' | 'answers'): Buffer {
    const { sealingKey } = this.#deps;
    if (ShoalError.is(sealingKey)) throw sealingKey;
    this.#keys[purpose] ??= Buffer.from(
      hkdfSync('sha256', sealingKey, '', `shoal idempotency ${purpose}`, sealKeyBytes),
    );
    return this.#keys[purpose];
  }
}
